using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Objects;
using Ambry.Objects.Encryption;

namespace Ambry.Import.Fallback;

/// <summary>
/// Single keys in a bucket that falls back. A key has its versions here and, until it is marked, those at the source.
/// Every look-up reads the version here before the mark: a removal marks first, so an unmarked key has lost nothing. A
/// source that does not answer is an IOException, never an absent key. Thread safe.
/// </summary>
internal sealed class FallbackKeys(ImportServices services, Pulls pulls)
{
    /// <summary>A read of a larger version streams from the source instead of waiting for its copy.</summary>
    public const long CopiedBytesMax = 4 << 20;

    /// <summary>Whether a version that <see cref="FindAsync"/> returned is still at the source.</summary>
    public static bool IsRemote(StoredObject found) => found.Version.ReferenceId == Guid.Empty;

    /// <param name="mayStream">Whether the result may be remote.</param>
    public async ValueTask<Outcome<StoredObject>> FindAsync(
        KeyCopier copier, ObjectPath path, string? versionId, bool mayStream, CancellationToken token)
    {
        using IDisposable? reading = copier.Pair.Source.Own?.Readers.Enter($"{new ObjectKey(path.Key)}");
        Outcome<StoredObject> local = await services.Store.FindObjectAsync(path, versionId, token);
        ObjectVersion? here = local.Value?.Version;

        // The source may have replaced an imported null version, or added a newer one, since an earlier run.
        if (here is null ? local.Error is not (ObjectError.NoSuchKey or ObjectError.NoSuchVersion)
            : here.IsWrittenHere() || (versionId is not null && !here.IsNull))
        {
            return local;
        }

        var key = new ObjectKey(path.Key);
        if (await copier.FindMarkAsync(key, token) == KeyMark.None)
        {
            var listed = await ListAsync(copier, key, token);
            SourceVersion? wanted = listed.FirstOrDefault(
                one => versionId is null || one.IsUnknown || KeyState.IdOf(one) == versionId);
            if (wanted is null || (here is { IsImported: true } && Covers(here, wanted, listed)))
            {
                return local;
            }

            if (wanted.IsUnknown && here is null)
            {
                throw SourceException.Unreadable(wanted.Obstacle!);
            }

            // The copier decides on a key with a history here: its version may be deleted, or another source's.
            if (await copier.Receipts.HadArrivedAsync(wanted, token)
                || (here is { IsImported: true } && await copier.Receipts.IsForeignAsync(key, here, token)))
            {
                await pulls.PullAsync(copier, key, listed, only: null, token);
            }
            else if (!await TryPullAsync(copier, listed, wanted, mayStream, token))
            {
                ObjectVersion remote = await copier.Versions.DescribeAsync(wanted, token);
                return new StoredObject(path, remote, VersionIds.Format(remote, copier.Pair.Here.Versioning));
            }
        }

        return await services.Store.FindObjectAsync(path, versionId, token);
    }

    /// <summary>Brings all versions of a key here, and keeps the import from touching it again.</summary>
    public async Task TakeOverAsync(KeyCopier copier, ObjectKey key, CancellationToken token)
    {
        using IDisposable? reading = copier.Pair.Source.Own?.Readers.Enter($"{key}");
        KeyMark mark = await copier.FindMarkAsync(key, token);
        if (mark == KeyMark.None)
        {
            await pulls.PullAsync(copier, key, await ListAsync(copier, key, token), only: null, token);
        }

        if (mark != KeyMark.Changed)
        {
            await copier.MarkAsync(key, KeyMark.Changed, token);
        }
    }

    /// <summary>Only the removal of a stored object is an event. A deletion must not fail for the sake of it.</summary>
    public async Task<bool> TryTakeOverForEventAsync(KeyCopier copier, ObjectKey key, CancellationToken token)
    {
        if (!copier.Pair.Here.HasSetting(BucketSettings.Notification))
        {
            return false;
        }

        try
        {
            await TakeOverAsync(copier, key, token);
            return true;
        }
        catch (Exception fault) when (fault is SourceException or StoreException)
        {
            return false;
        }
    }

    public async ValueTask<Outcome<ObjectReader>> OpenRemoteAsync(
        KeyCopier copier, StoredObject found, long offset, long length, CancellationToken token)
    {
        ObjectVersion remote = found.Version;
        var version = new SourceVersion(
            new ObjectKey(found.Path.Key), remote.SourceId, remote.SizeBytes, remote.ETag, remote.LastModified);
        BucketPair pair = copier.Pair;
        if (length == 0)
        {
            return new SourceReader(Stream.Null, length);
        }

        if (length < remote.SizeBytes || pair.Import.Restore is not null)
        {
            Stream range = await pair.Source.OpenRangeAsync(pair.There, version, offset, length, token);
            return new SourceReader(range, length) { Lease = pair.Source.Own?.Readers.Enter($"{version.Key}") };
        }

        // A failed check withholds the last block, so the client sees a broken response.
        SourceObject opened = await pair.Source.OpenAsync(pair.There, version with { IsAwaited = true }, true, token);
        bool isWaived = pair.Import.Waived.Contains(Waivers.ETags);
        var content = new CheckedContent(
            version, opened, (check, _) => isWaived || check != ContentCheck.WrongETag, null, services.Metrics);
        return new SourceReader(content, length) { Lease = pair.Source.Own?.Readers.Enter($"{version.Key}") };
    }

    /// <summary>Runs a request to the source, and counts it.</summary>
    public async Task<T> CountAsync<T>(Task<T> request)
    {
        try
        {
            T result = await request;
            services.Metrics.FellBack(isDone: true);
            return result;
        }
        catch (SourceException)
        {
            services.Metrics.FellBack(isDone: false);
            throw;
        }
    }

    /// <summary>
    /// Whether it is the wanted version, or a newer one that stays although the source has removed it.
    /// </summary>
    private static bool Covers(ObjectVersion here, SourceVersion wanted, IReadOnlyList<SourceVersion> listed) =>
        here.SourceId == wanted.Id
            ? wanted.Matches(here)
            : here.LastModified > wanted.LastModified && listed.All(one => one.Id != here.SourceId);

    /// <summary>A response that has begun can no longer name the cause of its failure.</summary>
    private static async Task RequireReadableAsync(BucketPair pair, SourceVersion version, CancellationToken token)
    {
        if (await Task.Run(() => CopyRules.FindRefusal(pair.There, version, pair.CanLock), token) is { } cause
            && version.SizeBytes <= VersionCopier.SizeBytesMax)
        {
            throw SourceException.Shown(SourceFault.Refused, cause);
        }
    }

    private Task<IReadOnlyList<SourceVersion>> ListAsync(KeyCopier copier, ObjectKey key, CancellationToken token) =>
        CountAsync(copier.Pair.Source.ListKeyAsync(copier.Pair.There, key, token));

    /// <summary>Returns false if the version is to be read from the source.</summary>
    private async Task<bool> TryPullAsync(
        KeyCopier copier,
        IReadOnlyList<SourceVersion> listed,
        SourceVersion wanted,
        bool mayStream,
        CancellationToken token)
    {
        // A response needs the ETag, which a file gets only when it is read. A backup has no plaintext.
        mayStream &= !wanted.IsMarker && wanted.ETag.Length > 0 && wanted.Saved?.IsEncrypted() != true;
        if (mayStream && copier.Pair.Source.Own?.Room.HasSpare(wanted.SizeBytes + listed[0].SizeBytes) == false)
        {
            await RequireReadableAsync(copier.Pair, wanted, token);
            return false;
        }

        if (mayStream && Math.Max(wanted.SizeBytes, listed[0].SizeBytes) > CopiedBytesMax)
        {
            pulls.Prefetch(copier, listed, wanted);
            return false;
        }

        try
        {
            await pulls.PullAsync(copier, wanted.Key, listed, wanted, token);
            return true;
        }
        catch (IOException fault) when (
            mayStream && fault is not SourceException { Fault: SourceFault.Unavailable or SourceFault.Damaged })
        {
            // A full disk or a quota here must not fail a read.
            return false;
        }
    }
}
