using System.Buffers;
using Ambry.ClusterMap;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Router;

/// <summary>
/// The shared dependencies of one router's operations. Immutable; all members are thread safe. An operation on one
/// stored blob reads <see cref="LiveClusterMap.Current"/> once. One on a composite reads it for each part, because an
/// upload that takes hours must not use a stale map.
/// </summary>
internal sealed record RouterServices(
    LiveClusterMap Map,
    IPeerClient Peers,
    RouterOptions Options,
    IIdSource Ids,
    TimeProvider Time,
    ILogger Logger,
    MemoryPool<byte> Pool,
    RouterMetrics Metrics,
    MachineLiveness Machines)
{
    private const int ShortFromEighths = 7;

    public FailureDetector FailureDetector { get; } = new(Options.FailureDetector, Time, Machines);

    public ByteBudget Budget { get; } = Options.CreateBudget(Options.MemoryBudgetBytes, Time);

    /// <summary>
    /// Memory beside <see cref="Budget"/> for small reads. Beside a crowd they would wait for it and then fetch their
    /// content in sixteen requests. Callers never queue here.
    /// </summary>
    public ByteBudget SmallReadReserve { get; } = Options.CreateBudget(Options.MemoryBudgetBytes / 16, Time);

    /// <summary>
    /// Memory beside <see cref="Budget"/> for parity and for the fragments that a read decodes. Its callers hold a part
    /// of the budget already, and would deadlock if they waited for more of it. The widest code needs twice a chunk.
    /// </summary>
    public ByteBudget CodingBudget { get; } = Options.CreateBudget(
        Math.Max(Options.MemoryBudgetBytes / 4, 3L * BlobLimits.MaxContentBytes), Time);

    public UploadShares UploadShares { get; } = new(Options, Time);

    public WritePermits WritePermits { get; } = new(Time, Options.Scale);

    public ReadLatencies Latencies { get; } = new(Options, Time, Peers as IInProcessNodes);

    public Hedging Hedging { get; } = new(Options);

    public NotFoundCache NotFounds { get; } = new(Options, Time);

    public PendingChanges PendingChanges { get; } = new();

    /// <summary>
    /// Encryption adds 0.02% to the round sizes that clients use, which must not cost another buffer or request.
    /// </summary>
    public static int WithSlack(int bytes) => Math.Min(bytes + (bytes / 4096), BlobLimits.MaxContentBytes);

    /// <summary>Records how a request ended that had enough time.</summary>
    public void Report(Replica replica, PeerError error, long sentAt)
    {
        Machines.Report(replica.Node, error, sentAt);
        FailureDetector.Report(replica, error);
    }

    public bool IsInProcess(DataNodeId node) => Peers is IInProcessNodes nodes && nodes.IsInProcess(node);

    /// <summary>
    /// Takes memory from <see cref="SmallReadReserve"/> if the read is small and the budget is short.
    /// </summary>
    public bool TryReserveSmallRead(long length) =>
        length <= WithSlack(Options.ReadBlockBytesMin)
        && Budget.EighthsInUse >= ShortFromEighths
        && SmallReadReserve.TryReserve((int)length);

    /// <summary>
    /// Reads whole chunks while memory is plentiful, which needs the fewest requests. Blocks shrink as usage grows, so
    /// that hundreds of concurrent clients fit without reclaiming each other's memory.
    /// </summary>
    public int GetReadStepMax() => Budget.EighthsInUse switch
    {
        < 2 => BlobLimits.MaxContentBytes,
        < ShortFromEighths => Options.ReadBlockBytesMin,
        _ => Math.Max(1, Options.ReadBlockBytesMin / 16),
    };
}
