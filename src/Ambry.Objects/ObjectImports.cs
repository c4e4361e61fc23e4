using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Objects.Encryption;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Stores the versions of another store as they are there: no default of the bucket applies. The content is durable
/// before its key, as for a put. PreconditionFailed has the meaning of <see cref="ImportOperations"/>. Thread safe.
/// </summary>
public sealed class ObjectImports
{
    /// <summary>An object may be larger than any request, so its commit deadline grows with its size.</summary>
    public const long BytesPerSecondMin = 128 * 1024;

    private readonly IMetadataStore _metadata;
    private readonly ImportOperations _imports;
    private readonly IIdSource _ids;
    private readonly LockClock _locks;
    private readonly PendingBlobs _pending;
    private readonly ContentWriter _content;

    internal ObjectImports(
        IMetadataStore metadata,
        ImportOperations imports,
        IBlobRouter router,
        IIdSource ids,
        LockClock locks,
        PendingBlobs pending)
    {
        (_metadata, _imports, _ids, _locks, _pending) = (metadata, imports, ids, locks, pending);
        _content = new ContentWriter(metadata, router);
    }

    /// <summary>Exceptions of the content stream propagate, and nothing is stored.</summary>
    public async ValueTask<ObjectError> InsertAsync(
        BucketRecord bucket, ObjectKey key, Guid fallback, ImportedVersion imported, CancellationToken token)
    {
        if (imported.Put is not { } request)
        {
            var marker = imported.Describe(bucket.Owner) with { ReferenceId = _ids.NextId() };
            return ErrorOf(await _imports.InsertAsync(bucket, key, fallback, marker, imported.Replaces, token));
        }

        var begun = await _pending.BeginAsync(bucket, key, bucket.Owner, _ids.NextId(), token);
        long length = request.Content.LengthBytes ?? 0;
        begun = begun with { CommitDeadline = begun.CommitDeadline.AddSeconds(length / BytesPerSecondMin) };
        var tier = ObjectPlacement.Of(bucket, request.Headers);
        var options = PendingBlobs.ToOptions(
            begun, request.Content.LengthBytes, () => begun.Describe(imported.Describe(begun.Owner)), tier);
        var (error, put) = await _content.PutAsync(new QuotaClaim(bucket, key), request.Content, options, token);
        if (error != ObjectError.None)
        {
            return error;
        }

        if (imported.IsReplica && request.Revise is { } revise)
        {
            bucket = await _pending.FindBucketAgainAsync(bucket, put.Id);
            var fields = await _pending.DiscardOnFaultAsync(put.Id, revise(bucket, request.Fields));
            imported = imported with { Put = request with { Fields = _locks.ApplyDefault(bucket, fields) } };
        }

        if (_pending.IsTooLate(begun, put.Id))
        {
            await _pending.DiscardAsync(put.Id, DeleteScope.Unused);
            return ObjectError.Unavailable;
        }

        var version = imported.Describe(bucket.Owner) with
        {
            ReferenceId = begun.ReferenceId,
            Blob = new BlobReference(put.Id),
            SizeBytes = request.Content.PlainBytesOf(put.SizeBytes),
        };
        var result = await _imports.InsertAsync(
            bucket, key, fallback, version, imported.Replaces, CancellationToken.None);
        result = await _pending.RescueAsync(begun, put.Id, result);
        if (result.Error.HadNoEffect())
        {
            await _pending.DiscardAsync(put.Id, DeleteScope.Unused);
        }

        return ErrorOf(result);
    }

    /// <param name="tags">Null removes the version, unless it is locked.</param>
    public async ValueTask<ObjectError> ReviseAsync(
        BucketRecord bucket,
        ObjectKey key,
        Guid fallback,
        ObjectVersion version,
        IReadOnlyList<KeyValuePair<string, string>>? tags,
        CancellationToken token) =>
        ErrorOf(await _imports.ReviseAsync(bucket, key, fallback, version, _locks.Check(false).Now, tags, token));

    /// <summary>Applies <see cref="ObjectLock.Change"/>. Only compliance mode resists it.</summary>
    public async ValueTask<ObjectError> SetLockAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion version, ObjectLock change, CancellationToken token) =>
        ErrorOf(await _metadata.SetLockAsync(bucket, key, version, change, _locks.Check(true), token));

    private static ObjectError ErrorOf(ObjectResult result) => ObjectErrorMap.From(result.Error);
}
