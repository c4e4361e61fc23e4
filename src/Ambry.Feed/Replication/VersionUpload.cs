using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Ambry.Gateway.InProcess;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Client;
using Ambry.S3.Errors;

namespace Ambry.Feed.Replication;

/// <summary>
/// Sends the content of one version. It keeps the source's parts where S3 allows them, so the ETag stays, and a further
/// attempt goes on with the next part. Not thread safe.
/// </summary>
/// <param name="request">Has the path and the headers of the replica.</param>
internal sealed class VersionUpload(
    FeedServices services, S3Target target, string bucket, ObjectKey key, ObjectVersion version, ClientRequest request)
{
    /// <summary>Longer content is read twice, because a locked object needs its MD5 before its body.</summary>
    private const int BufferedBytesMax = 256 * 1024;
    private const long PartBytesMin = 5L << 20;
    private const long PartBytesMax = 5L << 30;

    private static readonly TimeSpan CompleteLimit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AbortLimit = TimeSpan.FromSeconds(1);

    private readonly List<string?> _tags = [];
    private ClientRequest? _upload;

    /// <summary>Returns the version id at the target.</summary>
    /// <exception cref="SourceFaultException">The version cannot be read here.</exception>
    public async Task<string> SendAsync(CancellationToken token)
    {
        if (ChooseParts() is not { } sizes)
        {
            var put = version.Checksum is { IsComposite: false } sum
                ? request.With($"x-amz-checksum-{sum.Algorithm.ToLowerInvariant()}", sum.Value)
                : request;
            return (await PutAsync(put, 0, version.SizeBytes, token)).VersionId;
        }

        try
        {
            return await SendPartsAsync(sizes, token);
        }
        catch (S3ClientException refusal) when (refusal.Code == "NoSuchUpload")
        {
            _upload = null;
            _tags.Clear();
            throw new IOException("the target has dropped the upload", refusal);
        }
    }

    /// <summary>Removes the parts of an unfinished upload, if the target answers at once.</summary>
    public async Task AbortAsync()
    {
        if (_upload is not null)
        {
            using var limit = new CancellationTokenSource(AbortLimit, services.Time);
            Task aborting = target.SendAsync(_upload with { Method = HttpMethod.Delete }, limit.Token);
            await aborting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns null for a single request.</summary>
    private long[]? ChooseParts()
    {
        long[] own = [.. version.Parts.Select(part => part.SizeBytes)];
        if (own.Length > 0 && own.Sum() == version.SizeBytes && own.Max() <= PartBytesMax
            && own.SkipLast(1).All(size => size >= PartBytesMin))
        {
            return own;
        }

        // A whole object of 5 TB has 1,000 of these.
        return version.SizeBytes <= PartBytesMax ? null :
        [
            .. Enumerable.Range(0, (int)((version.SizeBytes + PartBytesMax - 1) / PartBytesMax))
                .Select(index => Math.Min(PartBytesMax, version.SizeBytes - (index * PartBytesMax))),
        ];
    }

    private async Task<string> SendPartsAsync(long[] sizes, CancellationToken token)
    {
        if (_upload is null)
        {
            var begin = request with { Method = HttpMethod.Post, Query = [("uploads", "")] };
            var (_, begun) = await target.ReadAsync(begin, S3Target.StallLimit, token);
            string id = begun.Text("UploadId") ?? throw new IOException("the target names no upload");
            _upload = new ClientRequest(HttpMethod.Put, request.Path) { Query = [("uploadId", id)] };
        }

        for (long offset = sizes.Take(_tags.Count).Sum(); _tags.Count < sizes.Length; offset += sizes[_tags.Count - 1])
        {
            var part = _upload with { Query = [.. _upload.Query, ("partNumber", $"{_tags.Count + 1}")] };
            _tags.Add((await PutAsync(part, offset, sizes[_tags.Count], token)).ETag);
        }

        var parts = new XElement("CompleteMultipartUpload", _tags.Select(
            (tag, index) => new XElement("Part", new XElement("PartNumber", index + 1), new XElement("ETag", tag))));
        var complete = _upload with { Method = HttpMethod.Post, Body = Encoding.UTF8.GetBytes(parts.ToString()) };
        var (answer, _) = await target.ReadAsync(complete, CompleteLimit, token);
        _upload = null;
        return answer.VersionId;
    }

    private async Task<S3Target.Answer> PutAsync(ClientRequest put, long offset, long length, CancellationToken token)
    {
        byte[]? whole = length <= BufferedBytesMax ? new byte[length] : null;
        byte[] digest = await HashAsync(offset, length, whole, token);
        put = put with { Headers = [.. put.Headers, ("content-md5", Convert.ToBase64String(digest))], Body = whole };
        return await target.SendAsync(
            put,
            token,
            whole is not null ? null : onProgress =>
                new StoredContent(stop => OpenAsync(offset, length, stop), length, onProgress));
    }

    /// <param name="copy">Receives the bytes; null for none.</param>
    private async Task<byte[]> HashAsync(long offset, long length, byte[]? copy, CancellationToken token)
    {
        try
        {
            await using OpenedObject? opened = length == 0 ? null : await OpenAsync(offset, length, token);
            Stream content = opened?.Content ?? Stream.Null;
            await content.ReadExactlyAsync(copy, token);
            return copy is null ? await MD5.HashDataAsync(content, token) : MD5.HashData(copy);
        }
        catch (Exception fault) when (fault is S3Exception or IOException or InvalidDataException)
        {
            throw new SourceFaultException(fault);
        }
    }

    private Task<OpenedObject> OpenAsync(long offset, long length, CancellationToken token) =>
        services.Gateway.InProcess.ReadAsync(
            services.Root with { IgnoresBucketPolicy = true },
            new ReadRequest(bucket, $"{key}")
            {
                VersionId = VersionIds.Format(version),
                Range = (offset, offset + length - 1),
            },
            token);

    private sealed class StoredContent(
        Func<CancellationToken, Task<OpenedObject>> open, long lengthBytes, Action onProgress)
        : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            await using OpenedObject opened = await open(cancellationToken);
            byte[] buffer = new byte[64 * 1024];
            for (int count; (count = await opened.Content.ReadAsync(buffer, cancellationToken)) > 0; onProgress())
            {
                await stream.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            }
        }

        protected override bool TryComputeLength(out long length) => (length = lengthBytes) >= 0;
    }
}

/// <summary>A version cannot be read at its source, which is no fault of the target.</summary>
internal sealed class SourceFaultException(Exception cause)
    : Exception($"the version cannot be read here: {cause.Message}", cause)
{
    public bool IsGone => InnerException is S3Exception refusal && (refusal.Error == S3Errors.NoSuchKey
        || refusal.Error == S3Errors.NoSuchVersion || refusal.Error == S3Errors.NoSuchBucket);
}
