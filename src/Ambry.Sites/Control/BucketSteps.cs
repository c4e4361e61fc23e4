using System.Globalization;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>One site's part in deleting a bucket, or in giving it object lock. Stateless.</summary>
internal sealed class BucketSteps(SiteServices services)
{
    private const string ClosedPrefix = "site/closed/";

    /// <summary>Twice as long as the primary may take for the rest of a deletion.</summary>
    private static readonly TimeSpan ClosedFor = TimeSpan.FromMinutes(2);

    /// <summary>The other gateways of a cluster receive a bucket's change by a long poll.</summary>
    private static readonly TimeSpan CacheDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns the deletion that holds a bucket; null for none.</summary>
    public static Guid? HoldOf(BucketRecord? bucket) =>
        bucket is not null && bucket.Settings.TryGetValue(SharedNames.DeletionHold, out var value)
            ? new Guid(value.Span)
            : null;

    public async ValueTask<bool> RunAsync(BucketRequest request, CancellationToken token)
    {
        var bucket = await services.FindBucketAsync(request.Bucket, token);
        switch (request.Step)
        {
            case BucketStep.IsEmpty:
                return bucket is null || await IsEmptyAsync(bucket, token);
            case BucketStep.IsVersioned:
                return bucket?.Versioning == VersioningMode.Enabled;
            case BucketStep.Delete:
                await CloseAsync(request.Bucket, token);
                bucket ??= await ReadAsync(request.Bucket, token);
                return bucket is null || await TryDeleteAsync(bucket, token);
            case BucketStep.Hold when bucket is not null:
                return await HoldAsync(bucket, request.Attempt, token);
            case BucketStep.Hold:
                // The bucket is still on its way here, and may arrive during this call.
                await CloseAsync(request.Bucket, token);
                return await services.FindBucketAsync(request.Bucket, token) is not { } arrived
                    || await HoldAsync(arrived, request.Attempt, token);
            case BucketStep.IsKept:
                return await ReadAsync(request.Bucket, token) is { } present
                    ? HoldOf(present) is null
                    : await FindClosedAsync(request.Bucket, token) is null
                        && !await services.IsDeletedAsync(request.Bucket, token);
            default:
                if (bucket is null)
                {
                    await CloseAsync(request.Bucket, DateTimeOffset.UnixEpoch, token);
                }
                else
                {
                    await ForgetClosedAsync(request.Bucket, token);
                }

                await ReleaseAsync(request.Bucket, request.Attempt, token);
                return true;
        }
    }

    /// <summary>Bypasses the cache, and also returns a bucket during its deletion.</summary>
    public async ValueTask<BucketRecord?> ReadAsync(BucketKey key, CancellationToken token) =>
        await services.Metadata.Control.ReadBucketAsync(key.Name, token) is { } bucket && BucketKey.Of(bucket) == key
            ? bucket
            : null;

    /// <inheritdoc cref="BucketStep.Hold"/>
    public async ValueTask<bool> HoldAsync(BucketRecord bucket, Guid attempt, CancellationToken token)
    {
        await SetHoldAsync(bucket, attempt.ToByteArray(), token);
        if (services.Options.IsShared)
        {
            await services.DelayAsync(CacheDelay, token);
        }

        // A command in every shard follows the writes that were submitted before the hold.
        await services.Feed.MarkAsync(token);
        return await IsEmptyAsync(bucket, token);
    }

    public async ValueTask ReleaseAsync(BucketKey key, Guid? attempt, CancellationToken token)
    {
        if (await ReadAsync(key, token) is { } bucket && HoldOf(bucket) == attempt)
        {
            await SetHoldAsync(bucket, null, token);
        }
    }

    /// <summary>
    /// Ends the holds whose outcome this site has missed. No time ends one: the primary may have deleted the bucket.
    /// </summary>
    public async ValueTask ReviewHoldsAsync(SiteClient primary, CancellationToken token)
    {
        foreach (var bucket in services.Metadata.Control.HeldBuckets)
        {
            // A deleted bucket is still here only if it has objects, which clients must be able to delete.
            var key = BucketKey.Of(bucket);
            if (await services.IsDeletedAsync(key, token) || primary.Contact is { Header: null }
                || (await primary.CallAsync(SiteCalls.Bucket, new(key, BucketStep.IsKept), token)).IsYes)
            {
                await ReleaseAsync(key, HoldOf(bucket), token);
            }
        }
    }

    /// <summary>A pause that ends far in the future comes from a wrong clock.</summary>
    public bool IsOver(Moment closed) =>
        closed.At - services.Time.GetUtcNow() is var rest && (rest <= TimeSpan.Zero || rest > 2 * ClosedFor);

    public async ValueTask<bool> IsEmptyAsync(BucketRecord bucket, CancellationToken token)
    {
        var page = await services.Metadata.ListVersionsAsync(bucket, new(default, default, default, null, 1), token);
        return page.Error is MetadataError.None or MetadataError.NoSuchBucket
            ? page.Items.Count == 0
            : throw new IOException($"the bucket {bucket.Name} cannot be listed now: {page.Error}");
    }

    /// <summary>
    /// Deletes a bucket here unless it has versions. Unfinished uploads do not keep it, as on one site.
    /// </summary>
    public async ValueTask<bool> TryDeleteAsync(BucketRecord bucket, CancellationToken token)
    {
        const int PagesMax = 100;
        for (int page = 0; page < PagesMax; page++)
        {
            var error = await services.Local.DeleteBucketAsync(bucket, token);
            if (error != MetadataError.BucketNotEmpty)
            {
                SiteServices.Require(error == MetadataError.NoSuchBucket ? MetadataError.None : error, "a deletion");
                return true;
            }

            var uploads =
                await services.Metadata.ListUploadsAsync(bucket, new(default, default, default, null, 1000), token);
            if (uploads.Items.Count == 0 || !await IsEmptyAsync(bucket, token))
            {
                break;
            }

            foreach (var upload in uploads.Items.Select(item => item.Upload!))
            {
                await services.Metadata.AbortUploadAsync(bucket, upload.Key, upload.Id, token);
            }
        }

        return false;
    }

    /// <summary>
    /// Until when this site leaves a bucket deleted that the primary still has; null if it never did.
    /// </summary>
    public ValueTask<Moment?> FindClosedAsync(BucketKey bucket, CancellationToken token) =>
        services.FindAsync(NameOf(bucket), SiteJson.Default.Moment, token);

    public async ValueTask ForgetClosedAsync(BucketKey bucket, CancellationToken token) =>
        await services.ChangeAsync(NameOf(bucket), SiteJson.Default.Moment, _ => null, token);

    public ValueTask CloseAsync(BucketKey bucket, CancellationToken token) =>
        CloseAsync(bucket, services.Time.GetUtcNow() + ClosedFor, token);

    /// <summary>
    /// Forgets the deletions that are complete, or have failed here. Returns whether one is left that has timed out:
    /// only the primary's buckets tell whether this site must create that bucket again.
    /// </summary>
    /// <param name="isDeciding">The primary records a deletion that it had made before it was interrupted.</param>
    public async ValueTask<bool> ReviewAsync(bool isDeciding, CancellationToken token)
    {
        bool isLeft = false;
        foreach (var closed in await services.Metadata.Settings.ListAsync(ClosedPrefix, token))
        {
            string[] parts = closed.Name[ClosedPrefix.Length..].Split('/');
            var key = new BucketKey(parts[0], long.Parse(parts[^1], CultureInfo.InvariantCulture));
            var until = SiteJson.Read(closed.Value.Span, SiteJson.Default.Moment);
            bool isOver = IsOver(until);
            bool isHere = await ReadAsync(key, token) is not null;
            if (isDeciding && isOver && !isHere)
            {
                await services.ChangeAsync(key.DeletionSetting, SiteJson.Default.Moment, mark => mark ?? until, token);
            }

            bool isDone = (isOver && isHere) || await services.IsDeletedAsync(key, token);
            if (isDone)
            {
                await ForgetClosedAsync(key, token);
            }

            isLeft |= isOver && !isDone;
        }

        return isLeft;
    }

    private static string NameOf(BucketKey bucket) =>
        FormattableString.Invariant($"{ClosedPrefix}{bucket.Name}/{bucket.Created}");

    private async ValueTask SetHoldAsync(BucketRecord bucket, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        var error = (await services.Local.SetBucketSettingAsync(bucket, SharedNames.DeletionHold, value, token)).Error;
        SiteServices.Require(error == MetadataError.NoSuchBucket ? MetadataError.None : error, "the hold of a bucket");
    }

    private async ValueTask CloseAsync(BucketKey bucket, DateTimeOffset until, CancellationToken token) =>
        await services.ChangeAsync(NameOf(bucket), SiteJson.Default.Moment, _ => new Moment(until), token);
}
