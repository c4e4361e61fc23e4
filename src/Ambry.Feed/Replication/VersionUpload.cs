using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Ambry.Feed.Targets;
using Ambry.Gateway.InProcess;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Client;
using Ambry.S3.Errors;

namespace Ambry.Feed.Replication;

/// <summary>
/// Sends the content of one version. It keeps the source's parts where S3 allows them, so the ETag stays, and a further
/// attempt goes on with the next part. A copy counts only if the target's answers name its digests, or if it reads back
/// equal. Not thread safe.
/// </summary>
/// <param name="request">Has the path and the headers of the replica.</param>
internal sealed class VersionUpload(
    FeedServices services, S3Target target, string bucket, ObjectKey key, ObjectVersion version, ClientRequest request)
{
    /// <summary>Longer content is read twice, because a locked object needs its MD5 before its body.</summary>
    private const int BufferedBytesMax = 256 * 1024;
    private const long PartBytesMin = 5L << 20;
    private const long PartBytesMax = 5L << 30;
    private const long EvenPartBytes = 64L << 20;
    private const int PartsMax = 10_000;
    private const int DamagedCopiesMax = 3;

    private static readonly TimeSpan CompleteLimit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan AbortLimit = TimeSpan.FromSeconds(1);

    private readonly List<Piece> _parts = [];
    private long[]? _sizes;
    private ClientRequest? _upload;

    /// <summary>Returns the version id at the target.</summary>
    /// <exception cref="SourceFaultException">The version cannot be read here.</exception>
    /// <exception cref="RejectedException">The target stores other bytes each time.</exception>
    public async Task<string> SendAsync(CancellationToken token)
    {
        for (int damaged = 0; damaged < DamagedCopiesMax; damaged++)
        {
            var (answer, isProven) = await SendOnceAsync(token);
            if (isProven || await ReadsEqualAsync(token))
            {
                return answer.VersionId;
            }

            if (answer.VersionId is not ("" or "null") and var id)
            {
                await target.FindRefusalAsync(
                    new ClientRequest(HttpMethod.Delete, request.Path) { Query = [("versionId", id)] }, token);
            }
        }

        throw new RejectedException("the copy at the target has other bytes than were sent");
    }

    /// <summary>Whether the key's current object there is this version. A damaged copy has its mark too.</summary>
    public async Task<bool> IsCopyAsync(S3Target.Answer current, CancellationToken token) =>
        current.Source == ReplicaHeaders.MarkOf(version)
        && (current.HasETag(version.ETag) || (current.HidesMd5 && current.LengthBytes == version.SizeBytes)
            || await ReadsEqualAsync(token));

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

    private static bool AreEven(long[] sizes) =>
        sizes.SkipLast(1).All(size => size == sizes[0]) && sizes[^1] <= sizes[0];

    private async Task<bool> ReadsEqualAsync(CancellationToken token)
    {
        byte[] here = await HashAsync(0, version.SizeBytes, copy: null, token);
        return (await target.HashAsync(request.Path, token)).SequenceEqual(here);
    }

    private async Task<Piece> SendOnceAsync(CancellationToken token)
    {
        if ((_sizes ??= ChooseParts()) is not { } sizes)
        {
            return await SendWholeAsync(token);
        }

        try
        {
            return await SendPartsAsync(sizes, token);
        }
        catch (S3ClientException refusal) when (refusal.Code == "NoSuchUpload")
        {
            _upload = null;
            throw new IOException("the target has dropped the upload", refusal);
        }
        catch (S3ClientException refusal) when (refusal.Code == "InvalidPart" && !AreEven(sizes))
        {
            await AbortAsync();
            (_upload, _sizes, target.NeedsEvenParts) = (null, null, true);
            return await SendOnceAsync(token);
        }
    }

    /// <summary>
    /// R2 takes only one digest. That is the version's checksum, so that the copy keeps it, or else the MD5.
    /// </summary>
    private async Task<Piece> SendWholeAsync(CancellationToken token)
    {
        if (version.Checksum is not { IsComposite: false } sum || target.UnknownChecksums.ContainsKey(sum.Algorithm))
        {
            return await PutAsync(request, 0, version.SizeBytes, null, token);
        }

        Piece piece;
        try
        {
            piece = await PutAsync(request, 0, version.SizeBytes, sum, token);
        }
        catch (S3ClientException refusal) when (
            (int)refusal.Status is 400 or 501 || refusal.Code == "SignatureDoesNotMatch")
        {
            // Stores refuse an unknown checksum under many codes, and only a success without it shows the cause.
            piece = await PutAsync(request, 0, version.SizeBytes, null, token);
            if (refusal.Code is "BadDigest" or "IncompleteBody" or "RequestTimeout")
            {
                return piece;
            }
        }

        if (!piece.Answer.Checksums.Contains(sum.Value))
        {
            target.UnknownChecksums.TryAdd(sum.Algorithm, true);
        }

        return piece;
    }

    /// <summary>Returns null for a single request.</summary>
    private long[]? ChooseParts()
    {
        long[] own = [.. version.Parts.Select(part => part.SizeBytes)];
        if (own.Length > 0 && own.Sum() == version.SizeBytes && own.Max() <= PartBytesMax
            && own.SkipLast(1).All(size => size >= PartBytesMin) && (!target.NeedsEvenParts || AreEven(own)))
        {
            return own;
        }

        long even = Math.Max(EvenPartBytes, (version.SizeBytes / PartsMax) + 1);
        return version.SizeBytes <= (own.Length > 0 ? even : PartBytesMax) ? null :
        [
            .. Enumerable.Range(0, (int)((version.SizeBytes + even - 1) / even))
                .Select(index => Math.Min(even, version.SizeBytes - (index * even))),
        ];
    }

    private async Task<Piece> SendPartsAsync(long[] sizes, CancellationToken token)
    {
        if (_upload is null)
        {
            _parts.Clear();
            var begin = request with { Method = HttpMethod.Post, Query = [("uploads", "")] };
            var (_, begun) = await target.ReadAsync(begin, S3Target.StallLimit, token);
            string id = begun.Text("UploadId") ?? throw new IOException("the target names no upload");
            _upload = new ClientRequest(HttpMethod.Put, request.Path) { Query = [("uploadId", id)] };
        }

        while (_parts.Count < sizes.Length)
        {
            var part = _upload with { Query = [.. _upload.Query, ("partNumber", $"{_parts.Count + 1}")] };
            _parts.Add(await PutAsync(part, sizes.Take(_parts.Count).Sum(), sizes[_parts.Count], null, token));
        }

        var parts = new XElement("CompleteMultipartUpload", _parts.Select((part, index) =>
            new XElement("Part", new XElement("PartNumber", index + 1), new XElement("ETag", part.Answer.ETag))));
        var complete = _upload with { Method = HttpMethod.Post, Body = Encoding.UTF8.GetBytes(parts.ToString()) };
        var (answer, result) = await target.ReadAsync(complete, CompleteLimit, token);
        _upload = null;

        // Not every store derives the ETag from those of the parts.
        bool isProven = _parts.All(part => part.IsProven)
            && ((answer with { ETag = result.Text("ETag") }).HasETag(version.ETag)
                || (await target.SendAsync(new(HttpMethod.Head, request.Path), token)).LengthBytes == sizes.Sum());
        return new Piece(answer, isProven);
    }

    private async Task<Piece> PutAsync(
        ClientRequest put, long offset, long length, ObjectChecksum? sum, CancellationToken token)
    {
        byte[]? whole = length <= BufferedBytesMax ? new byte[length] : null;
        byte[] digest = await HashAsync(offset, length, whole, token);
        put = sum is null
            ? put.With("content-md5", Convert.ToBase64String(digest))
            : put.With($"x-amz-checksum-{sum.Algorithm.ToLowerInvariant()}", sum.Value);
        S3Target.Answer answer = await target.SendAsync(
            put with { Body = whole },
            token,
            whole is not null ? null : onProgress =>
                new StoredContent(stop => OpenAsync(offset, length, stop), length, onProgress));

        // Under a KMS key, the proof is that the target has checked the digest of the request.
        bool isChecked = answer.HidesMd5 && (sum is null || answer.Checksums.Contains(sum.Value));
        return new Piece(answer, isChecked || answer.HasETag(Convert.ToHexString(digest)));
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
            services.Root with { Exemption = PolicyExemption.Connection },
            new ReadRequest(bucket, $"{key}")
            {
                VersionId = VersionIds.Format(version),
                Range = (offset, offset + length - 1),
            },
            token);

    /// <param name="IsProven">Whether the answer shows that the target has the bytes that were sent.</param>
    private sealed record Piece(S3Target.Answer Answer, bool IsProven);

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
