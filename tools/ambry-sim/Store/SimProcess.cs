using System.Diagnostics.Metrics;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Admin.Metrics;
using Ambry.Configuration;
using Ambry.Host.Serving;
using Ambry.Network;
using Ambry.Node;
using Ambry.Protocol;
using Ambry.Store;
using Ambry.Testing.Metadata.Consensus;
using Ambry.Testing.Peers;

namespace Ambry.Simulator.Store;

/// <summary>
/// One run of `ambry` on a simulated host: the server's own composition on a simulated <see cref="Machine"/>. Only the
/// HTTP listeners and the formation of a cluster are missing.
/// </summary>
internal sealed class SimProcess : IPeerTransport, IMeterFactory
{
    private static readonly AsyncLocal<SimProcess?> Running = new();
    private static readonly AdminHandler[] Handlers = [.. AdminHandler.FindAll()];

    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<IDisposable> _metrics = [];
    private readonly ReadinessState _readiness = new();
    private readonly ProcessLog _log;
    private AdminDispatcher? _admin;

    public SimProcess(SimHost host, Random random)
    {
        Host = host;
        Clock = new ProcessClock(host.World.Time, host.Skew);
        var ids = new SequentialIds(random.Next());
        var files = new SimFiles([.. host.Drives, host.World.Share], Clock, new Random(random.Next()))
        {
            Ending = Ending,
        };
        Machine = new Machine(Clock, ids, files, this, StandInConsensus.Factory(ids), new FilterBudget(1 << 30));
        _log = new ProcessLog(this);
    }

    /// <summary>The process that the calling code belongs to; null for clients and the operator.</summary>
    public static SimProcess? Current => Running.Value;

    public SimHost Host { get; }

    public ProcessClock Clock { get; }

    public Machine Machine { get; }

    /// <summary>Null until it has opened.</summary>
    public ServerNode? Node { get; private set; }

    public bool IsServing => !Clock.HasEnded && _readiness.Reason is null;

    public CancellationToken Ending => _ending.Token;

    public Task Ended => _ended.Task;

    /// <summary>Runs work in this process, with none of the caller's context, once the process runs.</summary>
    /// <exception cref="ProcessEndedException">The process ended first.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        Task<T> running;
        using (ExecutionContext.SuppressFlow())
        {
            running = Task.Run(async () =>
            {
                Running.Value = this;
                await Clock.Running;
                return await work();
            });
        }

        await ((Task)running).WaitAsync(Ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Clock.HasEnded ? throw new ProcessEndedException() : await running;
    }

    /// <exception cref="StartupException">The process has refused to start.</exception>
    public Task OpenAsync(ServerOptions options)
    {
        // A listener sees the instruments of all processes.
        var metrics = new MetricsText(Claims);
        _metrics.Add(metrics);
        var view = new ProcessView(_readiness, metrics, Clock);
        _admin = new AdminDispatcher(Handlers, view, _log);
        return RunAsync(async () =>
        {
            Node = await ServerNode.OpenAsync(options, Machine, _log, this, CancellationToken.None);
            Node.StartMonitor(view);
            _readiness.SetReady();
            return true;
        });
    }

    /// <summary>As on SIGTERM, except that clients' requests are not awaited.</summary>
    public Task CloseAsync() => RunAsync(async () =>
    {
        _readiness.SetUnready("draining");
        await Node!.DrainPeersAsync();
        await Node.DisposeAsync();
        return true;
    });

    /// <summary>Nothing of the process runs any more, except what is ready now, and that reaches no disk.</summary>
    public void End()
    {
        Clock.End();
        _ended.TrySetResult();
        _ = _ending.CancelAsync();
        _metrics.ToList().ForEach(meter => meter.Dispose());
    }

    public Task<AdminResult<TResponse>> CallAsync<TRequest, TResponse>(
        AdminOperation<TRequest, TResponse> operation, TRequest request)
        where TRequest : class
        where TResponse : class =>
        RunAsync(() => _admin!.CallAsync(operation, request, AdminAccess.Local, null, CancellationToken.None));

    /// <summary>Ends the run if an exception shows a defect of the code, and not a fault that was put in.</summary>
    public void Report(string context, Exception fault)
    {
        if (!Clock.HasEnded && fault.GetBaseException() is InvariantViolationException or NullReferenceException
            or IndexOutOfRangeException or KeyNotFoundException or InvalidCastException or ArgumentException
            or DivideByZeroException or NotSupportedException)
        {
            Host.World.Run.Fail($"{Host.Name}, {context}: {fault}");
        }
    }

    public IPeerConnections Connect(TcpPeerClientOptions options, NetworkServices services) =>
        new SimConnections(this, options);

    public IPeerListener CreateListener(
        PeerListenerOptions options, IPeerService? blobs, IMetadataService? metadata, NetworkServices services) =>
        new SimListener(this, options, blobs, metadata);

    public Meter Create(MeterOptions options)
    {
        var meter = new Meter(options);
        _metrics.Add(meter);
        return meter;
    }

    public void Dispose() => End();

    private bool Claims(Instrument instrument)
    {
        if (Current == this)
        {
            _metrics.Add(instrument.Meter);
        }

        return Current == this;
    }
}

/// <summary>The caller sees a broken connection, and does not know what became of its request.</summary>
internal sealed class ProcessEndedException() : Exception("The process has ended.");
