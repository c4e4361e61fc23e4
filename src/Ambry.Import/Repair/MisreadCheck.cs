using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Import.Repair;

/// <summary>
/// Decides whether a version has content that release 0.4.0 misread, for the repair and for each read until the repair
/// has left nothing. A receipt can clear a version; only its bytes can prove it wrong. Thread safe.
/// </summary>
internal sealed class MisreadCheck(ImportServices services)
{
    private readonly BoundedSet<BlobId> _right = new();
    private readonly BoundedSet<BlobId> _wrong = new();
    private readonly BoundedSet<Guid> _refused = new();
    private long _refusals;
    private long _passedHints;
    private volatile MisreadScope? _scope;
    private volatile bool _isClear;

    /// <summary>False until a refresh has found nothing left.</summary>
    public bool IsClear => _isClear;

    /// <summary>Whether reads and copies must call <see cref="RequireRightAsync"/>.</summary>
    public bool IsGuarding => !_isClear && !services.ServesMisread;

    /// <summary>Rises when undo restores a row here, and when a read first meets a wrong version.</summary>
    public long Hints => services.Metadata.Trash.RestoredRows + Interlocked.Read(ref _refusals);

    /// <summary>Whether a wrong version may have appeared since the last whole pass of this process began.</summary>
    public bool HasNewHints => Hints != Interlocked.Read(ref _passedHints);

    /// <param name="hints">As of the start of the pass.</param>
    public void OnPassed(long hints) => Interlocked.Exchange(ref _passedHints, hints);

    /// <summary>Reads the scope and the state again. Returns null if nothing is left to repair.</summary>
    public async Task<(MisreadScope Scope, MisreadState State)?> RefreshAsync(CancellationToken token)
    {
        MisreadScope? scope = await MisreadScope.FindAsync(services, token);
        MisreadState? state = scope is null ? null : await MisreadState.SettingOf(services, scope).ReadAsync(token);
        bool isClear = state?.IsClear() != false;
        (_scope, _isClear) = (scope, isClear);
        services.Metrics.PublishMisread(state?.Wrong ?? 0);
        return isClear ? null : (scope!, state!);
    }

    /// <summary>Whether a version has an import's blob, or shares the blob of another version.</summary>
    public static bool MayBeImported(ObjectVersion version) =>
        !version.IsDeleteMarker && (version.IsImported || version.Blob.OwningKey is not null);

    /// <exception cref="IOException">The content is wrong, or cannot be checked now.</exception>
    public async Task RequireRightAsync(StoredObject found, CancellationToken token)
    {
        if (!MayBeImported(found.Version) || (_scope ?? (await RefreshAsync(token))?.Scope) is not { } scope)
        {
            return;
        }

        BucketRecord bucket = (await services.Store.FindBucketAsync(found.Path.Bucket, token)).Require();
        var stored = new StoredContent(services, bucket, new ObjectKey(found.Path.Key), found.Version);
        if (await IsSuspectAsync(scope, stored, isRemoved: false, token) && await IsWrongAsync(scope, stored, token))
        {
            if (!_refused.Contains(found.Version.ReferenceId))
            {
                _refused.Add(found.Version.ReferenceId);
                Interlocked.Increment(ref _refusals);
            }

            throw SourceException.Shown(
                SourceFault.Damaged,
                "release 0.4.0 stored other bytes than its ETag describes; 'ambryctl status' shows their repair");
        }
    }

    /// <summary>Waits for the first pass, and returns whether a later one needs the originals of other keys.</summary>
    public async Task<bool> NeedsOriginalsAsync(CancellationToken token)
    {
        while (!_isClear && await RefreshAsync(token) is (_, var state))
        {
            if (state.HasEnded)
            {
                return state.HasWrongCopies;
            }

            await Task.Delay(TimeSpan.FromSeconds(1), services.Time, token);
        }

        return false;
    }

    /// <summary>Whether the bytes must be read. A listed version suffices.</summary>
    /// <param name="isRemoved">Whether it is a row of undo.</param>
    public async Task<bool> IsSuspectAsync(
        MisreadScope scope, StoredContent stored, bool isRemoved, CancellationToken token)
    {
        (ObjectVersion version, (BucketRecord bucket, ObjectKey key)) = (stored.Version, stored.First);
        if (scope.Spared.Contains(bucket.Id) || _right.Contains(version.Blob.Id))
        {
            return false;
        }

        var (isImported, id) = version.IsImported
            ? (true, version.SourceId)
            : await services.Objects.FindSourceAsync(version.Blob.Id, token);
        if (!isImported)
        {
            _right.Add(version.Blob.Id);
            return false;
        }

        return Receipt.Decode(await services.Metadata.Imports.Receipts.FindAsync(bucket, key, id, token)) switch
        {
            // A MinIO's replicas count as imported, and have no receipts.
            null => !version.IsImported || version.Fields.Find(VersionFields.Replication) is null,
            var receipt when !scope.HasIssued(receipt) => false,
            { Check: ContentCheck.WrongETag } receipt => !receipt.IsFromServer,
            { Check: ContentCheck.Unknown } => true,

            // A repair renews the receipt, but copies and undo keep the former blob.
            { Check: ContentCheck.Verified } receipt =>
                isRemoved || !version.IsImported || receipt.Version != Receipt.OfVersion(stored.Listed),
            _ => false,
        };
    }

    /// <summary>Compares the bytes with the ETag. A copy's checksum may have been computed from wrong bytes.</summary>
    public async Task<bool> IsWrongAsync(MisreadScope scope, StoredContent stored, CancellationToken token)
    {
        BlobId blob = stored.Version.Blob.Id;
        if (_wrong.Contains(blob))
        {
            return true;
        }

        await using Stream bytes = await stored.OpenAsync(token);
        await using var content = new CheckedContent(
            stored.Listed, stored.ToSource(bytes), (_, _) => true, throttle: null, services.Metrics);
        await content.CopyToAsync(Stream.Null, token);

        // Bytes that do not fit guessed parts may still be right, so other bytes must prove them wrong.
        bool isWrong = content.Check == ContentCheck.UnknownParts
            ? await new RightContent(services, scope, stored).DiffersAsync(token)
            : content.Check == ContentCheck.WrongETag;
        (isWrong ? _wrong : _right).Add(blob);
        return isWrong;
    }
}
