using Ambry.Disks;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft;

/// <summary>What a member of the mapping is opened with. Immutable.</summary>
public sealed record MetadataNodeSetup
{
    public required IDisk Disk { get; init; }

    public required string Folder { get; init; }

    public required MetadataOptions Options { get; init; }

    /// <summary>This member's name in member lists: where its peers reach it.</summary>
    public required DataNodeId Self { get; init; }

    /// <summary>
    /// Counts in a new folder alone: all members that start together, each with the same list. Empty: wait to be added.
    /// Only oneself: a single member, that can grow.
    /// </summary>
    public required IReadOnlyList<DataNodeId> FirstMembers { get; init; }

    public required IMetadataClient Client { get; init; }

    public required IIdSource Ids { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILoggerFactory Logs { get; init; }

    /// <summary>
    /// The shortest time without a leader's word after which another one is elected; the same in all members. Fail-over
    /// takes up to three times as long.
    /// </summary>
    public TimeSpan ElectionTimeout
    {
        init => Timing = RaftTiming.For(value);
    }

    /// <summary>Bounds of time of the Raft groups.</summary>
    internal RaftTiming Timing { get; init; } = RaftTiming.For(TimeSpan.FromSeconds(1));

    internal RaftLogOptions LogOptions { get; init; } = new();

    /// <summary>Answers requests of others; made before any shard starts.</summary>
    internal Func<MetadataNode, IMetadataCalls>? Calls { get; init; }

    /// <summary>Brings states from other members; made before any shard starts.</summary>
    internal Func<MetadataNode, IGroupSnapshots>? Snapshots { get; init; }

    /// <summary>Opens the state of a shard; null for the engine.</summary>
    internal ShardStateOpener? OpenState { get; init; }
}
