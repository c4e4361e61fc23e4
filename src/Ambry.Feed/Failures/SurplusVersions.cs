using System.Text;
using Ambry.Feed.Replication;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.S3.Client;

namespace Ambry.Feed.Failures;

/// <summary>
/// Names the versions that only a destination has, after a gap in the feed. A lifecycle rule here or another writer
/// there leaves the same traces as a lost deletion, so only an operator may delete them. Stateless.
/// </summary>
internal static class SurplusVersions
{
    /// <summary>Each key costs a further listing.</summary>
    private const string PageVersions = "32";

    /// <returns>Also the last key; null after the last page.</returns>
    public static async Task<(FailedItem[] Items, string? Last)> ListAsync(
        ReplicaDestination to, ReplicationRule rule, string after, CancellationToken token)
    {
        var request = new ClientRequest(HttpMethod.Get, to.Bucket)
        {
            Query =
            [
                ("versions", ""), ("prefix", rule.Prefix), ("encoding-type", "url"), ("max-keys", PageVersions),
                ("key-marker", after is "" ? null : after),
            ],
        };
        var (entries, isTruncated) = await KeyHistories.ListAsync(to.Target, request, token);
        string[] keys = [.. entries.Select(one => one.Key).Distinct().Where(key => key != after)];
        var found = await Task.WhenAll(
            keys.Select(key => CompareAsync(to with { Key = new(Encoding.UTF8.GetBytes(key)) }, rule, token)));
        return ([.. found.SelectMany(items => items)], isTruncated ? keys.LastOrDefault() : null);
    }

    private static async Task<IEnumerable<FailedItem>> CompareAsync(
        ReplicaDestination to, ReplicationRule rule, CancellationToken token)
    {
        KeyHistories both = await KeyHistories.ReadAsync(to, token);
        var (known, hasUnknownMarker) = (new HashSet<string?>(both.Claimed), false);
        foreach (ObjectVersion version in both.Here.Where(one => to.CopyOf(one)?.VersionId is null or ""))
        {
            known.UnionWith(await both.FindAsync(VersionIdentity.Of(version), token));
            hasUnknownMarker |= version.IsDeleteMarker;
        }

        var surplus = both.There.Where(one => !known.Contains(one.Id)).Select(one => Describe(
            one,
            one.IsDeleteMarker && hasUnknownMarker
                ? $"this delete marker of the destination {to.Bucket} may stand for one here"
                : $"only the destination {to.Bucket} has this {(one.IsDeleteMarker ? "delete marker" : "version")}"));
        return await new CurrentCopy(to, rule, both).FindObstacleAsync(token) == Obstacle.OwnCopy
            ? surplus.Prepend(Describe(both.There[0], $"this version hides the current one in {to.Bucket}"))
            : surplus;

        FailedItem Describe(RemoteVersion one, string cause) =>
            new(to.Source.Name, $"{to.Key}", one.Id, ItemState.SetAside, cause);
    }
}
