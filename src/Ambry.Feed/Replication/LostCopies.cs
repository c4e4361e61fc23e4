using System.Net;
using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>Makes the versions of a key pending again that one destination has lost. Stateless.</summary>
internal static class LostCopies
{
    /// <summary>Returns the versions that are due at the destination, which include replicas.</summary>
    /// <param name="before">A later version goes only to cover an earlier one.</param>
    public static async Task<List<ObjectVersion>> ReopenAsync(
        ReplicaDestination to,
        ReplicatedBucket source,
        KeyHistories both,
        DateTimeOffset before,
        CancellationToken token)
    {
        int shard = to.Services.Feed.Replication.ShardOf(to.Source, to.Key);
        List<(ObjectVersion Version, string? Id)> all = [];
        foreach (ObjectVersion version in both.Here.Where(IsCovered))
        {
            all.Add((version, both.There.ElementAtOrDefault(await both.LocateAsync(version, token))?.Id));
        }

        // A marker without an id may well be there, unless an own copy shows in its place.
        bool isUncovered = all is [(var newest, _), ..] && new CurrentCopy(to, FindRule(newest)!, both) is var current
            && current.Version == newest && await current.FindObstacleAsync(token) == Obstacle.OwnCopy;
        if (isUncovered)
        {
            all = [(all[0].Version, null), .. all[1..]];
        }

        // Lost versions above an old one go too, or it would be current.
        int oldest = all.FindLastIndex(one => one.Id is null && one.Version.LastModified < before
            && (!one.Version.IsDeleteMarker || to.CopyOf(one.Version)?.VersionId is { Length: > 0 }));
        all = all[..Math.Max(oldest + 1, isUncovered ? 1 : 0)];
        bool isHidden = false;
        foreach (var (version, id) in all)
        {
            ulong attributes = ReplicationRules.AttributesOf(version);
            var pending = new RemoteCopy(to.Hash, null, ~attributes, null);
            RemoteCopy copy = id is not null ? to.CopyOf(version) ?? new(to.Hash, id, attributes, null)
                : isHidden ? pending.AsOvertaken().AsDemanded()
                : pending;
            if (copy != to.CopyOf(version))
            {
                await to.StoreAsync(version, copy, token);
            }

            isHidden |= id is not null;
        }

        return [.. all.Where(one => one.Id is null).Select(one => one.Version)];

        bool IsCovered(ObjectVersion version) => ReplicationState.Of(version).Exemption != ChangeCause.Lifecycle
            && to.CopyOf(version)?.IsSkipped != true && FindRule(version) is not null;

        ReplicationRule? FindRule(ObjectVersion version) => source.Rules.Select(to.Key, version, shard)
            .FirstOrDefault(rule => (rule.Target, rule.Bucket) == (to.Known.Name, to.Bucket));
    }

    /// <summary>
    /// A version that undo has returned still names its copy, which a rule that sends deletions may have deleted.
    /// Returns the versions that are due at the destination.
    /// </summary>
    public static async Task<List<ObjectVersion>> ReopenReturnedAsync(
        ReplicaDestination to, ReplicatedBucket source, VersionRef returned, CancellationToken token)
    {
        if (!source.Rules.All.Any(
                rule => rule.SendsDeletions && (rule.Target, rule.Bucket) == (to.Known.Name, to.Bucket))
            || await new VersionSender(to).FindAsync(returned, token) is not { } version
            || to.CopyOf(version) is not { VersionId: { } id, IsSkipped: false })
        {
            return [];
        }

        try
        {
            // The first comparison covers the whole key, so each of its other versions costs one request.
            return await IsThereAsync(to, id, token)
                ? []
                : await ReopenAsync(
                    to, source, await KeyHistories.ReadAsync(to, token), DateTimeOffset.MaxValue, token);
        }
        catch (Exception fault) when (fault is IOException or HttpRequestException or S3ClientException
            or RejectedException && !TargetAwayException.IsShownBy(fault))
        {
            // An unknown copy does not count as sent. The pending version records the fault if it stays.
            await to.StoreAsync(version, new(to.Hash, null, ~ReplicationRules.AttributesOf(version), null), token);
            return [version];
        }
    }

    private static async Task<bool> IsThereAsync(ReplicaDestination to, string id, CancellationToken token)
    {
        try
        {
            return id is not "" && await to.FindHeadAsync(id, token) is not null;
        }
        catch (S3ClientException refusal) when (refusal.Status == HttpStatusCode.MethodNotAllowed)
        {
            // The answer for a delete marker.
            return true;
        }
    }
}
