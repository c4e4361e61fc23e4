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
        VersionChangeKind.Attributes => rule.SendsReplicaChanges,
        _ => true,
    };

    /// <summary>Applies the present rules. Returns false if there was nothing to send.</summary>
    public async Task<bool> SendAsync(
        FeedServices services, S3Target target, KnownTarget known, CancellationToken token)
    {
        var source = await ReplicatedBucket.FindAsync(services.Metadata, services.Feed.FindBucket(new(Bucket)), token);
        if (source?.Uses(known) != true)
        {
            return false;
        }

        var named = new VersionRef(Version.Id == VersionIds.Null ? null : Version.Number);
        var present = (await services.Metadata.FindVersionAsync(source.Bucket, ObjectKey, named, token)).OrAbsent();
        present = present?.ReferenceId == Version.ReferenceId ? present : null;
        bool[] sent = await Task.WhenAll(
            from rule in source.Rules.Select(ObjectKey, present?.Tags ?? [])
            where rule.Target == known.Name && Concerns(rule)
            let to = new ReplicaDestination(services, target, known, source.Bucket, ObjectKey, rule.Bucket)
            select (Kind, present) switch
            {
                (VersionChangeKind.Deletion, null) => DeleteAsync(to, rule, token),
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

    private async Task<bool> DeleteAsync(ReplicaDestination to, ReplicationRule rule, CancellationToken token)
    {
        KeyHistories both = await KeyHistories.ReadAsync(to, token);
        List<string> ids = await both.FindAsync(Version, token);
        ids = ids is [] && Version.IsDeleteMarker ? await FindMarkerAsync(both, token) : ids;
        foreach (string id in ids)
        {
            await to.Target.SendAsync(new(HttpMethod.Delete, to.Path) { Query = [("versionId", id)] }, token);
        }

        both.There.RemoveAll(one => ids.Contains(one.Id));
        return await RestoreCurrentAsync(to, rule, both, token) || ids.Count > 0;
    }

    /// <summary>
    /// A version that was sent late lies above newer ones there, so a deletion can uncover it. The current version then
    /// goes again. One that has not arrived yet will cover it anyway.
    /// </summary>
    private static async Task<bool> RestoreCurrentAsync(
        ReplicaDestination to, ReplicationRule rule, KeyHistories both, CancellationToken token)
    {
        var sender = new VersionSender(to);
        if (both is not { Here: [var listed, ..], There: [var top, ..] } || !both.Claimed.Contains(top.Id)
            || to.CopyOf(listed)?.VersionId is not { } id || id == top.Id
            || (listed.IsDeleteMarker && top.IsDeleteMarker)
            || await sender.FindAsync(VersionRef.Of(listed), token) is not { } current)
        {
            return false;
        }

        try
        {
            return await sender.SendAsync(current, rule, mayHaveArrived: false, token);
        }
        finally
        {
            await sender.AbortAsync();
        }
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
