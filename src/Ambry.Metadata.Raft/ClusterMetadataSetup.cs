using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft;

/// <summary>What a process needs to use a replicated mapping. Immutable.</summary>
public sealed record ClusterMetadataSetup
{
    /// <summary>Some members; one that answers is enough to learn of all others.</summary>
    public required IReadOnlyList<DataNodeId> Seeds { get; init; }

    public required IMetadataClient Client { get; init; }

    public required IIdSource Ids { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILoggerFactory Logs { get; init; }

    /// <summary>Of these, the bucket width and the maintenance period count; shards are learnt from the
    /// members.</summary>
    public MetadataOptions Options { get; init; } = new();

    /// <summary>When this process is a member itself: who it is.</summary>
    public DataNodeId? Self { get; init; }

    /// <summary>When this process is a member itself: it is asked without a socket.</summary>
    public IMetadataService? Local { get; init; }

    /// <summary>
    /// How long opening waits for members that answer and for a leader of the system shard. A cluster that starts as a
    /// whole needs some seconds.
    /// </summary>
    public TimeSpan OpenTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>A change or a read that finds no leader is given up after this: a fail-over takes less than 3
    /// s.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>One attempt of a call; the wire's own limit for a silent node comes first.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How often each member is asked for its shards and leaders.</summary>
    public TimeSpan StatusPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a question for news of the system shard stays open; below the wire's limit for an answer.
    /// </summary>
    public TimeSpan WatchPeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>After so long without a leader's word the members elect another one; theirs to say.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// After so long without news nobody is served by the buckets and settings that are known. A fail-over takes less.
    /// </summary>
    public TimeSpan StaleAfter => WatchPeriod * 5 > ElectionTimeout * 4 ? WatchPeriod * 5 : ElectionTimeout * 4;

    /// <summary>A shard without a leader for this long makes the process not ready.</summary>
    public TimeSpan LeaderlessLimit { get; init; } = TimeSpan.FromSeconds(4);
}
