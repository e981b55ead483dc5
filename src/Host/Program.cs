using AdvoCache.Host;
using AdvoCache.Host.CommandLine;
using AdvoCache.Host.Threading;

SocketThreads.GoOnWhereNoticed();
OpenFiles.AllowAll();
OutOfMemory.EndsTheProcess();
using var stop = new StopSignals();
return await NodeCommandLine.RunAsync(args, Console.Out, Console.Error, stop.Token);
