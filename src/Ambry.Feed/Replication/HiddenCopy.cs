using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>
/// Makes a destination show a key as it is here, after undo has removed a delete marker or an object that was sent
/// there. It works from the present state of both sides, so a repetition does no harm; see ADR 0161. Stateless.
/// </summary>
internal static class HiddenCopy
{
    /// <summary>Removes the destination's marker, or else makes the current version pending again.</summary>
    /// <returns>Whether it has removed a marker.</returns>
    public static async Task<bool> UncoverAsync(ReplicaDestination to, ObjectVersion current, CancellationToken token)
    {
        RemoteCopy? copy = to.CopyOf(current);
        if (current.IsDeleteMarker || !(copy?.HasArrived ?? ReplicationState.Of(current).IsReplica))
        {
            return false;
        }

        try
        {
            if ((await new VersionSender(to).FindCurrentAsync(token)).Exists)
            {
                return false;
            }

            return (!to.Known.HoldsDeletions && await TryRemoveMarkerAsync(to, current, token))
                || await ReopenAsync();
        }
        catch (Exception fault) when (fault is IOException or HttpRequestException or S3ClientException
            or RejectedException && copy is not null && !TargetAwayException.IsShownBy(fault))
        {
            // The keys of a backup may neither list nor delete versions. The pending version records any other fault.
            return await ReopenAsync();
        }

        async Task<bool> ReopenAsync()
        {
            if (copy is { IsSkipped: false })
            {
                await to.StoreAsync(current, new(to.Hash, null, ~ReplicationRules.AttributesOf(current), null), token);
            }

            return false;
        }
    }

    /// <summary>
    /// If the destination shows an object that undo keeps, makes the current version pending again, or else hides the
    /// key there. Returns whether it has sent a marker.
    /// </summary>
    public static async Task<bool> CoverUndoneAsync(ReplicaDestination to, bool sendsMarkers, CancellationToken token)
    {
        var metadata = to.Services.Metadata;
        var current = (await metadata.FindObjectAsync(to.Source, to.Key, token)).OrAbsent();
        if ((await new VersionSender(to).FindCurrentAsync(token)).Answer?.Source is not { } mark
            || (current is not null && ReplicaHeaders.MarkOf(current) == mark)
            || !await metadata.Trash.WalkAsync(new(to.Source, to.Key.Bytes, IsKey: true), token)
                .AnyAsync(row => ReplicaHeaders.MarkOf(row.Version) == mark, token))
        {
            return false;
        }

        if (current is not null && to.CopyOf(current) is { HasArrived: true, IsSkipped: false })
        {
            await to.StoreAsync(current, new(to.Hash, null, ~ReplicationRules.AttributesOf(current), null), token);
        }
        else if (current is null && sendsMarkers && !to.Known.HoldsDeletions)
        {
            await to.Target.SendAsync(new(HttpMethod.Delete, to.Path), token);
            return true;
        }

        return false;
    }

    /// <summary>An absent key gets no marker, so only one directly above the version's copy is from here.</summary>
    private static async Task<bool> TryRemoveMarkerAsync(
        ReplicaDestination to, ObjectVersion current, CancellationToken token)
    {
        KeyHistories both = await KeyHistories.ReadAsync(to, token);
        if (both.There is not [{ IsDeleteMarker: true } marker, _, ..] || both.Claimed.Contains(marker.Id)
            || marker.Id == VersionIds.Null || await both.LocateAsync(current, token) != 1)
        {
            return false;
        }

        await to.Target.SendAsync(new(HttpMethod.Delete, to.Path) { Query = [("versionId", marker.Id)] }, token);
        return true;
    }
}
