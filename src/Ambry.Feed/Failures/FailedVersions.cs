using System.Text;
using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Feed.Failures;

/// <summary>The failed versions at an S3 target. A retry starts a scan, which sends them in their order.</summary>
internal sealed class FailedVersions(FeedServices services, TargetDefinition target, FailureQuery query)
    : FailedItems(services, target, query)
{
    private const int ListedMax = 1000;

    /// <summary>The cursor's bucket for the dead letters, which sorts after every name.</summary>
    public const string LettersPlace = "~";

    /// <summary>The same for the gaps, which come last. The cursor's number then counts their rules.</summary>
    private const string GapsPlace = "~~";

    private const string InBacklog = "it is still in the target's backlog; skip it again when that has gone";

    private readonly KnownTarget _known = target.ToKnown(services.GatewayOptions.OwnerId);

    /// <summary>An item covers a whole key, and fails at the oldest version that a destination lacks.</summary>
    protected override async Task VisitQueuedAsync(int shard, QueuedFailure[] queued, CancellationToken token)
    {
        await VisitChangesAsync(shard, [.. queued.Where(one => one.Record?.Kind == RecordKind.Removed)], token);
        foreach (var (name, key, entry, _) in queued.Where(one => one.Record?.Kind != RecordKind.Removed))
        {
            if (await FindAsync(await Services.Metadata.FindBucketAsync(name, token), token) is not { } source)
            {
                continue;
            }

            Dictionary<ulong, (ObjectVersion, RemoteCopy)> oldest = [];
            for (var (below, goesOn) = ((ulong?)null, true); goesOn;)
            {
                (var page, goesOn) =
                    await Services.Feed.Replication.ListVersionsAsync(source.Bucket, key, below, ListedMax, token);
                if (page is [.., var last])
                {
                    below = last.Number;
                }

                foreach (var owed in page.SelectMany(one => ListOwed(source, key, one)))
                {
                    if (owed.Copy is { IsOvertaken: false, IsSkipped: false })
                    {
                        oldest[owed.Copy.Destination] = owed;
                    }
                }
            }

            foreach (var (version, copy) in oldest.Values.Where(one => one.Item2.Failure is null))
            {
                await VisitAsync(source, key, version, copy with { Failure = entry.Cause }, ItemState.Retrying, token);
            }
        }
    }

    protected override async Task<FailureCursor?> VisitSetAsideAsync(FailureCursor cursor, CancellationToken token)
    {
        if (cursor.Bucket == LettersPlace)
        {
            return await VisitLettersAsync(cursor, token) ?? new(cursor.Shard, Bucket: GapsPlace);
        }

        if (cursor.Bucket == GapsPlace)
        {
            return await VisitGapsAsync(cursor, token);
        }

        BucketRecord? bucket = (await Services.Metadata.ListBucketsAsync(token))
            .Where(one => one.HasSetting(BucketSettingNames.Replication) && (Query.Bucket ?? one.Name) == one.Name)
            .Where(one => string.CompareOrdinal(one.Name, cursor.Bucket) >= 0)
            .MinBy(one => one.Name, StringComparer.Ordinal);
        if (await FindAsync(bucket, token) is { } source)
        {
            if (bucket!.Name != cursor.Bucket)
            {
                cursor = new FailureCursor(cursor.Shard, Bucket: bucket.Name);
            }

            if (await VisitPageAsync(source, cursor, token) is { } next)
            {
                return next;
            }

            // After a skip, the scan corrects the count of failures.
            if (Query.Action != FailureAction.List)
            {
                await Services.Feed.Readers.ChangeNotesAsync(
                    Target.Name, (_, reader) => ScanProgress.Restart(reader, [bucket.Id]), token);
            }
        }

        // A blank sorts before every character of a name.
        return new FailureCursor(cursor.Shard, Bucket: bucket is null ? LettersPlace : $"{bucket.Name} ");
    }

    private async Task VisitChangesAsync(int shard, QueuedFailure[] queued, CancellationToken token)
    {
        bool skips = Query.Action == FailureAction.Skip;
        if (skips && queued.Length > 0)
        {
            var sequences = queued.Select(one => one.Entry.Sequence).ToHashSet();
            await Services.Feed.Readers.ChangeNotesAsync(
                Target.Name,
                (each, reader) =>
                    each == shard ? QueueNote.Of(reader).Without(sequences).AddTo(reader.Note).ToArray() : null,
                token);
            await Workers.NoteChangeAsync(shard, token);
        }

        foreach (var (bucket, key, entry, record) in queued.Where(one => !one.Entry.IsRecorded))
        {
            ItemState state = skips ? ItemState.Skipped : ItemState.Retrying;
            Add(new FailedItem(bucket, $"{key}", VersionChange.Of(record!)?.Version.Id, state, entry.Cause!));
        }
    }

    private async Task<FailureCursor?> VisitLettersAsync(FailureCursor cursor, CancellationToken token)
    {
        // A held deletion without a letter would outlast the skip. This comes first, since it may get one meanwhile.
        if (Query.Action == FailureAction.Skip && cursor.Key == "" && _known.HoldsDeletions
            && await OpenDeletions.FindWaitingAsync(Services, Target, Query.Matches, token) is var (bucket, waiting))
        {
            Add(new(bucket, waiting.Key, waiting.VersionId, ItemState.SetAside, InBacklog));
        }

        var letters = new DeadLetters(Services, Target);
        var (names, isTruncated) = await letters.ListAsync(cursor.Key, PageItems, token);
        foreach (string name in names)
        {
            if (await letters.ReadAsync(name, token) is { } letter && Query.Matches(letter.Bucket, letter.Key)
                && VersionChangeItem.TryParse(letter) is { Version: not null } change)
            {
                var (state, cause) = Query.Action switch
                {
                    FailureAction.Retry => await ResendAsync(change, token) is { } failure
                        ? (ItemState.SetAside, failure)
                        : (ItemState.Delivered, letter.Reason),
                    FailureAction.Skip when change.Kind == VersionChangeKind.Deletion
                        && await Workers.MayRepeatAsync(change.Shard, change.Sequence, token) =>
                        (ItemState.SetAside, InBacklog),
                    FailureAction.Skip => (ItemState.Skipped, letter.Reason),
                    _ => (ItemState.SetAside, letter.Reason),
                };
                if (state != ItemState.SetAside)
                {
                    await letters.RemoveAsync(name, token);
                }

                Add(new(letter.Bucket, letter.Key, change.Version.Id, state, cause));
            }

            cursor = cursor with { Key = name };
            if (IsPageFull)
            {
                return cursor;
            }
        }

        return isTruncated ? cursor : null;
    }

    /// <summary>A gap is an item with an empty key. A list for one bucket also compares its destinations.</summary>
    private async Task<FailureCursor?> VisitGapsAsync(FailureCursor cursor, CancellationToken token)
    {
        var missed = new MissedChanges(Services, Target);
        var gaps = (await missed.ListGapsAsync(token)).FindAll(gap => Query.Matches(gap.Source.Bucket.Name, ""));
        bool skips = Query.Action == FailureAction.Skip;
        foreach (var (bucket, _) in cursor is { Number: 0, Key: "" } ? gaps.Select(gap => gap.Source).Distinct() : [])
        {
            if (skips)
            {
                await missed.AcceptAsync(bucket.Id, token);
            }

            ItemState state = skips ? ItemState.Skipped : ItemState.SetAside;
            Add(new(bucket.Name, "", null, state, missed.DescribeGap(bucket.Name)));
        }

        if (Query is not { Action: FailureAction.List, Bucket: not null } || cursor.Number >= (ulong)gaps.Count)
        {
            return null;
        }

        var (source, rule) = gaps[(int)cursor.Number];
        var next = cursor with { Number = cursor.Number + 1, Key = "" };
        using var objects = new S3Target(Services, Target);
        try
        {
            var (items, last) = await SurplusVersions.ListAsync(
                new(Services, objects, _known, source.Bucket, default, rule.Bucket), rule, cursor.Key, token);
            Array.ForEach(items, Add);
            return last is null ? next : cursor with { Key = last };
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            string cause = $"the comparison with {rule.Bucket} ends here: {TargetRetries.Describe(fault)}";
            Add(new(source.Bucket.Name, cursor.Key, null, ItemState.SetAside, cause));
            return next;
        }
    }

    /// <summary>Returns the cause of a failure.</summary>
    private async Task<string?> ResendAsync(VersionChange change, CancellationToken token)
    {
        if (change.IsHeldAt(_known))
        {
            return HeldDeletions.Cause;
        }

        using var objects = new S3Target(Services, Target);
        try
        {
            await change.SendAsync(Services, objects, _known, inOrderAt: null, token);
            return null;
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            return TargetRetries.Describe(VersionSender.Classify(fault));
        }
    }

    private async Task<ReplicatedBucket?> FindAsync(BucketRecord? bucket, CancellationToken token) =>
        await ReplicatedBucket.FindAsync(Services.Metadata, bucket, token) is { } source && source.Uses(_known)
            ? source
            : null;

    /// <summary>Includes the skipped copies.</summary>
    private IEnumerable<(ObjectVersion Version, RemoteCopy Copy)> ListOwed(
        ReplicatedBucket source, ObjectKey key, ObjectVersion version) =>
        from one in source.ListCopies(_known, key, version, Services.Feed.Replication.ShardOf(source.Bucket, key))
        where one.Copy is { IsSkipped: true } || ReplicationStatus.IsOwed(one.Copy, version)
        select (version, one.Copy ?? new(ReplicationRules.DestinationOf(_known, one.Rule.Bucket), null, 0, null));

    private async Task<FailureCursor?> VisitPageAsync(
        ReplicatedBucket source, FailureCursor cursor, CancellationToken token)
    {
        var (prefix, after) = (Encoding.UTF8.GetBytes(Query.Key ?? ""), Encoding.UTF8.GetBytes(cursor.Key));
        var query = new VersionListQuery(prefix, default, after, after is [] ? null : new(cursor.Number), ListedMax);
        var page = await Services.Metadata.ListVersionsAsync(source.Bucket, query, token);
        if (page.Error is not (MetadataError.None or MetadataError.NoSuchBucket))
        {
            throw new IOException($"the bucket {source.Bucket.Name} cannot be listed now: {page.Error}");
        }

        foreach (var (key, version) in page.Items.Select(item => (new ObjectKey(item.Key), item.Version!)))
        {
            if (!Query.Matches(source.Bucket.Name, $"{key}"))
            {
                return null;
            }

            // Only a retry that names the key takes a skip back.
            foreach (var (_, copy) in ListOwed(source, key, version).Where(one => one.Copy.Failure is not null
                && (!one.Copy.IsSkipped || Query is { Action: FailureAction.Retry, Key: not null })))
            {
                bool isRetried = Query.Action == FailureAction.Retry
                    && (!copy.IsOvertaken || await HasNewerCopyAsync(source, key, version, copy, token));
                ItemState state = isRetried ? ItemState.Retrying : ItemState.SetAside;
                await VisitAsync(source, key, version, copy, state, token);
            }

            cursor = cursor with { Key = $"{key}", Number = version.Number };
            if (IsPageFull)
            {
                return cursor;
            }
        }

        return page.IsTruncated ? cursor : null;
    }

    /// <summary>An overtaken version can go only if a newer one is here to be sent after it.</summary>
    private async Task<bool> HasNewerCopyAsync(
        ReplicatedBucket source, ObjectKey key, ObjectVersion version, RemoteCopy copy, CancellationToken token) =>
        (await Services.Feed.Replication.ListVersionsAsync(source.Bucket, key, null, ListedMax, token)).Versions.Any(
            one => VersionOrder.IsNewer(one.Number, version.Number)
                && ReplicationState.Of(one).Find(copy.Destination) is { Failure: null });

    private async Task VisitAsync(
        ReplicatedBucket source,
        ObjectKey key,
        ObjectVersion version,
        RemoteCopy copy,
        ItemState state,
        CancellationToken token)
    {
        bool skips = Query.Action == FailureAction.Skip;
        RemoteCopy next = Query.Action == FailureAction.Retry && state == ItemState.Retrying ? copy.AsDemanded() : copy;
        if (next.AsSkipped(skips) != copy)
        {
            await Services.Feed.Replication.SetAsync(source.Bucket, key, version, next.AsSkipped(skips), token);
        }

        string cause = copy.AsSkipped(false).Failure!;
        Add(new(source.Bucket.Name, $"{key}", VersionIds.Format(version), skips ? ItemState.Skipped : state, cause));
    }
}
