using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Encryption;
using Ambry.S3.Checksums;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// PUT with a copy source: adds a second key for the same bytes. The bytes are read only to compute a checksum of a
/// different algorithm than the source's, to change their encryption or tier, or for an upload check.
/// </summary>
internal sealed class CopyObjectHandler(
    IObjectStore store,
    GatewayOptions options,
    TimeProvider time,
    ObjectEncryption encryption,
    SettingChanges changes,
    UploadChecks checks) : IOperationHandler
{
    private const string DirectiveHeader = "x-amz-metadata-directive";

    // Each attempt reads the whole source, so give up on a source that keeps changing.
    private const int AttemptsMax = 3;

    public S3OperationKind Kind => S3OperationKind.CopyObject;

    public async Task HandleAsync(S3Call call)
    {
        var conditions = WriteConditions.Parse(call.Request.Headers);
        var named = call.Source;
        var replacement = IsReplacing(call) ? ObjectMetadata.Read(call, options.UserMetadataBytesMax) : null;
        var tags = ObjectTags.ReadReplacement(call);
        var fields = ObjectAcls.FieldsOf(call).WithLock(call, time);
        ChecksumAlgorithm? algorithm =
            call.Header(Checksums.AlgorithmHeader) is { } name ? Checksums.Parse(name.Trim()) : null;
        await LookAhead.CheckAsync(store, call, conditions);
        var key = await encryption.CreateKeyAsync(call);
        for (var attempt = 1; attempt <= AttemptsMax; attempt++)
        {
            try
            {
                await AnswerAsync(call, await CopyAsync(call, Describe, algorithm, key));
                return;
            }
            catch (SourceChangedException)
            {
                // The source changed after it was read or its key was unwrapped: read it again.
                continue;
            }
        }

        throw new S3Exception(S3Errors.OperationAborted);

        CopyObjectRequest Describe(StoredObject source)
        {
            bool isEncrypted = key.Envelope is not null || source.Version.IsEncrypted();
            Check(call, named, source, isChange: replacement is not null || isEncrypted);
            VersionHeaders.ApplySource(call, source.VersionId ?? named.VersionId);
            return Decide(call, source, replacement, conditions, source.Version.Checksum) with
            {
                Tags = tags ?? source.Version.Tags,
                Fields = fields,
            };
        }
    }

    private async Task<StoredObject> CopyAsync(
        S3Call call, Func<StoredObject, CopyObjectRequest> describe, ChecksumAlgorithm? algorithm, DataKey key)
    {
        var source = await CopySources.FindAsync(store, call, call.Source);
        var request = describe(source);
        var sourceKey = await encryption.UnlockCopySourceAsync(call, source);
        source = source.WithDataKey(sourceKey.Bytes);
        BlobReference? scanned = UploadChecks.AppliesTo(call)
            ? await KeepAlive.WaitAsync(call, time, checks.CheckObjectAsync(call, source, sourceKey.Bytes))
            : null;
        if (ChangesTier(call, source, request)
            || await encryption.TryShareAsync(call, sourceKey, key) is not { } sharedKey)
        {
            return await KeepAlive.WaitAsync(
                call, time, RewrittenCopy.WriteAsync(store, changes, call, source, request, algorithm, key));
        }

        var computed = await KeepAlive.WaitAsync(call, time, ComputeAsync(call, source, algorithm));
        var fields = sharedKey.AddTo(request.Fields);
        if (computed is not null || scanned is not null)
        {
            var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
            fields = await changes.ReviseAsync(call, bucket, fields);
        }

        var copied = await store.CopyObjectAsync(
            call.Source.Path,
            call.Source.VersionId,
            call.Path,
            current => describe(current) with
            {
                Checksum = Choose(current, source, computed),
                Fields = EnvelopeOf(current).SequenceEqual(EnvelopeOf(source))
                    && (scanned is not { } blob || blob.Id == current.Version.Blob.Id)
                    ? fields
                    : throw new SourceChangedException(),
            },
            call.Aborted);
        return copied.Require(call);
    }

    /// <summary>A larger object is shared all the same, because one put cannot rewrite it.</summary>
    private bool ChangesTier(S3Call call, StoredObject source, CopyObjectRequest copy) =>
        options.HasTiers() && source.Version.SizeBytes <= CopySources.PartBytesMax && call.Approved is { } bucket
        && ObjectPlacement.IsSlow(bucket, copy.Headers) != ObjectPlacement.IsSlow(bucket, source.Version.Headers);

    private static ReadOnlySpan<byte> EnvelopeOf(StoredObject found) =>
        found.Version.Fields.Find(VersionFields.Encryption).GetValueOrDefault().Span;

    private static bool IsReplacing(S3Call call) => call.Header(DirectiveHeader) switch
    {
        null or "COPY" => false,
        "REPLACE" => true,
        var other => throw new S3Exception(S3Errors.InvalidArgument, "Unknown metadata directive.")
        {
            Extras = [new("ArgumentName", DirectiveHeader), new("ArgumentValue", other)],
        },
    };

    private static void Check(S3Call call, NamedSource named, StoredObject source, bool isChange)
    {
        ObjectPermissions.RequireSource(call, source.Version);
        if (ObjectTags.ReadReplacement(call) is null)
        {
            ObjectPermissions.RequireCopiedTags(call, source.Version);
        }

        CopySources.CheckConditions(call, source);
        if (!isChange && call.Header(StorageClasses.HeaderName) is null
            && call.Header(WebsiteRedirect.HeaderName) is null && CopySources.IsSame(named, call.Path))
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                "This copy request is illegal because it is trying to copy an object to itself without changing the "
                + "object's metadata, storage class, website redirect location or encryption attributes.");
        }
    }

    private static CopyObjectRequest Decide(
        S3Call call,
        StoredObject current,
        ObjectMetadata? replacement,
        WriteConditions conditions,
        ObjectChecksum? checksum) => new(
        call.BucketOwner,
        replacement?.Headers ?? StoredClass.Apply(call, WebsiteRedirect.Replace(call, current.Version.Headers)),
        replacement?.UserMetadata ?? current.Version.UserMetadata,
        checksum,
        conditions.ToCondition());

    private static ObjectChecksum? Choose(StoredObject current, StoredObject source, ObjectChecksum? computed)
    {
        if (computed is null)
        {
            return current.Version.Checksum;
        }

        return current.Version.ETag == source.Version.ETag && current.Version.SizeBytes == source.Version.SizeBytes
            ? computed
            : throw new SourceChangedException();
    }

    private static Task AnswerAsync(S3Call call, StoredObject copy)
    {
        // Unlike other writes, a copy names a null version.
        VersionHeaders.ApplyWritten(call, copy);
        VersionHeaders.Apply(call, copy);
        return ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new CopyResultDocument(
            copy.Version.ETag,
            copy.Version.LastModified,
            copy.Version.Checksum is { } checksum ? [Checksums.ToXml(checksum)] : [],
            Checksums.TypeName(copy.Version.Checksum),
            IsPart: false));
    }

    private async Task<ObjectChecksum?> ComputeAsync(S3Call call, StoredObject source, ChecksumAlgorithm? algorithm)
    {
        if (algorithm is not { } wanted || source.Version.Checksum?.Algorithm == ChecksumAlgorithms.Name(wanted))
        {
            return null;
        }

        using var hasher = new ChecksumHasher(wanted);
        if (source.Version.SizeBytes > 0)
        {
            var opened = await store.OpenReadAsync(source, 0, source.Version.SizeBytes, call.Aborted);
            await using var reader = opened.Require(call);
            ReadOnlyMemory<byte> block;
            while (!(block = await reader.ReadAsync(call.Aborted)).IsEmpty)
            {
                hasher.Append(block.Span);
            }
        }

        return Checksums.ToStored(hasher.GetCurrentValue());
    }

    /// <summary>Aborts the store's decision callback when the source has changed since it was read.</summary>
    private sealed class SourceChangedException() : Exception("The source of a copy changed while it was read.");
}
