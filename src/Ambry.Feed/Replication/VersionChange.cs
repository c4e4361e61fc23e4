using System.Text;
using Ambry.Feed.Delivery;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.S3.Client;

namespace Ambry.Feed.Replication;

/// <summary>
/// A change whose progress no version here can store: a deletion, or new attributes of a replica or from one. Sending
/// it again does no harm. Layout: docs/formats.md, "Targets". Immutable.
/// </summary>
/// <param name="Sequence">Of its record.</param>
internal sealed record VersionChange(
    VersionChangeKind Kind, uint Bucket, string Key, VersionIdentity Version, int Shard, ulong Sequence)
{
    /// <summary>Bounds the search for a later deletion. A miss only costs a further copy.</summary>
    private const int PagesAheadMax = 4;

    private ObjectKey ObjectKey => new(Encoding.UTF8.GetBytes(Key));

    /// <summary>Returns null for another record. Deletions by lifecycle rules and by replication stay here.</summary>
    public static VersionChange? Of(FeedRecord record)
    {
        VersionChangeKind? kind = (record.Kind, record.Part, record.Origin.Cause) switch
        {
            (RecordKind.Removed, _, ChangeCause.Delete) => VersionChangeKind.Deletion,
            (not RecordKind.Updated, _, _) or (_, not (VersionPart.Tags or VersionPart.Lock), _) => null,
            (_, _, ChangeCause.Site or ChangeCause.Import) => null,
            (_, _, ChangeCause.Replication) => VersionChangeKind.ReceivedAttributes,
            _ => VersionChangeKind.Attributes,
        };
        if (kind is not { } known)
        {
            return null;
        }

        string id = record.SourceId
            ?? (record.IsNull ? VersionIds.Null : VersionIds.Format(record.Number, record.ReferenceId));
        var version = new VersionIdentity(
            record.Number, record.ReferenceId, id, record.IsDeleteMarker, record.SizeBytes, record.ETag);
        return new(known, record.Bucket.Value, $"{record.Key}", version, record.Shard, record.Position.Sequence);
    }

    public bool Concerns(ReplicationRule rule) => Kind switch
    {
        VersionChangeKind.Deletion => rule.SendsDeletions && Sequence > rule.DeletionsAfter[Shard]
            && (rule.SendsMarkers || !Version.IsDeleteMarker),
        VersionChangeKind.Attributes =>
            rule.SendsReplicaChanges && Sequence > rule.ReplicaChangesAfter.ElementAtOrDefault(Shard),
        _ => true,
    };

    public bool IsHeldAt(KnownTarget target) => Kind == VersionChangeKind.Deletion && target.HoldsDeletions;

    /// <summary>Applies the present rules. Returns false if there was nothing to send.</summary>
    /// <param name="inOrderAt">Its record's position; null if later records of the key may be done already.</param>
    public async Task<bool> SendAsync(
        FeedServices services, S3Target target, KnownTarget known, FeedPosition? inOrderAt, CancellationToken token)
    {
        var source = await ReplicatedBucket.FindAsync(services.Metadata, services.Feed.FindBucket(new(Bucket)), token);
        if (source?.Uses(known) != true)
        {
            return false;
        }

        var named = new VersionRef(Version.Id == VersionIds.Null ? null : Version.Number);
        var present = (await services.Metadata.FindVersionAsync(source.Bucket, ObjectKey, named, token)).OrAbsent();
        if (present?.ReferenceId != Version.ReferenceId)
        {
            present = null;
        }

        bool[] sent = await Task.WhenAll(
            from rule in source.Rules.Select(ObjectKey, present?.Tags ?? [])
            where rule.Target == known.Name && Concerns(rule)
            let to = new ReplicaDestination(services, target, known, source.Bucket, ObjectKey, rule.Bucket)
            select (Kind, present) switch
            {
                (VersionChangeKind.Deletion, null) => DeleteAsync(to, rule, inOrderAt, token),
                (VersionChangeKind.Attributes, { } version) => UpdateOriginalAsync(to, version, token),
                (VersionChangeKind.ReceivedAttributes, { } version) => ConfirmAsync(to, version, token),
                _ => Task.FromResult(false),
            });
        return sent.Contains(true);
    }

    private static async Task<bool> UpdateOriginalAsync(
        ReplicaDestination to, ObjectVersion version, CancellationToken token)
    {
        if (!ReplicationState.Of(version).IsReplica || to.CopyOf(version) is not null)
        {
            return false;
        }

        var ids = await (await KeyHistories.ReadAsync(to, token)).FindAsync(VersionIdentity.Of(version), token);
        var now = to.Services.Time.GetUtcNow();
        foreach (var put in ids.SelectMany(id => ReplicaHeaders.UpdatesOf(version, to.Path, id, now)))
        {
            await to.Target.SendAsync(put, token);
        }

        return ids.Count > 0;
    }

    /// <summary>Only compares, because an echo could overwrite the sender's next change.</summary>
    private static async Task<bool> ConfirmAsync(ReplicaDestination to, ObjectVersion version, CancellationToken token)
    {
        if (to.CopyOf(version) is not { VersionId: { Length: > 0 } id, Failure: null } copy
            || !ReplicationStatus.IsOwed(copy, version) || await to.FindHeadAsync(id, token) is not { } head)
        {
            return false;
        }

        var get = new ClientRequest(HttpMethod.Get, to.Path) { Query = [("tagging", ""), ("versionId", id)] };
        var tags = (await to.Target.ReadAsync(get, S3Target.StallLimit, token)).Document.Children("TagSet")
            .SelectMany(set => set.Children("Tag"))
            .Select(tag => KeyValuePair.Create(tag.Text("Key") ?? "", tag.Text("Value") ?? "")).ToHashSet();
        if (tags.SetEquals(version.Tags) && ReplicaHeaders.HasLockOf(head, version, to.Services.Time.GetUtcNow()))
        {
            await to.StoreAsync(version, copy with { Attributes = ReplicationRules.AttributesOf(version) }, token);
        }

        return false;
    }

    private async Task<bool> DeleteAsync(
        ReplicaDestination to, ReplicationRule rule, FeedPosition? inOrderAt, CancellationToken token)
    {
        KeyHistories both = await KeyHistories.ReadAsync(to, token);
        List<string> ids = await both.FindDeletableAsync(Version, token);
        if (ids is [] && Version.IsDeleteMarker)
        {
            ids = await FindMarkerAsync(both, token);
        }

        bool uncovers = both.There is [var top, ..] && ids.Contains(top.Id);
        both.There.RemoveAll(one => ids.Contains(one.Id));
        var current = new CurrentCopy(to, rule, both);
        bool resends = await current.FindObstacleAsync(token) switch
        {
            Obstacle.OwnCopy => true,
            Obstacle.Leftover when IsAbove(current.Version!) => await IsLastAsync(),
            Obstacle.Leftover or Obstacle.Marked => uncovers && await IsLastAsync(),
            _ => false,
        };

        // An object goes first, so that no wrong one shows meanwhile. A marker is not sent while another is current.
        if (resends && !current.Version!.IsDeleteMarker)
        {
            await current.ResendAsync(token);
        }

        foreach (string id in ids)
        {
            await to.Target.SendAsync(new(HttpMethod.Delete, to.Path) { Query = [("versionId", id)] }, token);
        }

        if (resends && current.Version!.IsDeleteMarker)
        {
            await current.ResendAsync(token);
        }

        return resends || ids.Count > 0;

        // A later deletion may remove the obstacle, and looks again.
        async Task<bool> IsLastAsync() => inOrderAt is not { } position || !await IsFollowedAsync(
            to.Services.Feed, position, later => later.Concerns(rule) && later.IsAbove(current.Version!), token);
    }

    private bool IsAbove(ObjectVersion other) => VersionOrder.IsNewer(Version.Number, other.Number);

    /// <summary>Whether a matching change of the same kind and key follows soon in the feed.</summary>
    private async Task<bool> IsFollowedAsync(
        ChangeFeed feed, FeedPosition after, Func<VersionChange, bool> matches, CancellationToken token)
    {
        for (int pages = 0;
            pages < PagesAheadMax && (await feed.ReadAsync(Shard, after, waits: false, token)).Records is [_, ..] page;
            pages++)
        {
            if (page.Select(Of).Any(one => (one?.Kind, one?.Bucket, one?.Key) == (Kind, Bucket, Key) && matches(one!)))
            {
                return true;
            }

            after = page[^1].Position;
        }

        return false;
    }

    /// <summary>
    /// A marker has no mark, and one there may stand for several here. So one goes if the destination has more of them
    /// between the same two objects.
    /// </summary>
    private async Task<List<string>> FindMarkerAsync(KeyHistories both, CancellationToken token)
    {
        var isNewer = both.Here.ToLookup(one => VersionOrder.IsNewer(one.Number, Version.Number));
        var (above, below) = (isNewer[true].Reverse().ToList(), isNewer[false].ToList());
        int kept = above.TakeWhile(one => one.IsDeleteMarker).Count()
            + below.TakeWhile(one => one.IsDeleteMarker).Count();
        var (first, end) = (await LocateAsync(above) + 1, await LocateAsync(below));
        var markers = both.There.Take(end < 0 ? int.MaxValue : end).Skip(first)
            .Where(one => one.IsDeleteMarker).Select(one => one.Id).ToList();
        return markers.Count > kept ? [.. markers.Where(id => !both.Claimed.Contains(id)).Take(1)] : [];

        async Task<int> LocateAsync(List<ObjectVersion> side) =>
            side.Find(one => !one.IsDeleteMarker) is { } next ? await both.LocateAsync(next, token) : -1;
    }
}

/// <summary>Dead letters store the values.</summary>
internal enum VersionChangeKind
{
    Deletion = 0,

    /// <summary>A client has changed tags or a lock, perhaps of a replica.</summary>
    Attributes = 1,

    /// <summary>Another store has changed them, perhaps of an original.</summary>
    ReceivedAttributes = 2,
}
