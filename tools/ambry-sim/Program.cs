using Ambry.Simulator;
using Ambry.Simulator.Store;

return args is [StoreWorker.Verb, ..]
    ? StoreWorker.Run(args.Contains(StoreWorker.TraceFlag))
    : SimulatorCommand.Create().Parse(args).Invoke();
