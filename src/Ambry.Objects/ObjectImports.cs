using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Objects.Consistency;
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
    private readonly IBlobRouter _router;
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
        (_router, _content) = (router, new ContentWriter(metadata, router));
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

        var begun = Extend(await _pending.BeginAsync(bucket, key, bucket.Owner, _ids.NextId(), token), request.Content);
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

        var version = imported.Describe(bucket.Owner) with
        {
            ReferenceId = begun.ReferenceId,
            Blob = new BlobReference(put.Id),
            SizeBytes = request.Content.PlainBytesOf(put.SizeBytes),
        };
        return await CommitAsync(begun, put.Id, () => _imports.InsertAsync(
            bucket, key, fallback, version, imported.Replaces, CancellationToken.None));
    }

    /// <summary>
    /// Stores a version of a backup with all its fields. Exceptions of the stream propagate, and nothing is stored.
    /// </summary>
    /// <param name="saved">Has an imported number, and neither a reference id nor a blob.</param>
    /// <param name="content">The bytes as they were stored, so encrypted ones stay encrypted.</param>
    public async ValueTask<ObjectError> InsertStoredAsync(
        BucketRecord bucket, ObjectKey key, Guid fallback, ObjectVersion saved, Stream content, CancellationToken token)
    {
        var version = saved with { ReferenceId = _ids.NextId() };
        if (version.IsDeleteMarker)
        {
            return ErrorOf(await _imports.InsertAsync(bucket, key, fallback, version, replaces: null, token));
        }

        if (await _metadata.CheckQuotaAsync(bucket, key, version.SizeBytes, part: null, token)
            is not MetadataError.None and var refusal)
        {
            return ObjectErrorMap.From(refusal);
        }

        long length = version.StoredBytes();
        var begun = await _pending.BeginAsync(bucket, key, version.Owner, version.ReferenceId, token);
        begun = begun with { CommitDeadline = begun.CommitDeadline.AddSeconds(length / BytesPerSecondMin) };
        var tier = ObjectPlacement.Of(bucket, version.Headers);
        var put = await new SlicedPut(_router, _pending, begun.Describe(version), SlicedPut.SliceBytesUsual, tier)
            .PutAsync(content, length, token);
        if (put.Error != RouterError.None)
        {
            return ObjectErrorMap.From(put.Error);
        }

        if (put.SizeBytes != length)
        {
            await _pending.DiscardAsync(put.Id, DeleteScope.Unused);
            return ObjectError.Corrupt;
        }

        return await CommitAsync(begun, put.Id, () => _imports.InsertAsync(
            bucket, key, fallback, version with { Blob = new BlobReference(put.Id) }, null, CancellationToken.None));
    }

    /// <summary>Gives a version the request's content and envelope. Its size stays, so no quota applies.</summary>
    public async ValueTask<ObjectError> ReplaceContentAsync(
        BucketRecord bucket, ObjectKey key, ObjectVersion wrong, PutObjectRequest request, CancellationToken token)
    {
        if (await _imports.RequireRepairsAsync(token) is not MetadataError.None and var refusal)
        {
            return ObjectErrorMap.From(refusal);
        }

        // Sites and rebuilds know a version by its reference id. But a change of the master key that is in progress
        // must fail, or it would bring the former data key back.
        var right = wrong with
        {
            ReferenceId = wrong.IsEncrypted() ? _ids.NextId() : wrong.ReferenceId,
            Fields = wrong.Fields.With(request.Fields),
            Checksum = wrong.IsImported ? wrong.Checksum : null,
        };
        var content = request.Content;
        var begun = Extend(await _pending.BeginAsync(bucket, key, right.Owner, right.ReferenceId, token), content);
        var options = PendingBlobs.ToOptions(
            begun, content.LengthBytes, () => begun.Describe(right), ObjectPlacement.Of(bucket, right.Headers));
        var put = await _router.PutAsync(options, content.Stream, token);
        return put.Error != RouterError.None
            ? ObjectErrorMap.From(put.Error)
            : await CommitAsync(begun, put.Id, () => _imports.ReplaceContentAsync(
                bucket, key, wrong, right with { Blob = new BlobReference(put.Id) }, CancellationToken.None));
    }

    /// <summary>Lets an import read a version. Like its writes, that needs no grant.</summary>
    public StoredObject ToStored(BucketRecord bucket, ObjectKey key, ObjectVersion version) =>
        StoredObject.Of(new ObjectPath(bucket.Ref, key.Bytes), bucket, version);

    /// <summary>Asks for each blob of a version, without reading its bytes. Returns null if all are there.</summary>
    public async ValueTask<MetadataFaultKind?> CheckContentAsync(ObjectVersion version, CancellationToken token) =>
        version.IsDeleteMarker
            ? null
            : (await BlobCheck.Unpaced(_router).CheckAsync(version.Blob.Id, sizeBytes: null, token)).Fault;

    /// <summary>Whether an import wrote a blob, and the id of that version at its source.</summary>
    /// <exception cref="IOException">The blob is unavailable.</exception>
    public async ValueTask<(bool IsImported, string? SourceId)> FindSourceAsync(BlobId blob, CancellationToken token)
    {
        var read = await _router.GetPropertiesAsync(blob, ReadScope.IncludeDeleted, token);
        if (read.Error != RouterError.None)
        {
            throw new IOException($"its content cannot be read ({read.Error})");
        }

        return ObjectBlobMetadata.TryDecode(read.UserMetadata, out var written) && written is { ImportedNumber: not 0 }
            ? (true, written.Fields.Find(VersionFields.SourceId) is { } id ? Encoding.UTF8.GetString(id.Span) : null)
            : default;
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

    private static ObjectBlobMetadata Extend(ObjectBlobMetadata begun, ObjectContent content) =>
        begun with { CommitDeadline = begun.CommitDeadline.AddSeconds((content.LengthBytes ?? 0) / BytesPerSecondMin) };

    /// <summary>Gives a stored blob its key, or deletes it.</summary>
    private async ValueTask<ObjectError> CommitAsync(
        ObjectBlobMetadata begun, BlobId blob, Func<ValueTask<ObjectResult>> commit)
    {
        if (_pending.IsTooLate(begun, blob))
        {
            await _pending.DiscardAsync(blob, DeleteScope.Unused);
            return ObjectError.Unavailable;
        }

        var result = await _pending.RescueAsync(begun, blob, await commit());
        if (result.Error.HadNoEffect())
        {
            await _pending.DiscardAsync(blob, DeleteScope.Unused);
        }

        return ErrorOf(result);
    }
}
