# `make` is what has to pass before a commit: format, build, test.
CONFIGURATION ?= Release

.PHONY: all format build test run cluster chaos planted bench follow micro native profile image

all: format build test

# Fails when a file is not formatted; `dotnet format AdvoCache.sln` mends it.
format:
	dotnet format AdvoCache.sln --verify-no-changes

build:
	dotnet build AdvoCache.sln -c $(CONFIGURATION)

test: build
	dotnet test AdvoCache.sln -c $(CONFIGURATION) --no-build

# One node on ws://localhost:8081/ws.
run:
	dotnet run --project src/Host -c $(CONFIGURATION)

# Three nodes on this machine: ws://localhost:8081/ws, 8082, 8083.
cluster:
	dotnet run --project src/Host -c $(CONFIGURATION) -- cluster

# The cluster tests at full length: hours. ROW=Leader_killed plays that row of the table of faults alone; ADVO_CHAOS_SEED=N replays a run's schedule.
chaos:
	ADVO_TEST_LAB=required ADVO_CHAOS=full ADVO_TEST_KILLS=20 ADVO_TEST_SETS=2000000 ADVO_TEST_PAUSES=100 ADVO_TEST_RESTARTS=30 \
		dotnet test tests/Cluster/Cluster.Tests.csproj -c $(CONFIGURATION) \
		$(if $(ROW),--filter "FullyQualifiedName~.Chaos.&FullyQualifiedName~$(ROW)")

# The judges judged: a build with bugs on purpose, which the chaos tests must find.
planted:
	ADVO_TEST_LAB=required dotnet test tests/Cluster/Cluster.Tests.csproj -c Planted --filter "FullyQualifiedName~PlantedBugTests"

# AdvoCache beside redis-server, etcd and nats-server, as far as they are installed; an hour and a half on a machine that does nothing else. What has a target gets more rounds.
SIDE_BY_SIDE = dotnet run --project bench/SideBySide -c Release -- --program publish/AdvoCache.Host
bench: native
	$(SIDE_BY_SIDE) --works requests half crowded fanout interleaved alone fresh disk open garbage memory failover --rounds 9 --seconds 1 --output bench/results/side-by-side.md
	$(SIDE_BY_SIDE) --works more busy --rounds 5 --seconds 0.5 --output bench/results/more.md
	$(SIDE_BY_SIDE) --works objects --rounds 5 --seconds 1 --output bench/results/objects.md
	$(SIDE_BY_SIDE) --works libraries --systems "advocache 3" redis --rounds 9 --seconds 1 --output bench/results/libraries.md
	$(SIDE_BY_SIDE) --works growth --rounds 5 --seconds 0.7 --output bench/results/growth.md

# What it costs a client of the .NET library to follow 10,000 changes a second.
follow:
	dotnet run --project bench/SideBySide -c Release -- --works follow --rounds 3 --seconds 10

# The hot path in pieces. GROUP=Parse: that group alone, as for figures that count.
micro:
	dotnet run --project bench/Micro -c Release -- --filter '*$(GROUP)*'

# A native program, in publish/. Needs a linker: gcc or clang.
native:
	dotnet publish src/Host -c Release -p:PublishAot=true --artifacts-path publish/artifacts --output publish

# Notes which code runs under load, for the compiler of the native program; after larger changes to the hot path. What was compiled goes: a new profile alone would not renew it.
profile:
	rm -rf publish/recorded publish/artifacts
	dotnet run --project bench/SideBySide -c Release -- --systems "advocache 3" --works requests objects fanout --rounds 1 --seconds 8 --record publish/recorded
	dotnet run --project bench/Profile -c Release -- src/Host/Host.mibc publish/recorded/*.txt

image:
	docker compose build
