using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Gateway.Events;

/// <summary>Adds an object's metadata to the events of a listener that may read the object. Thread safe.</summary>
internal sealed class ListenedMetadata(IObjectStore store, BucketAccessCache buckets)
{
    /// <param name="events">Of this bucket. Their versions are looked up concurrently.</param>
    public async Task<BucketEvent[]> AddAsync(S3Call call, ChangeFeed feed, BucketRecord bucket, BucketEvent[] events)
    {
        var access = await buckets.FindAsync(bucket, call.Aborted);
        var kept = await Task.WhenAll(events.Select(one => FindKeptAsync(feed, one.Record, call.Aborted)));
        var targets = await Task.WhenAll(
            events.Select((one, at) => InspectAsync(call, bucket, access, one.Record, isKept: kept[at] is not null)));
        return
        [
            .. events.Select((one, at) => targets[at] is { } known && MayRead(call, known)
                ? one with { Metadata = kept[at] ?? EventMetadata.Of(known.Version!) }
                : one),
        ];
    }

    /// <inheritdoc cref="FindAsync"/>
    private static async Task<IReadOnlyDictionary<string, string>?> FindKeptAsync(
        ChangeFeed feed, FeedRecord record, CancellationToken token)
    {
        try
        {
            return await feed.FindMetadataAsync(record, token);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static bool MayRead(S3Call call, AccessTarget target)
    {
        // A stream outlasts the matching budget of one request.
        call.Keys = null;
        return call.Permissions.Decide(call, ConditionReads.ActionFor(target.VersionId), target).Grant is not null;
    }

    /// <summary>Returns null if the metadata or the right to it cannot be known.</summary>
    private async Task<AccessTarget?> InspectAsync(
        S3Call call, BucketRecord bucket, BucketAccess access, FeedRecord record, bool isKept)
    {
        if (record is not { Kind: RecordKind.Added or RecordKind.Updated, IsDeleteMarker: false })
        {
            return null;
        }

        var target = new AccessTarget(bucket, access, new(bucket.Name, record.Key.Bytes));
        var version = await FindAsync(target, call.Aborted);
        if (version?.ReferenceId != record.ReferenceId && record.IsVersioned)
        {
            target = target with { VersionId = ChangeRecords.VersionIdOf(record) };
            version = await FindAsync(target, call.Aborted);
        }

        return version?.ReferenceId == record.ReferenceId ? target with { Version = version }
            : isKept && !access.DependsOnObject(call.Caller) ? target
            : null;
    }

    /// <summary>A failed look-up must not end the stream, whose client has no cursor.</summary>
    private async Task<ObjectVersion?> FindAsync(AccessTarget target, CancellationToken token) =>
        (await store.FindForReadAsync(target.PathOfOwner(), target.VersionId, token)).Value?.Version;
}
