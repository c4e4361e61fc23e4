using Ambry.Metadata;
using Ambry.Metadata.Search;
using Ambry.Protocol;

namespace Ambry.Testing.Metadata;

/// <summary>
/// A mapping in front of another one: lets a test do something before a call arrives, and take an answer away after the
/// call had its effect. Calls are named by the method. Thread safe if what it is given is.
/// </summary>
public sealed class ScriptedMetadataStore(IMetadataStore inner) : IMetadataStore
{
    /// <summary>Awaited before the call is passed on.</summary>
    public Func<string, Task>? Before { get; set; }

    /// <summary>The walks over the references of all keys that have begun.</summary>
    public int KeyWalks { get; private set; }

    /// <summary>Answered instead of what a change came to; None lets its answer through.</summary>
    public Func<string, MetadataError>? After { get; set; }

    /// <summary>Answered instead of who holds a blob; None lets the answer through.</summary>
    public Func<MetadataError>? UseFault { get; set; }

    /// <summary>Whether the mapping cannot say which it is.</summary>
    public Func<bool>? IdentityFault { get; set; }

    public int IdentitiesAsked { get; private set; }

    public int ShardCount => inner.ShardCount;

    public ISystemSettings Settings => inner.Settings;

    public ValueTask<BucketResult> CreateBucketAsync(BucketSeed seed, CancellationToken token) =>
        inner.CreateBucketAsync(seed, token);

    public ValueTask<BucketRecord?> FindBucketAsync(string name, CancellationToken token) =>
        inner.FindBucketAsync(name, token);

    public ValueTask<ReadOnlyMemory<byte>?> FindBucketSettingAsync(
        BucketRecord bucket, string name, CancellationToken token) =>
        inner.FindBucketSettingAsync(bucket, name, token);

    public ValueTask<IReadOnlyList<BucketRecord>> ListBucketsAsync(CancellationToken token) =>
        inner.ListBucketsAsync(token);

    public ValueTask<MetadataError> DeleteBucketAsync(BucketRecord bucket, CancellationToken token) =>
        ChangeAsync(nameof(DeleteBucketAsync), () => inner.DeleteBucketAsync(bucket, token));

    public ValueTask<ObjectResult> FindObjectAsync(BucketRecord bucket, ObjectKey key, CancellationToken token) =>
        inner.FindObjectAsync(bucket, key, token);

    public ValueTask<MetadataError> CheckQuotaAsync(
        BucketRecord bucket, ObjectKey key, long sizeBytes, PartName? part, CancellationToken token) =>
        inner.CheckQuotaAsync(bucket, key, sizeBytes, part, token);

    public ValueTask<ObjectResult> CommitObjectAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, WriteCondition condition, CancellationToken token) =>
        ChangeAsync(
            nameof(CommitObjectAsync), () => inner.CommitObjectAsync(bucket, key, version, condition, token));

    public ValueTask<BucketResult> SetBucketSettingAsync(
        BucketRecord bucket, string name, ReadOnlyMemory<byte>? value, CancellationToken token) =>
        inner.SetBucketSettingAsync(bucket, name, value, token);

    public ValueTask<ObjectResult> FindImportedAsync(
        BucketRecord bucket, ObjectKey key, string sourceId, CancellationToken token) =>
        inner.FindImportedAsync(bucket, key, sourceId, token);

    public ValueTask<ObjectResult> FindVersionAsync(
        BucketRecord bucket, ObjectKey key, VersionRef version, CancellationToken token) =>
        inner.FindVersionAsync(bucket, key, version, token);

    public ValueTask<ObjectResult> DeleteObjectAsync(
        BucketRecord bucket, ObjectKey key, WriteCondition condition, MarkerSeed? marker, CancellationToken token) =>
        ChangeAsync(nameof(DeleteObjectAsync), () => inner.DeleteObjectAsync(bucket, key, condition, marker, token));

    public ValueTask<ObjectResult> DeleteVersionAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef version,
        WriteCondition condition,
        LockCheck? check,
        CancellationToken token) =>
        ChangeAsync(
            nameof(DeleteVersionAsync), () => inner.DeleteVersionAsync(bucket, key, version, condition, check, token));

    public ValueTask<ObjectResult> SetLockAsync(
        BucketRecord bucket,
        ObjectKey key,
        ObjectVersion version,
        ObjectLock change,
        LockCheck check,
        CancellationToken token) =>
        ChangeAsync(nameof(SetLockAsync), () => inner.SetLockAsync(bucket, key, version, change, check, token));

    public ValueTask<ObjectResult> ExchangeObjectAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid present,
        ObjectVersion? version,
        bool absorbs,
        bool keepsTags,
        CancellationToken token) =>
        ChangeAsync(
            nameof(ExchangeObjectAsync),
            () => inner.ExchangeObjectAsync(bucket, key, present, version, absorbs, keepsTags, token));

    public ValueTask<ObjectResult> SetTagsAsync(
        BucketRecord bucket,
        ObjectKey key,
        VersionRef? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken token) =>
        ChangeAsync(nameof(SetTagsAsync), () => inner.SetTagsAsync(bucket, key, version, tags, token));

    public ValueTask<ObjectResult> SetFieldAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, VersionField field, CancellationToken token) =>
        ChangeAsync(nameof(SetFieldAsync), () => inner.SetFieldAsync(bucket, key, version, field, token));

    public ValueTask<MetadataError> RequireUpgradeAsync(CancellationToken token) => inner.RequireUpgradeAsync(token);

    public ValueTask<VersionListPage> ListVersionsAsync(
        BucketRecord bucket, VersionListQuery query, CancellationToken token) =>
        inner.ListVersionsAsync(bucket, query, token);

    public ValueTask<ListPage> ListObjectsAsync(BucketRecord bucket, ListQuery query, CancellationToken token) =>
        inner.ListObjectsAsync(bucket, query, token);

    public ValueTask<SearchResult> SearchAsync(BucketRecord bucket, SearchStep step, CancellationToken token) =>
        inner.SearchAsync(bucket, step, token);

    public ValueTask<MetadataError> CreateUploadAsync(
        BucketRecord bucket, UploadRecord upload, CancellationToken token) =>
        ChangeAsync(nameof(CreateUploadAsync), () => inner.CreateUploadAsync(bucket, upload, token));

    public ValueTask<UploadRecord?> FindUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token) =>
        inner.FindUploadAsync(bucket, key, uploadId, token);

    public ValueTask<MetadataError> PutPartAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, PartRecord part, CancellationToken token) =>
        ChangeAsync(nameof(PutPartAsync), () => inner.PutPartAsync(bucket, key, uploadId, part, token));

    public ValueTask<PartListPage> ListPartsAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, int afterPart, int maxParts, CancellationToken token) =>
        inner.ListPartsAsync(bucket, key, uploadId, afterPart, maxParts, token);

    public ValueTask<UploadListPage> ListUploadsAsync(
        BucketRecord bucket, UploadListQuery query, CancellationToken token) =>
        inner.ListUploadsAsync(bucket, query, token);

    public ValueTask<MetadataError> AbortUploadAsync(
        BucketRecord bucket, ObjectKey key, Guid uploadId, CancellationToken token) =>
        ChangeAsync(nameof(AbortUploadAsync), () => inner.AbortUploadAsync(bucket, key, uploadId, token));

    public ValueTask<ObjectResult> CompleteUploadAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid uploadId,
        IReadOnlyList<PartRecord> usedParts,
        ObjectVersion version,
        WriteCondition condition,
        CancellationToken token) =>
        ChangeAsync(
            nameof(CompleteUploadAsync),
            () => inner.CompleteUploadAsync(bucket, key, uploadId, usedParts, version, condition, token));

    public ValueTask<MetadataError> AddReferenceAsync(
        BucketRecord sourceBucket,
        ObjectKey sourceKey,
        ObjectVersion source,
        Guid newReference,
        CancellationToken token) =>
        ChangeAsync(
            nameof(AddReferenceAsync),
            () => inner.AddReferenceAsync(sourceBucket, sourceKey, source, newReference, token));

    public ValueTask<MetadataError> ReleaseReferenceAsync(ReferenceRelease release, CancellationToken token) =>
        ChangeAsync(nameof(ReleaseReferenceAsync), () => inner.ReleaseReferenceAsync(release, token));

    public ValueTask<IReadOnlyList<GarbageItem>> ReadGarbageQueueAsync(
        int shard, ulong afterSequence, int maxItems, CancellationToken token) =>
        inner.ReadGarbageQueueAsync(shard, afterSequence, maxItems, token);

    public ValueTask<MetadataError> AcknowledgeGarbageAsync(
        int shard, IReadOnlyList<ulong> sequences, CancellationToken token) =>
        ChangeAsync(
            nameof(AcknowledgeGarbageAsync), () => inner.AcknowledgeGarbageAsync(shard, sequences, token));

    public ValueTask<BlobUseResult> FindUseAsync(
        BucketId bucket, ObjectKey key, BlobId blob, CancellationToken token) =>
        UseFault?.Invoke() is { } fault and not MetadataError.None
            ? ValueTask.FromResult(new BlobUseResult(fault, BlobUse.Free))
            : inner.FindUseAsync(bucket, key, blob, token);

    public ValueTask<ReferencesResult> ListReferencesAsync(BucketId bucket, ObjectKey key, CancellationToken token) =>
        UseFault?.Invoke() is { } fault and not MetadataError.None
            ? ValueTask.FromResult(new ReferencesResult(fault, []))
            : inner.ListReferencesAsync(bucket, key, token);

    public ValueTask<ReferencePage> ListSharedAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token) => inner.ListSharedAsync(shard, from, token);

    public ValueTask<ReferencePage> ListVersionReferencesAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        KeyWalks += shard == 0 && from.IsEmpty ? 1 : 0;
        return UseFault?.Invoke() is { } fault and not MetadataError.None
            ? ValueTask.FromResult(new ReferencePage(fault, [], default))
            : inner.ListVersionReferencesAsync(shard, from, token);
    }

    public ValueTask<MetadataError> ReleaseSharedAsync(
        int shard, ReferenceKey reference, CancellationToken token) =>
        ChangeAsync(nameof(ReleaseSharedAsync), () => inner.ReleaseSharedAsync(shard, reference, token));

    public ValueTask<MetadataError> MarkRebuiltAsync(CancellationToken token) => inner.MarkRebuiltAsync(token);

    public ValueTask<bool> IsRebuiltAsync(CancellationToken token) => inner.IsRebuiltAsync(token);

    public ValueTask<MetadataIdentity> GetIdentityAsync(CancellationToken token)
    {
        IdentitiesAsked++;
        return IdentityFault?.Invoke() == true
            ? throw new IOException("The system shard has no leader.")
            : inner.GetIdentityAsync(token);
    }

    private async ValueTask<MetadataError> ChangeAsync(string name, Func<ValueTask<MetadataError>> change)
    {
        await (Before?.Invoke(name) ?? Task.CompletedTask);
        var error = await change();
        var lost = After?.Invoke(name) ?? MetadataError.None;
        return lost == MetadataError.None ? error : lost;
    }

    private async ValueTask<ObjectResult> ChangeAsync(string name, Func<ValueTask<ObjectResult>> change)
    {
        await (Before?.Invoke(name) ?? Task.CompletedTask);
        var result = await change();
        var lost = After?.Invoke(name) ?? MetadataError.None;
        return lost == MetadataError.None ? result : new ObjectResult(lost, null);
    }
}
