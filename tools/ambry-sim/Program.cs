using Ambry.Simulator;
using Ambry.Simulator.Store;

return args is [StoreWorker.Verb, ..]
    ? StoreWorker.Run(args.Contains(StoreWorker.TraceFlag), args.Contains(StoreWorker.BackupsFlag))
    : SimulatorCommand.Create().Parse(args).Invoke();
