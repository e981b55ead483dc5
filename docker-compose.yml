# Three nodes, one cluster. Clients on this machine connect to ws://localhost:8081/ws, 8082 or 8083.
# `docker compose up -d --build`, then for example `docker compose kill -s KILL n1`.
# PUBLISH_ON=0.0.0.0 lets other machines in. Set ADVO_CLUSTER_SECRET first: whoever knows it and reaches a port gets all data.

x-node: &node
  image: advocache:latest
  restart: unless-stopped
  # A node needs a moment to say goodbye to its clients and to close its log.
  stop_grace_period: 20s

x-settings: &settings
  # Each member: where Raft connects, where clients outside connect, where the other nodes' links connect.
  # Clients in other containers cannot reach localhost: give them all three, ws://n1:8081/ws and so on, or put those here before the first start if no client is outside.
  ADVO_MEMBERS: >-
    n1=n1:9081|ws://localhost:8081/ws|http://n1:8081,
    n2=n2:9081|ws://localhost:8082/ws|http://n2:8081,
    n3=n3:9081|ws://localhost:8083/ws|http://n3:8081
  # Set your own, of at least 16 characters, in the environment or in .env beside this file.
  ADVO_CLUSTER_SECRET: ${ADVO_CLUSTER_SECRET:-for-development-only-set-your-own}
  # The others of docs/settings.md: from the same places if they are there.
  ADVO_ENVIRONMENT:
  ADVO_LOG_LEVEL:
  ADVO_LOG_FORMAT:
  ADVO_REPLICA_TOKEN:
  ADVO_ADMIN_TOKEN:
  ADVO_CACHE_TTL_MINUTES:
  ADVO_JITTER_PERCENT:
  ADVO_CACHE_CAPACITY:
  ADVO_TTL_CLEANUP_SECONDS:
  ADVO_LOCK_TTL_SECONDS:
  ADVO_LOCK_CLEANUP_SECONDS:
  ADVO_SHEET_LINGER_SECONDS:
  ADVO_ELECTION_TIMEOUT_MS:
  ADVO_SNAPSHOT_LOG_BYTES:
  ADVO_HISTORY_CHANGES:
  ADVO_HISTORY_BYTES:
  ADVO_INDEX_INTERVAL_SECONDS:
  ADVO_DIGEST_INTERVAL_SECONDS:
  ADVO_REQUEST_TIMEOUT_MS:
  ADVO_ISOLATION_MS:
  ADVO_MAX_DATA_BYTES:
  ADVO_MAX_MESSAGE_BYTES:
  ADVO_MAX_CONNECTIONS:
  ADVO_EVENT_LOOPS:
  ADVO_OUTBOX_LIMIT_BYTES:
  ADVO_BCRYPT_COST:

services:
  n1:
    <<: *node
    # NATIVE=false: with the .NET runtime instead of compiled to native code; for its debuggers and dumps.
    build:
      context: .
      args:
        NATIVE: ${NATIVE:-true}
    environment:
      <<: *settings
      ADVO_NODE: n1
    ports: ["${PUBLISH_ON:-127.0.0.1}:8081:8081"]
    volumes: ["n1-data:/data"]

  n2:
    <<: *node
    # It is built once, for n1.
    pull_policy: never
    environment:
      <<: *settings
      ADVO_NODE: n2
    ports: ["${PUBLISH_ON:-127.0.0.1}:8082:8081"]
    volumes: ["n2-data:/data"]

  n3:
    <<: *node
    pull_policy: never
    environment:
      <<: *settings
      ADVO_NODE: n3
    ports: ["${PUBLISH_ON:-127.0.0.1}:8083:8081"]
    volumes: ["n3-data:/data"]

volumes:
  n1-data:
  n2-data:
  n3-data:
