using System.Security.Cryptography;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// Makes this site's changes of buckets and shared settings. Any site but the primary forwards a change, and waits for
/// its own copy. Without the primary the result is NoLeader or Unavailable. Thread safe.
/// </summary>
internal sealed class GroupControl(SiteServices services, Membership membership) : IControlChanges
{
    private static readonly TimeSpan CopyLimit = TimeSpan.FromSeconds(10);

    public Decisions Decisions { get; } = new(services, membership);

    public async ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token)
    {
        var view = await membership.RequireAsync(token);
        if (view.IsDeciding)
        {
            return await Decisions.CreateAsync(view, seed, token);
        }

        // Programs create their bucket at every start, and must also start during a cut.
        var error = await services.Metadata.FindBucketAsync(seed.Name, token) is not null
            ? MetadataError.BucketExists
            : await ForwardAsync(view, new(ChangeKind.CreateBucket, seed.Name, Created: BucketState.Of(seed)), token);
        return await ToResultAsync(error, seed.Name, token);
    }

    public async ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token)
    {
        var view = await membership.RequireAsync(token);
        var change = new ControlChange(ChangeKind.BucketSetting, name, value?.ToArray(), Bucket: BucketKey.Of(bucket));
        return view.IsDeciding
            ? await Decisions.SetAsync(view, bucket, name, value, token)
            : await ToResultAsync(await ForwardAsync(view, change, token), bucket.Name, token);
    }

    public async ValueTask<MetadataError> DeleteBucketAsync(BucketRecord bucket, CancellationToken token)
    {
        var (view, steps) = (await membership.RequireAsync(token), new BucketSteps(services));
        if (!await steps.IsEmptyAsync(bucket, token))
        {
            return MetadataError.BucketNotEmpty;
        }

        var error = view.IsDeciding
            ? await Decisions.Deletions.DeleteAsync(view, bucket, token)
            : await ForwardAsync(view, new(ChangeKind.DeleteBucket, "", Bucket: BucketKey.Of(bucket)), token);

        // The primary does not have this bucket, so only this site can delete it.
        return error != MetadataError.NoSuchBucket ? error
            : await steps.TryDeleteAsync(bucket, token) ? MetadataError.None
            : MetadataError.BucketNotEmpty;
    }

    public async ValueTask<SettingResult> ChangeSettingAsync(
        string name, ReadOnlyMemory<byte>? value, ulong? expectedVersion, CancellationToken token)
    {
        var view = await membership.RequireAsync(token);
        if (view.IsDeciding)
        {
            return await Decisions.ChangeAsync(name, value, expectedVersion, token);
        }

        var (version, present) = await ExportAsync(name, token);
        byte[]? wanted = value is { } bytes ? await services.Secrets.ExportAsync(name, bytes, token) : null;
        if (expectedVersion is not null && (expectedVersion != version || AreEqual(present, wanted)))
        {
            // The condition fails, or the change only seals a secret with another key of this site's ring.
            return expectedVersion != version
                ? new SettingResult(MetadataError.PreconditionFailed, version)
                : await services.Local.ChangeSettingAsync(name, value, expectedVersion, token);
        }

        byte[]? expected = expectedVersion is null ? null : present is null ? [] : SHA256.HashData(present);
        var error = await ForwardAsync(view, new(ChangeKind.Setting, name, wanted, expected), token);
        (version, present) = await ExportAsync(name, token);

        // After a further change, the caller must not take the present version for that of its own value.
        return new(
            error, error != MetadataError.None || AreEqual(present, wanted) ? version : Math.Max(version, 2) - 1);
    }

    /// <summary>Waits until this process sees all that the primary had at a mark.</summary>
    public async ValueTask<bool> WaitForCopyAsync(ControlMark mark, TimeSpan limit, CancellationToken token)
    {
        bool isCopied = await services.WaitAsync(
            async () => (await services.FindAsync(ControlCopier.MarkSetting, SiteJson.Default.ControlMark, token))
                ?.Covers(mark) == true,
            limit,
            token);
        await services.Feed.CatchUpAsync(token);
        return isCopied;
    }

    private static bool AreEqual(byte[]? one, byte[]? other) =>
        one is null ? other is null : other is not null && one.AsSpan().SequenceEqual(other);

    private async ValueTask<(ulong Version, byte[]? Value)> ExportAsync(string name, CancellationToken token) =>
        await services.Metadata.Settings.FindAsync(name, token) is { } stored
            ? (stored.Version, await services.Secrets.ExportAsync(name, stored.Value, token))
            : default;

    private async ValueTask<MetadataError> ForwardAsync(GroupView view, ControlChange change, CancellationToken token)
    {
        if (view.Primary is not { } primary || !primary.IsWorthTrying())
        {
            return MetadataError.NoLeader;
        }

        try
        {
            // Only these wait for all sites; a client should not wait that long for a cut link.
            bool isLong = change.Kind == ChangeKind.DeleteBucket
                || change.Name is BucketSettings.ObjectLock or BucketSettings.Versioning;
            var limit = isLong ? TimeSpan.FromSeconds(SiteCalls.Change.LimitSeconds) : CopyLimit;
            var (error, after) = await primary.CallAsync(SiteCalls.Change, change, limit, token);
            bool needsCopy =
                error is MetadataError.None or MetadataError.BucketExists or MetadataError.PreconditionFailed;
            return !needsCopy || await WaitForCopyAsync(after, CopyLimit, token) ? error : MetadataError.Unavailable;
        }
        catch (IOException)
        {
            return MetadataError.Unavailable;
        }
    }

    private async ValueTask<BucketResult> ToResultAsync(MetadataError error, string name, CancellationToken token) =>
        error is not (MetadataError.None or MetadataError.BucketExists) ? new(error, null)
        : await services.Metadata.Control.ReadBucketAsync(name, token) is { } bucket ? new(error, bucket)
        : new(MetadataError.Unavailable, null);
}
