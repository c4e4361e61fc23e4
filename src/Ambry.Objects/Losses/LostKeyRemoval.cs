using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Importing;
using Ambry.Objects.Consistency;

namespace Ambry.Objects.Losses;

/// <summary>
/// Drops the keys whose content is lost, so that a sync uploads them again; see ADR 0148. It checks each key first,
/// and removes only that version. A site must not use it, because its peers would delete their copies. Used once.
/// </summary>
/// <param name="report">Receives each key with its result, one at a time.</param>
public sealed class LostKeyRemoval(KeyCheckServices services, Action<LostKey, DropResult> report)
{
    private readonly KeyInspector _inspector = new(services);
    private readonly LockClock _locks = new(services.Time, services.Logger);

    /// <summary>One bucket; null for all.</summary>
    public string? Bucket { get; init; }

    /// <summary>Whether an older version may become current.</summary>
    public bool UncoversOlder { get; init; }

    /// <summary>Receives the number of keys on each page of a walk, which losses beyond the list need.</summary>
    public Action<int>? OnChecked { get; init; }

    /// <summary>Returns how many keys of a walk could not be checked.</summary>
    /// <exception cref="IOException">A shard is unavailable. The call may be repeated.</exception>
    public async Task<long> RunAsync(CancellationToken token)
    {
        LossReport known = await services.Ledger.ReadAsync(token);
        if (known.State.CountUnlisted() == 0 && known.State.FindCause() is null)
        {
            await DropAsync(known.Listed.Where(key => key.Bucket == (Bucket ?? key.Bucket)), token);
            return 0;
        }

        long unknown = 0;
        var walk = new KeyWalk(services, async page =>
        {
            unknown += page.Unknown;
            OnChecked?.Invoke(page.Checked);
            await DropAsync(page.Lost, token);
        })
        {
            Bucket = Bucket,
        };
        await walk.RunAsync(new KeyPosition(From: 0, To: null, Bucket: null, Key: null, Number: null), token);

        // The next pass counts what is left beyond the list.
        await services.Ledger.RequestAsync("after lost keys were dropped", isUrgent: true, token);
        return unknown;
    }

    private async Task DropAsync(IEnumerable<LostKey> keys, CancellationToken token)
    {
        ChangeOrigin.Current = new ChangeOrigin(ChangeCause.Loss) { Caller = "a drop of lost keys" };
        List<LostKey> left = [];

        // The versions of one key go oldest first, so that none of them becomes current in between.
        var rounds = keys.GroupBy(key => (key.Bucket, new ObjectKey(key.Key)))
            .SelectMany(same => same.Reverse().Index()).GroupBy(one => one.Index, one => one.Item);
        foreach (LostKey[] some in rounds.SelectMany(round => round.Chunk(4 * KeyInspector.KeysAtOnce)))
        {
            List<Inspected> inspected = await _inspector.InspectAsync(some, token);
            DropResult[] results = await Task.WhenAll(inspected.Select(one => DropAsync(one, token)));
            foreach ((Inspected one, DropResult result) in inspected.Zip(results))
            {
                report(one.Key, result);
                left.AddRange(result is DropResult.Dropped or DropResult.Uncovered ? [one.Key] : []);
            }
        }

        await (left.Count > 0 ? services.Ledger.RemoveAsync(left, token) : Task.CompletedTask);
    }

    private async Task<DropResult> DropAsync(Inspected inspected, CancellationToken token)
    {
        (LostKey key, ContentState state) = inspected;
        if (state != ContentState.Lost || await services.Metadata.FindBucketAsync(key.Bucket, token) is not { } bucket)
        {
            return state == ContentState.Unknown ? DropResult.Unavailable : DropResult.Changed;
        }

        if (key.Part is not null)
        {
            return ResultOf(await services.Metadata.AbortUploadAsync(bucket, new(key.Key), key.Reference, token));
        }

        if (await _inspector.FindVersionAsync(bucket, key, token) is not { } version)
        {
            return DropResult.Changed;
        }

        if (ObjectLock.Of(version).Protects(_locks.Check(bypassesGovernance: false)))
        {
            return DropResult.Locked;
        }

        // Older metadata has keys whose blobs were deleted since. They can be read until a compaction.
        var check = BlobCheck.Unpaced(services.Router);
        MetadataFaultKind? fault = await check.DownloadAsync(key.BlobId, token)
            ?? (key.BlobId == key.RootId ? null : await check.DownloadAsync(key.RootId, token));
        if (fault is null or MetadataFaultKind.Unavailable)
        {
            return fault is null ? DropResult.StillReads : DropResult.Unavailable;
        }

        bool uncovers = await CoversOlderAsync(bucket, key, token);
        return uncovers && !UncoversOlder ? DropResult.CoversOlder
            : !await TryReturnToImportAsync(bucket, new(key.Key), version, token) ? DropResult.FallsBack
            : ResultOf(await RemoveAsync(bucket, new(key.Key), version, token), uncovers);
    }

    /// <summary>
    /// An import takes a receipt without its version for a client's deletion, and then frees the source's copy. So
    /// the receipt goes first. During a fall-back, the mark of a changed key would bring the receipt back, and a key
    /// without a mark would show the object that its write has replaced.
    /// </summary>
    private async Task<bool> TryReturnToImportAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        ImportOperations imports = services.Imports!;
        if (bucket.Settings.TryGetValue(BucketSettingNames.Fallback, out var fallback)
            && await imports.FindMarkAsync(bucket, key, new Guid(fallback.Span, bigEndian: true), token)
                == (version.IsImported ? KeyMark.Changed : KeyMark.None))
        {
            return false;
        }

        if (version.IsImported)
        {
            await WithdrawReceiptAsync(bucket, key, version.SourceId, token);
        }

        // A client may have moved an imported object here. With versioning, its original stays and is lost itself.
        if (version.Blob.OwningKey is { } first
            && await services.Metadata.FindBucketAsync(first.Bucket.Name, token) is { } origin
            && origin.Id == first.Bucket.Id)
        {
            await WithdrawReceiptAsync(origin, first.Key, sourceId: null, token);
        }

        return true;
    }

    private async Task WithdrawReceiptAsync(
        BucketRecord bucket, ObjectKey key, string? sourceId, CancellationToken token)
    {
        var receipts = services.Imports!.Receipts;
        if (await receipts.FindAsync(bucket, key, sourceId, token) != Guid.Empty)
        {
            KeyInspector.Require(await receipts.PutAsync(bucket, key, sourceId, Guid.Empty, token));
        }
    }

    private static DropResult ResultOf(MetadataError error, bool uncovers = false)
    {
        KeyInspector.Require(error is MetadataError.Locked or MetadataError.PreconditionFailed ? default : error);
        return error switch
        {
            MetadataError.None => uncovers ? DropResult.Uncovered : DropResult.Dropped,
            MetadataError.Locked => DropResult.Locked,
            _ => DropResult.Changed,
        };
    }

    /// <summary>Whether the version is current, and the next one is an object.</summary>
    private async Task<bool> CoversOlderAsync(BucketRecord bucket, LostKey key, CancellationToken token)
    {
        if (bucket.Versioning == VersioningMode.Off)
        {
            return false;
        }

        var page = await services.Metadata.ListVersionsAsync(bucket, new(key.Key, default, default, null, 2), token);
        KeyInspector.Require(page.Error);
        return page.Items is [var top, { IsLatest: false, Version.IsDeleteMarker: false }]
            && top.Version?.ReferenceId == key.Reference;
    }

    /// <summary>
    /// An upload may replace a null version at any moment. The exchange compares its reference id, but refuses a key
    /// with a history; the condition then stands in for that.
    /// </summary>
    private async Task<MetadataError> RemoveAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        if (bucket.Versioning == VersioningMode.Off)
        {
            return (await services.Metadata.ExchangeObjectAsync(
                bucket, key, version.ReferenceId, version: null, absorbs: false, keepsTags: false, token)).Error;
        }

        var same = new WriteCondition(version.ETag, null, version.LastModified, version.SizeBytes);
        LockCheck? check = BucketLock.Of(bucket) is null ? null : _locks.Check(bypassesGovernance: false);
        return (await services.Metadata.DeleteVersionAsync(bucket, key, VersionRef.Of(version), same, check, token))
            .Error;
    }
}

public enum DropResult
{
    /// <summary>The version is removed, or the part's upload is aborted.</summary>
    Dropped,

    /// <summary>The version is removed, and an older one is current now.</summary>
    Uncovered,

    /// <summary>It was overwritten or deleted, or is readable again.</summary>
    Changed,

    /// <summary>Kept, because a retention or a legal hold protects it.</summary>
    Locked,

    /// <summary>Kept, because an older version would become current.</summary>
    CoversOlder,

    /// <summary>Kept until the fall-back of an import ends, because a client has changed the key during it.</summary>
    FallsBack,

    /// <summary>Kept, because its content is deleted, but can be downloaded until a compaction.</summary>
    StillReads,

    /// <summary>Kept, because a replica that may have its content gave no answer.</summary>
    Unavailable,
}
