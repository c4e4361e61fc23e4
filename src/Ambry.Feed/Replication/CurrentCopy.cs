using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Replication;

/// <summary>
/// Keeps a key's current version current at one destination. A late version and the spare copies that it causes lie
/// above newer versions there, so a deletion can uncover them. They are covered anew, and never deleted. One caller at
/// a time.
/// </summary>
internal sealed class CurrentCopy(ReplicaDestination to, ReplicationRule rule, KeyHistories both)
{
    /// <summary>The newest version here, apart from markers that are never sent.</summary>
    public ObjectVersion? Version { get; } = both.Here.Find(one => !one.IsDeleteMarker || to.CopyOf(one) is not null
        || (rule.SendsMarkers && ReplicationState.Of(one).Exemption != ChangeCause.Lifecycle));

    /// <summary>Judges the newest version there. A version that has not arrived yet will cover it anyway.</summary>
    public async Task<Obstacle> FindObstacleAsync(CancellationToken token)
    {
        if (Version is null || both.There is not [var top, ..] || to.CopyOf(Version)?.VersionId is not { } id
            || id == top.Id || (Version.IsDeleteMarker && top.IsDeleteMarker)
            || (id is "" && !Version.IsDeleteMarker))
        {
            return Obstacle.None;
        }

        if (both.Claimed.Contains(top.Id) || top.IsDeleteMarker)
        {
            return both.Claimed.Contains(top.Id) ? Obstacle.OwnCopy : Obstacle.Leftover;
        }

        if (await to.FindHeadAsync(top.Id, token) is not { Source: { } mark } head)
        {
            return Obstacle.None;
        }

        if (both.Here.Find(one => ReplicaHeaders.MarkOf(one) == mark) is { } copied)
        {
            return await both.IsSpareAsync(top, copied, token) ? Obstacle.OwnCopy : Obstacle.None;
        }

        return head.Headers.GetValueOrDefault(ReplicationStatus.Header) == ReplicationStatus.Replica
            ? Obstacle.Leftover
            : Obstacle.Marked;
    }

    /// <exception cref="IOException">The version is gone, so the histories must be read again.</exception>
    public async Task ResendAsync(CancellationToken token)
    {
        var sender = new VersionSender(to);
        try
        {
            if (await sender.FindAsync(VersionRef.Of(Version!), token) is not { } whole
                || !await sender.SendAsync(whole, rule, mayHaveArrived: false, token))
            {
                throw new IOException("the current version has changed meanwhile");
            }
        }
        finally
        {
            await sender.AbortAsync();
        }
    }
}

/// <summary>The version that hides the current one at a destination.</summary>
internal enum Obstacle
{
    /// <summary>There is none, or a client of the destination has written it.</summary>
    None,

    /// <summary>A copy of a version that is here.</summary>
    OwnCopy,

    /// <summary>A marker or a replica that belongs to no version here.</summary>
    Leftover,

    /// <summary>A copy of a version that is not here, or a client's copy of that.</summary>
    Marked,
}
