using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Names;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// The two objects from which Veeam learns a bucket's capacity. They exist only for Veeam's clients of the bucket's
/// account, in a bucket with a quota of bytes, and where no stored object has their key. Without them Veeam uses the
/// bucket as plain S3.
/// </summary>
internal sealed class VeeamObjects(IObjectStore store, TimeProvider time)
{
    private static ReadOnlySpan<byte> Folder => ".system-d26a9498-cb7c-4a87-a44a-8ae204f5ba6c/"u8;

    /// <summary>Answers an authorized GET or HEAD of a missing key, if it is one of the two.</summary>
    public async ValueTask<bool> TryAnswerAsync(S3Call call)
    {
        var (isSystem, isCapacity) = (Names(call, "system.xml"u8), Names(call, "capacity.xml"u8));
        if (!(isSystem || isCapacity)
            || call.VersionId is not null
            || !call.Caller.IsOfAccount
            || call.Owner != call.BucketOwner
            || call.Header("User-Agent")?.Contains("Veeam", StringComparison.OrdinalIgnoreCase) != true
            || await store.FindUsageAsync(call.Approved, call.Aborted) is not { Quota.Bytes: { } limit } usage)
        {
            return false;
        }

        await SendAsync(
            call, isSystem ? new VeeamSystemDocument() : new VeeamCapacityDocument(limit, usage.Used.Bytes));
        return true;
    }

    private static bool Names(S3Call call, ReadOnlySpan<byte> name) =>
        call.Target.Key.Span is var key && key.StartsWith(Folder) && key[Folder.Length..].SequenceEqual(name);

    private Task SendAsync(S3Call call, IXmlDocument document)
    {
        using var buffer = new DocumentBuffer();
        using var md5 = new ChecksumHasher(ChecksumAlgorithm.Md5);
        Span<byte> digest = stackalloc byte[ChecksumAlgorithms.DigestSizeMaxBytes];
        document.WriteTo(new XmlOutput(buffer));
        md5.Append(buffer.Written.Span);
        var response = call.Http.Response;
        response.Headers.ETag = $"\"{Convert.ToHexStringLower(digest[..md5.GetCurrent(digest)])}\"";
        response.Headers.LastModified = S3Dates.FormatHttp(time.GetUtcNow());
        if (!HttpMethods.IsHead(call.Http.Request.Method))
        {
            return ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, buffer.Written);
        }

        (response.ContentType, response.ContentLength) = (ResponseDocuments.ContentType, buffer.Written.Length);
        return Task.CompletedTask;
    }
}
