using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Host.Configuration;

/// <summary>Where the mapping of a process is. Immutable.</summary>
/// <param name="Members">The first members for a member, those to ask first for a client.</param>
/// <param name="BucketWidth">Shards that a new bucket spans; 0 for all.</param>
/// <param name="CacheBytes">Memory for names that were read lately.</param>
/// <param name="ElectionTimeout">After so long without a leader's word members elect another one.</param>
internal sealed record MetadataSettings(
    MetadataPlace Place,
    IReadOnlyList<DataNodeId> Members,
    int Shards,
    int BucketWidth,
    long CacheBytes,
    TimeSpan ElectionTimeout)
{
    /// <summary>What an owner may have, as this process sees to it.</summary>
    public BucketLimits Limits { get; init; } = new();
}

/// <summary>What a process has of the mapping.</summary>
internal enum MetadataPlace
{
    /// <summary>Nothing: it neither holds nor asks it.</summary>
    None,

    /// <summary>All of it, in its own folder, without other members.</summary>
    Local,

    /// <summary>It is one of the members that hold it together.</summary>
    Member,

    /// <summary>It asks the members.</summary>
    Client,
}
