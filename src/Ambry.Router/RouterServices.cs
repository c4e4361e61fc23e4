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
    RouterMetrics Metrics)
{
    public FailureDetector FailureDetector { get; } = new(Options.FailureDetector, Time);

    public ByteBudget Budget { get; } = Options.CreateBudget(Options.MemoryBudgetBytes, Time);

    public UploadShares UploadShares { get; } = new(Options, Time);

    public WritePermits WritePermits { get; } = new(Time);

    public ReadLatencies Latencies { get; } = new(Options, Time);

    public Hedging Hedging { get; } = new(Options);

    public NotFoundCache NotFounds { get; } = new(Options, Time);

    /// <summary>
    /// Reads whole chunks while memory is plentiful, which needs the fewest requests. Blocks shrink as usage grows, so
    /// that hundreds of concurrent clients fit without reclaiming each other's memory.
    /// </summary>
    public int GetReadStepMax() => Budget.EighthsInUse switch
    {
        < 2 => BlobLimits.MaxContentBytes,
        < 7 => Options.ReadBlockBytesMin,
        _ => Math.Max(1, Options.ReadBlockBytesMin / 16),
    };
}
