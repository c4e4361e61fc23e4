using Ambry.Admin.Api;
using Ambry.Admin.Metrics;
using Ambry.Admin.Status;
using Ambry.Configuration;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Admin;

/// <summary>
/// What admin operations see of their process, from before its node opens. Asking for a component that is not there
/// throws <see cref="AdminException"/>: with 503 while it starts, and with the given error where the node lacks the
/// role. Thread safe.
/// </summary>
internal sealed class ProcessView(ReadinessState readiness, MetricsText metrics, TimeProvider time)
{
    private static readonly AdminError Starting = AdminError.Unavailable("starting");

    private static readonly AdminError NoStore =
        AdminError.NotFound("no metadata store here: it is starting, or this process neither has nor asks one");

    private readonly long _startedAt = time.GetTimestamp();
    private volatile INodeComponents? _node;

    public ReadinessState Readiness { get; } = readiness;

    public MetricsText Metrics { get; } = metrics;

    public TimeProvider Time { get; } = time;

    /// <summary>Null until the node is open.</summary>
    public ProcessActivity? Activity { get; set; }

    public TimeSpan Uptime => Time.GetElapsedTime(_startedAt);

    /// <summary>Held while a backup is downloaded, because each pins a snapshot.</summary>
    public SemaphoreSlim BackupGate { get; } = new(1, 1);

    /// <summary>Begins a restart, or with true only checks. Returns why there can be none; null if there can.</summary>
    public Func<bool, Task<string?>> RestartAsync { get; set; } =
        _ => Task.FromResult<string?>("it was not started as `ambry server DIR`");

    /// <summary>Null until the node is open.</summary>
    public INodeComponents? Opened
    {
        get => _node;
        set => _node = value;
    }

    /// <summary>One word for the metrics; null while the process is ready.</summary>
    public string? UnreadyCause => Readiness.Reason ?? _node switch
    {
        null => "starting",
        { MetadataStore.Fault: not null } => "metadata",
        { Maps.Fault: not null } => "clusterMap",
        { ServesS3: true, S3: null } => "gateway",
        { Sites.Fault: not null } => "site",
        { Fault: not null } => "storage",
        { WriteFault: not null } => "writes",
        _ => null,
    };

    public INodeComponents Node => _node ?? throw new AdminException(Starting);

    public StatusMonitor Monitor
    {
        get => field ?? throw new AdminException(Starting);
        set;
    }

    public ShardedMetadataStore Store => OfStore(node => node.MetadataStore.Store, NoStore);

    /// <summary>Returns a component that opens with the metadata store, if the node has it at all.</summary>
    public T OfStore<T>(Func<INodeComponents, T?> component, AdminError absent)
        where T : class
    {
        bool isStarting = Node.MetadataStore is { Place: not MetadataPlace.None, Store: null };
        return Require(component(Node), isStarting, absent);
    }

    /// <summary>Returns a component that only S3 gateways have.</summary>
    /// <param name="absent">The line of the 404 elsewhere.</param>
    public T OfGateway<T>(Func<INodeComponents, T?> component, string absent)
        where T : class => Require(component(Node), Node.ServesS3, AdminError.NotFound(absent));

    private static T Require<T>(T? component, bool isStarting, AdminError absent)
        where T : class =>
        component ?? throw new AdminException(isStarting ? absent with { Code = AdminStatus.Unavailable } : absent);
}
