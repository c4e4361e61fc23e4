using System.Globalization;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Names;
using Ambry.S3.Operations;
using Ambry.S3.Payload;

namespace Ambry.Gateway.Operations;

/// <summary>
/// PutObject with x-amz-write-offset-bytes: appends the body. The offset must equal the object's size. AWS supports
/// this for directory buckets; here every bucket does. Thread safe.
/// </summary>
internal sealed class ObjectAppender(
    IObjectStore store, TimeProvider time, ObjectEncryption encryption, UploadChecks checks)
{
    public const string OffsetHeader = "x-amz-write-offset-bytes";
    private const string SizeHeader = "x-amz-object-size";

    public static bool IsAsked(OperationCall call) => call.Header(OffsetHeader) is not null;

    /// <summary>Whether the request appends at an offset other than 0, so that it cannot create an object.</summary>
    public static bool Extends(OperationCall call) => call.Operation.Kind == S3OperationKind.PutObject
        && call.Header(OffsetHeader).AsSpan().ContainsAnyInRange('1', '9');

    /// <summary>Null when there is no object yet, and one may be created.</summary>
    public async Task<StoredObject?> AppendAsync(S3Call call, WriteConditions conditions)
    {
        var offset = ReadOffset(call);
        var found = await store.FindObjectAsync(call.Path, call.Aborted);
        var current = found.Error == ObjectError.NoSuchKey ? null : found.Require(call);
        if (current is not null)
        {
            ObjectPermissions.RequireAppend(call, current.Version);
        }

        conditions.ToCondition().Preview(current).Require(call);
        if (offset != (current?.Version.SizeBytes ?? 0))
        {
            throw WrongOffset(current);
        }

        if (current is null)
        {
            return null;
        }

        CheckMetadata(call, current);
        ObjectAcls.CheckAppend(call, current.Version);
        var key = await encryption.ContinueAsync(call, current.Version.Fields);
        await using var body = RequestBody.Open(
            call, BodyRules.Object with { ExtraAlgorithms = Combinable(current) is { } algorithm ? [algorithm] : [] });
        var content = RequestBody.ToContent(body);
        await using var scan = await checks.BeginAsync(call, offset + (content.LengthBytes ?? 0));
        await checks.SendAsync(call, scan, current.WithDataKey(key.Bytes));
        var request = new AppendObjectRequest(
            key.EncryptPart(UploadChecks.Through(scan, content)), (part, count) => Combine(current, part, count))
        {
            Fields = ObjectLocks.WithLock([], call, time),
        };
        var appended = await store.AppendObjectAsync(current, request, call.Aborted);
        var stored = appended.Error == ObjectError.Conflict ? throw WrongOffset(null) : appended.Require(call);
        call.Http.Response.Headers[SizeHeader] = stored.Version.SizeBytes.ToString(CultureInfo.InvariantCulture);
        return stored;
    }

    private static long ReadOffset(S3Call call)
    {
        var text = call.Header(OffsetHeader)!.Trim();
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
            ? offset
            : throw new S3Exception(S3Errors.InvalidArgument, "The write offset is a number of bytes.")
            {
                Extras = [new("ArgumentName", OffsetHeader), new("ArgumentValue", text)],
            };
    }

    /// <param name="current">Null when the size is not known: another request has just changed it.</param>
    private static S3Exception WrongOffset(StoredObject? current) => new(S3Errors.InvalidWriteOffset)
    {
        Extras = current is null
            ? []
            : [new("ActualObjectSize", current.Version.SizeBytes.ToString(CultureInfo.InvariantCulture))],
    };

    /// <summary>An append cannot change the object's metadata, so metadata that would be ignored is rejected.</summary>
    private static void CheckMetadata(S3Call call, StoredObject current)
    {
        if (call.Header(StorageClasses.HeaderName) is { } asked && asked != StoredClass.Of(current.Version.Headers))
        {
            throw new S3Exception(S3Errors.InvalidRequest, "The storage class cannot be changed by appending.")
            {
                Extras = [new("ArgumentName", StorageClasses.HeaderName)],
            };
        }

        foreach (var field in call.Request.Headers.Fields)
        {
            var isChange = field.Key.StartsWith(ObjectMetadata.UserPrefix, StringComparison.OrdinalIgnoreCase)
                || field.Key.Equals(WebsiteRedirect.HeaderName, StringComparison.OrdinalIgnoreCase)
                || field.Key.Equals("x-amz-tagging", StringComparison.OrdinalIgnoreCase);
            if (isChange && field.Value.Length > 0)
            {
                throw new S3Exception(S3Errors.InvalidRequest, "Metadata and tags cannot be changed by appending.")
                {
                    Extras = [new("ArgumentName", field.Key.ToLowerInvariant())],
                };
            }
        }
    }

    /// <summary>
    /// The object's checksum algorithm, if the checksum can be extended without reading the old bytes.
    /// </summary>
    private static ChecksumAlgorithm? Combinable(StoredObject current) =>
        current.Version.Checksum is { IsComposite: false } checksum
        && ChecksumAlgorithms.TryParse(checksum.Algorithm, out var algorithm)
        && ChecksumAlgorithms.CanCombine(algorithm)
            ? algorithm
            : null;

    private static ContentDigest Combine(StoredObject current, PartRecord added, int partCount)
    {
        var etag = MultipartETag.Append(current.Version.ETag, added.ETag, partCount);
        if (Combinable(current) is not { } algorithm)
        {
            return new ContentDigest(etag, []);
        }

        var name = ChecksumAlgorithms.Name(algorithm);
        var value = ChecksumCombiner.FullObject(
            algorithm,
            [
                new ChecksumPart(current.Version.Checksum!.Value, current.Version.SizeBytes),
                new ChecksumPart(added.Checksums.First(sum => sum.Algorithm == name).Value, added.SizeBytes),
            ]);
        return new ContentDigest(etag, [new ObjectChecksum(name, value)]);
    }
}
