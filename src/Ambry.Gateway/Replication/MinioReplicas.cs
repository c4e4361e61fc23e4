using System.Globalization;
using System.Text;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Replication;

/// <summary>
/// Serves the requests of a MinIO that replicates into this store. They are S3's, with the source's version id in the
/// query and its time and ETag in headers. Each needs its usual right and one of s3:Replicate*. No refusal is a 412,
/// which MinIO takes for a success. Thread safe.
/// </summary>
internal sealed class MinioReplicas(IObjectStore store, ObjectRules rules, GatewayOptions options, TimeProvider time)
{
    public const string Mark = "x-minio-source-replication-request";

    private const string SourceTime = "x-minio-source-mtime";
    private const string SourceETag = "x-minio-source-etag";

    /// <summary>The answer by which `mc replicate` learns that a request would have been allowed.</summary>
    private static readonly S3Error Permitted = new("ReplicationPermissionCheck", 400, "The request was only a check.");

    private ReplicaWrites Writes =>
        options.Replicas ?? throw new S3Exception(S3Errors.NotImplemented, "This gateway takes no replicas.");

    public static bool Claims(OperationCall call) => call.Operation.Kind switch
    {
        S3OperationKind.CompleteMultipartUpload => call.VersionId is null && call.Request.Headers[Mark] is not null,
        S3OperationKind.PutObject or S3OperationKind.CopyObject or S3OperationKind.CreateMultipartUpload
            or S3OperationKind.DeleteObject => call.VersionId is not null && call.Request.Headers[Mark] is not null,
        S3OperationKind.HeadObject =>
            call.VersionId is { Length: > 0 } && call.Header("x-minio-source-proxy-request") is not null,
        _ => false,
    };

    /// <summary>
    /// MinIO sends nothing to a server that fails its health probe. Other callers keep getting S3's answer, by which an
    /// import tells the kinds of store apart.
    /// </summary>
    public static bool IsProbe(S3Call call) => call.Request is { Target: "/minio/health/live", Method: "GET" }
        && !call.Target.IsVirtualHost && call.Header("Authorization") is null
        && call.Header("User-Agent")?.Split('/', ' ')[0] is "Go-http-client" or "MinIO";

    /// <summary>An upload keeps the id, which its Complete does not repeat.</summary>
    public static IReadOnlyList<VersionField> FieldsOf(OperationCall call) => ObjectAcls.FieldsOf(call)
        .WithLock(call, time: null).With(VersionFields.SourceId, Encoding.UTF8.GetBytes(call.VersionId!));

    /// <param name="usual">The handler of the request's operation.</param>
    public async Task HandleAsync(S3Call call, IOperationHandler usual)
    {
        switch (call.Operation.Kind)
        {
            case S3OperationKind.HeadObject:
                await HeadAsync(call, usual);
                return;
            case S3OperationKind.CompleteMultipartUpload:
                await CompleteAsync(call, usual);
                return;
            default:
                await AdmitAsync(call, call.VersionId!);
                await (call.Operation.Kind switch
                {
                    S3OperationKind.PutObject => PutAsync(call),
                    S3OperationKind.CopyObject => ReviseAsync(call),
                    S3OperationKind.DeleteObject => DeleteAsync(call, usual),
                    _ => usual.HandleAsync(call),
                });
                return;
        }
    }

    /// <summary>MinIO sends a version only after a 404, and a delete marker only after this header.</summary>
    private static async Task HeadAsync(S3Call call, IOperationHandler usual)
    {
        try
        {
            await usual.HandleAsync(call);
        }
        catch (S3Exception miss) when (miss.Error == S3Errors.NoSuchVersion
            || (miss.Error == S3Errors.InvalidArgument && !call.Approved.HasSetting(BucketSettingNames.Imported)))
        {
            throw new S3Exception(S3Errors.NoSuchVersion) { Headers = [new("x-minio-replication-ready", "true")] };
        }
    }

    /// <summary>Nanoseconds are cut off, because rounding could reach the next millisecond.</summary>
    private static DateTimeOffset TimeOf(S3Call call) =>
        call.Header(SourceTime) is { } text && DateTimeOffset.TryParse(
            text is [.., 'Z'] and { Length: > 28 } ? $"{text[..27]}Z" : text,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var at) && at > DateTimeOffset.UnixEpoch && at < ReplicaWrites.TimeMax
            ? at
            : throw new S3Exception(S3Errors.InvalidArgument, $"{SourceTime} must be a time in RFC 3339.");

    /// <summary>Null for none, or for the sealed ETag of an encrypted object.</summary>
    private static string? ETagOf(S3Call call) => call.Header(SourceETag) is { Length: >= 32 and <= 38 } etag
        && etag.All(c => char.IsAsciiHexDigitLower(c) || c == '-') ? etag : null;

    /// <summary>An ETag of another form, as after a copy at the source, is no digest of what was sent.</summary>
    private static void RequireSame(S3Call call, string computed)
    {
        if (ETagOf(call) is { } etag && etag[32..] == computed[32..] && etag != computed)
        {
            throw new S3Exception(S3Errors.BadDigest, $"The content does not have the digest in {SourceETag}.");
        }
    }

    private async Task AdmitAsync(S3Call call, string id)
    {
        rules.Replication.Marks.RequireReplicator(
            call, call.Request.Method == "DELETE" ? "s3:ReplicateDelete" : "s3:ReplicateObject");
        foreach (string name in call.Request.Headers.AsSpan().ToArray().Select(field => field.Key.ToLowerInvariant()))
        {
            if (name.StartsWith("x-minio-source-", StringComparison.Ordinal)
                && !call.Authentication.SignedHeaders.Contains(name))
            {
                throw new S3Exception(S3Errors.AccessDenied, $"The header {name} must be signed.");
            }

            // MinIO sends such an object in its own encrypted form, which nobody could read here.
            if (name.StartsWith("x-minio-replication-server-side-encryption", StringComparison.Ordinal)
                || name.StartsWith("x-amz-server-side-encryption-customer", StringComparison.Ordinal))
            {
                throw new S3Exception(S3Errors.NotImplemented, "Replicas with a customer-provided key are refused.");
            }
        }

        ReplicationRule.Check(!await Writes.IsSiteAsync(call.Aborted), "A site takes no replicas from MinIO.");
        if (call.Header("x-minio-source-replication-check") is not null)
        {
            throw new S3Exception(Permitted);
        }

        if (id != VersionIds.Null && !Guid.TryParseExact(id, "D", out _))
        {
            throw VersionHeaders.Invalid("versionId", id);
        }

        ReplicationRule.Check(
            call.Approved.Versioning == VersioningMode.Enabled, "A bucket needs versioning to take replicas.");
        ReplicationRule.Check(
            WriteConditions.Parse(call.Request.Headers).IsEmpty && !ObjectAppender.IsAsked(call),
            "A replica takes no condition and no offset.");
        (await Writes.PrepareAsync(store, call.Approved, call.Aborted)).Require(call);
    }

    private async Task<StoredObject> InsertAsync(
        S3Call call, string id, PutObjectRequest? put, IReadOnlyList<PartSummary> parts)
    {
        if (put is { Content: var content } && ETagOf(call) is { } etag)
        {
            put = put with { Content = content with { Digest = () => content.Digest() with { ETag = etag } } };
        }

        var stored = await Writes.InsertAsync(call.Path, id, TimeOf(call), put, parts, call.Aborted);
        return stored.Error == ObjectError.Conflict || (stored.Value?.Version is { } found
            && (found.IsDeleteMarker ? put is not null : put is null || found.ETag != (ETagOf(call) ?? found.ETag)))
                ? throw new S3Exception(
                    S3Errors.InvalidRequest, "A version in this store has the replica's place, or would hide it.")
                : stored.Require(call);
    }

    private async Task DeleteAsync(S3Call call, IOperationHandler usual)
    {
        // MinIO removes a marker by the request that made it, with a later time. A repetition has the same time.
        var found = await store.FindObjectAsync(call.Path, call.VersionId, call.Aborted);
        if (call.Header("x-minio-source-deletemarker") == "true"
            && !(found.Value?.Version is { IsDeleteMarker: true, IsNull: false } marker
                && TimeOf(call).ToUnixTimeMilliseconds() > marker.LastModified.ToUnixTimeMilliseconds()))
        {
            VersionHeaders.Apply(call, await InsertAsync(call, call.VersionId!, put: null, []));
            await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
            return;
        }

        // A null version that was written here has the same id as the source's.
        ReplicationRule.Check(found.Value?.Version.IsImported != false, "This version is no replica.");
        await usual.HandleAsync(call);
    }

    private async Task PutAsync(S3Call call)
    {
        var metadata = ObjectMetadata.Read(call, options.HeaderBytesMax);
        await using var body = RequestBody.Open(call, BodyRules.Object);
        await using var scan = await rules.Checks.BeginAsync(call, body.AnnouncedLengthBytes);
        ObjectContent content = UploadChecks.Through(scan, RequestBody.ToContent(body));
        bool isNew = false;
        var put = new PutObjectRequest(call.BucketOwner, content, metadata.Headers, metadata.UserMetadata, default)
        {
            Tags = ObjectTags.Read(call),
            Fields = FieldsOf(call),
            Revise = (bucket, fields) =>
            {
                if (call.Header(EncryptionHeaders.Name) is null)
                {
                    RequireSame(call, body.Digest.Md5Hex);
                }

                isNew = true;
                return rules.Changes.ReviseAsync(call, bucket, fields);
            },
        };
        put = (await rules.Encryption.CreateKeyAsync(call)).Encrypt(put);
        StoredObject stored = await InsertAsync(call, call.VersionId!, put, []);
        if (!isNew)
        {
            await body.CopyToAsync(Stream.Null, call.Aborted);
            await ApplyLabelsAsync(call, stored, put.Tags, ObjectLock.Of(put.Fields));
        }

        call.Answer("ETag", $"\"{stored.Version.ETag}\"");
        VersionHeaders.ApplyWritten(call, stored);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }

    private async Task CompleteAsync(S3Call call, IOperationHandler usual)
    {
        string uploadId = UploadQuery.UploadId(call);
        var found = await store.ListPartsAsync(call.Path, uploadId, 0, PartNumber.Max, call.Aborted);
        var listing = found.Error == ObjectError.NoSuchUpload ? null : found.Require(call);
        if (listing?.Upload is not { } upload || upload.Fields.Find(VersionFields.SourceId) is not { } field)
        {
            await usual.HandleAsync(call);
            return;
        }

        string id = Encoding.UTF8.GetString(field.Span);
        await AdmitAsync(call, id);
        var body = await RequestBody.ReadDocumentAsync(
            call, BodyRules.Document with { ReadsChecksumHeaders = false }, options.CompleteDocumentBytesMax);
        var parts = PartSelection.Select(call, CompleteMultipartUploadRequest.Parse(body), listing).Parts;
        DataKey key = await rules.Encryption.ContinueAsync(call, upload.Fields);
        StoredObject stored = await KeepAlive.WaitAsync(call, time, JoinAsync(call, id, upload, parts, key));
        await store.AbortUploadAsync(call.Path, uploadId, CancellationToken.None);
        VersionHeaders.ApplyWritten(call, stored);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new CompleteMultipartUploadDocument(
            call.Target.RawPath, call.BucketName, call.Target.Key, stored.Version.ETag, null, null));
    }

    /// <summary>An imported version is stored in one piece, so the parts are copied.</summary>
    private async Task<StoredObject> JoinAsync(
        S3Call call, string id, UploadRecord upload, IReadOnlyList<PartRecord> parts, DataKey key)
    {
        string etag = MultipartETag.Compute(parts.Select(part => part.ETag).ToList());
        long size = parts.Sum(part => part.SizeBytes);
        ReplicationRule.Check(
            (call.Header("x-minio-replication-actual-object-size") ?? $"{size}") == $"{size}",
            "The parts do not have the size of the source's object.");
        if (key.Envelope is null)
        {
            RequireSame(call, etag);
        }

        await rules.Checks.CheckPartsAsync(call, upload, parts);
        await using var joined = new JoinedParts(
            store, call, parts.Select(part => StoredObject.OfPart(call.Path, upload, part).WithDataKey(key.Bytes)));
        var digest = new ContentDigest(etag, UploadChecksum.Of(call, upload, parts, true) is { } sum ? [sum] : []);
        var content = new ObjectContent(joined, size, () => digest);
        var put = new PutObjectRequest(call.BucketOwner, content, upload.Headers, upload.UserMetadata, default)
        {
            Tags = upload.Tags,
            Fields = upload.Fields,
        };
        put = (await rules.Encryption.RenewAsync(call, key)).Encrypt(put);
        return await InsertAsync(
            call, id, put, [.. parts.Select(part => new PartSummary(part.Number, part.SizeBytes, null))]);
    }

    /// <summary>MinIO sends new tags and locks as a copy of the version onto itself.</summary>
    private async Task ReviseAsync(S3Call call)
    {
        StoredObject found = (await store.FindObjectAsync(call.Path, call.VersionId, call.Aborted)).Require(call);
        var user = ObjectMetadata.Read(call, options.HeaderBytesMax).UserMetadata;
        ReplicationRule.Check(
            found.Version.IsImported && call.Source.Path.Bucket == call.Path.Bucket
                && call.Source.Path.Key.Span.SequenceEqual(call.Path.Key.Span)
                && user.ToHashSet().SetEquals(found.Version.UserMetadata),
            "Only the tags and the lock of a replica can change.");
        await ApplyLabelsAsync(call, found, ObjectTags.Read(call), ObjectLock.Of(FieldsOf(call)));
        VersionHeaders.ApplyWritten(call, found);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new CopyResultDocument(
            found.Version.ETag, found.Version.LastModified, [], null, IsPart: false));
    }

    /// <summary>A lock changes under the same rules and rights as by its own operations.</summary>
    private async Task ApplyLabelsAsync(
        S3Call call, StoredObject found, IReadOnlyList<KeyValuePair<string, string>> tags, ObjectLock wanted)
    {
        var target = call.TargetFor(call.Target.Key) with { VersionId = call.VersionId, Version = found.Version };
        if (!tags.ToHashSet().SetEquals(found.Version.Tags))
        {
            // MinIO's policy for replication lacks the right for tags.
            string action = call.Caller.HasMinioPolicy ? "s3:ReplicateObject" : "s3:ReplicateTags";
            call.Permissions.Require(call, action, target);
            await ObjectTags.ReplaceAsync(store, call, tags);
        }

        var held = ObjectLock.Of(found.Version);
        if (wanted.LegalHold is not null && wanted.LegalHold != held.LegalHold)
        {
            await ChangeAsync("s3:PutObjectLegalHold", new ObjectLock(LegalHold: wanted.LegalHold));
        }

        // An empty header removes the retention.
        if (call.Request.Headers[LockValues.ModeHeader] is not null && wanted.Retention != held.Retention)
        {
            await ChangeAsync("s3:PutObjectRetention", new ObjectLock(wanted.Retention));
        }

        async Task ChangeAsync(string action, ObjectLock change)
        {
            call.Permissions.Require(call, action, target);
            bool bypasses = call.Permissions.Decide(call, "s3:BypassGovernanceRetention", target).Grant is not null;
            (await store.SetLockAsync(found, change, bypasses, call.Aborted)).Require(call);
            call.Audit?.NoteLockChanged(call, found, change);
        }
    }
}
