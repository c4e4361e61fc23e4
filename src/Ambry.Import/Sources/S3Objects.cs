using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Xml.Linq;
using Ambry.Metadata;
using Ambry.S3.Checksums;
using Ambry.S3.Client;

namespace Ambry.Import.Sources;

/// <summary>Reads the content and the attributes of an S3 source's versions. Thread safe.</summary>
internal sealed class S3Objects(S3Calls calls)
{
    public const string EncryptionHeader = "x-amz-server-side-encryption";

    private const int PartsMax = 10_000;

    /// <summary>Each part costs a request before the first byte.</summary>
    private const int AwaitedPartsMax = 100;

    /// <summary>Without it, R2 and GCS unpack an object that is stored as gzip. GCS rewrites the header.</summary>
    private static readonly (string, string) AsStored = ("accept-encoding", "gzip");

    private static readonly (string, string) WithChecksum = ("x-amz-checksum-mode", "ENABLED");

    // The buckets in which a missing count means no tags. AWS also omits it for keys that may not read tags.
    private readonly ConcurrentDictionary<string, bool> _countsTags = [];
    private volatile bool _lacksTags;

    public async Task<SourceObject> OpenAsync(
        SourceBucket bucket, SourceVersion version, bool withContent, CancellationToken token)
    {
        // The parts are read first, so that the content's connection does not wait for thousands of requests.
        IReadOnlyList<PartSummary> parts = withContent ? await ReadPartsAsync(bucket, version, token) : [];
        var request = RequestOf(withContent ? HttpMethod.Get : HttpMethod.Head, bucket, version) with
        {
            Headers = [WithChecksum],
        };
        HttpResponseMessage? response = await GetAsStoredAsync(bucket, version, request, version.SizeBytes, token);
        try
        {
            Dictionary<string, string> headers = HeadersOf(response);
            string? etag = ETagOf(headers);
            if (response.Content.Headers.ContentLength is { } length && length != version.SizeBytes
                || (version is { Id: null, ETag.Length: > 0 } && !headers.ContainsKey(EncryptionHeader)
                    && etag != version.ETag))
            {
                throw SourceException.Changed();
            }

            SourceLabels labels = await ReadLabelsAsync(bucket, version, headers, token);
            Stream content = Stream.Null;
            if (withContent)
            {
                content = Resume(bucket, version with { ETag = etag ?? "" }, response, 0, version.SizeBytes);
                response = null;
            }

            return new SourceObject(headers, labels, content)
            {
                Parts = parts,
                Checksums = [.. ChecksumsOf(headers).Select(sum => AsOfObject(sum, headers)), .. GoogleCrcOf(headers)],
                ETag = etag,
            };
        }
        finally
        {
            response?.Dispose();
        }
    }

    public async Task<Stream> OpenRangeAsync(
        SourceBucket bucket, SourceVersion version, long offset, long length, CancellationToken token) =>
        Resume(bucket, version, await GetRangeAsync(bucket, version, offset, offset + length, token), offset, length);

    /// <param name="headers">Those of a GET, which save requests; null if there was none.</param>
    public async Task<SourceLabels> ReadLabelsAsync(
        SourceBucket bucket, SourceVersion version, Dictionary<string, string>? headers, CancellationToken token)
    {
        var tags = await ReadTagsAsync(bucket, version, headers, token);
        if (!bucket.HasLock)
        {
            return new SourceLabels(tags, default);
        }

        // A missing header proves nothing: it is also missing without the permission.
        string? mode = headers?.GetValueOrDefault("x-amz-object-lock-mode");
        string? until = headers?.GetValueOrDefault("x-amz-object-lock-retain-until-date");
        if (mode is null && await ReadDocumentAsync(bucket, version, "retention", token) is { } retention)
        {
            (mode, until) = (retention.Text("Mode"), retention.Text("RetainUntilDate"));
        }

        string? hold = headers?.GetValueOrDefault("x-amz-object-lock-legal-hold")
            ?? (await ReadDocumentAsync(bucket, version, "legal-hold", token))?.Text("Status");
        return new SourceLabels(tags, ToLock(mode, until, hold));
    }

    public static ObjectLock ToLock(string? mode, string? until, string? hold) => new(
        ToRetention(mode, until),
        string.IsNullOrEmpty(hold) ? null : hold.Equals("ON", StringComparison.OrdinalIgnoreCase));

    public static ClientRequest RequestOf(
        HttpMethod method, SourceBucket bucket, SourceVersion version, params (string, string?)[] query) =>
        new(method, $"{bucket.Name}/{version.Key}")
        {
            Query = [("versionId", bucket.HasVersions ? version.Id ?? "null" : null), .. query],
            UnsignedHeaders = [AsStored],
        };

    public static Dictionary<string, string> HeadersOf(HttpResponseMessage response) =>
        response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated).ToDictionary(
            header => header.Key, header => string.Join(',', header.Value), StringComparer.OrdinalIgnoreCase);

    /// <summary>A proxy that may recode the content makes the ETag a weak one.</summary>
    public static string? ETagOf(Dictionary<string, string> headers) =>
        headers.GetValueOrDefault("ETag") is { } etag ? (etag is ['W', '/', ..] ? etag[2..] : etag).Trim('"') : null;

    private static IEnumerable<ObjectChecksum> ChecksumsOf(Dictionary<string, string> headers) =>
        from algorithm in ChecksumAlgorithms.All
        let sum = headers.GetValueOrDefault(ChecksumAlgorithms.HeaderName(algorithm), "")
        where sum.Length > 0
        select new ObjectChecksum(ChecksumAlgorithms.Name(algorithm), sum, sum.Contains('-'));

    /// <summary>It is the only digest of an object that GCS has composed.</summary>
    private static IEnumerable<ObjectChecksum> GoogleCrcOf(Dictionary<string, string> headers) =>
        from hash in headers.GetValueOrDefault("x-goog-hash", "").Split(',', StringSplitOptions.TrimEntries)
        where hash.StartsWith("crc32c=", StringComparison.Ordinal)
        select new ObjectChecksum("CRC32C", hash["crc32c=".Length..]);

    /// <summary>
    /// Garage does not mark the checksum of a multipart object as composite. Taken for one of the whole content, it
    /// would fail every client that checks it.
    /// </summary>
    private static ObjectChecksum AsOfObject(ObjectChecksum checksum, Dictionary<string, string> headers) =>
        checksum is { IsComposite: false, Algorithm: not "CRC64NVME" } && ETagOf(headers)?.Split('-') is [_, var parts]
        && headers.GetValueOrDefault("x-amz-checksum-type") != "FULL_OBJECT"
            ? new ObjectChecksum(checksum.Algorithm, $"{checksum.Value}-{parts}", IsComposite: true)
            : checksum;

    private static Retention? ToRetention(string? mode, string? until) => string.IsNullOrEmpty(mode) ? null
        : DateTimeOffset.TryParse(until, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? new Retention(
                !mode.Equals("GOVERNANCE", StringComparison.OrdinalIgnoreCase), SourceVersion.ToMilliseconds(time))
            : throw SourceException.Refused($"its retention has the date '{until}'");

    private static SourceException Translate(S3ClientException refusal) => refusal switch
    {
        { Code: "InvalidObjectState" } =>
            SourceException.Refused("it is archived at the source; restore it there, and import again"),
        { Status: HttpStatusCode.NotFound or HttpStatusCode.PreconditionFailed, Code: not "NoSuchBucket" } =>
            SourceException.Changed(),
        { Status: HttpStatusCode.BadRequest } when refusal.Message.Contains("Server Side Encryption") =>
            SourceException.Refused(
                "it is encrypted with a customer's key (SSE-C); a client with the key must copy it"),
        _ => SourceException.Refused(S3Calls.Describe(refusal)),
    };

    private async Task<HttpResponseMessage> SendAsync(
        SourceBucket bucket, ClientRequest request, CancellationToken token)
    {
        try
        {
            return await calls.RunOnObjectAsync(bucket.Name, stop => calls.Client.OpenAsync(request, stop), token);
        }
        catch (S3ClientException refusal)
        {
            throw Translate(refusal);
        }
    }

    /// <summary>A proxy may pack a plain object for a caller that accepts gzip. The length or ETag shows it.</summary>
    private async Task<HttpResponseMessage> GetAsStoredAsync(
        SourceBucket bucket, SourceVersion version, ClientRequest request, long length, CancellationToken token)
    {
        HttpResponseMessage packed = await SendAsync(bucket, request, token);
        if (packed.Content.Headers.ContentLength == length
            || !packed.Content.Headers.NonValidated.Contains("Content-Encoding"))
        {
            return packed;
        }

        bool isRecoded = HeadersOf(packed).GetValueOrDefault("ETag")?.Trim('"') != version.ETag;
        packed.Dispose();
        HttpResponseMessage plain = await SendAsync(bucket, request with { UnsignedHeaders = [] }, token);
        if (isRecoded || plain.Content.Headers.ContentLength == length)
        {
            return plain;
        }

        plain.Dispose();
        return await SendAsync(bucket, request, token);
    }

    private ResumingStream Resume(
        SourceBucket bucket, SourceVersion version, HttpResponseMessage first, long offset, long length) => new(
        first, length, (read, token) => GetRangeAsync(bucket, version, offset + read, offset + length, token), calls);

    private async Task<HttpResponseMessage> GetRangeAsync(
        SourceBucket bucket, SourceVersion version, long offset, long end, CancellationToken token)
    {
        var request = RequestOf(HttpMethod.Get, bucket, version) with
        {
            Headers = [("range", $"bytes={offset}-{end - 1}"), ("if-match", $"\"{version.ETag}\"")],
        };
        HttpResponseMessage response = await GetAsStoredAsync(bucket, version, request, end - offset, token);
        if ((response.Content.Headers.ContentRange?.From ?? 0) == offset
            && response.Content.Headers.ContentLength == end - offset)
        {
            return response;
        }

        response.Dispose();
        throw SourceException.Refused("the source does not return the requested range");
    }

    /// <summary>Empty if the object has no parts, or the source does not show them.</summary>
    private async Task<IReadOnlyList<PartSummary>> ReadPartsAsync(
        SourceBucket bucket, SourceVersion version, CancellationToken token)
    {
        string etag = version.ETag;
        if (etag.Length == 0)
        {
            using var whole = await SendAsync(bucket, RequestOf(HttpMethod.Head, bucket, version), token);
            etag = ETagOf(HeadersOf(whole)) ?? "";
        }

        if (etag.Split('-') is not [_, var suffix] || !int.TryParse(suffix, out int count)
            || count > (version.IsAwaited ? AwaitedPartsMax : PartsMax))
        {
            return [];
        }

        List<PartSummary> parts = [];
        long bytes = 0;
        try
        {
            while (parts.Count < count && bytes <= version.SizeBytes)
            {
                // SeaweedFS ignores the part number of a HEAD. The body of its GET is left unread.
                HttpMethod method = bucket.IsSeaweed ? HttpMethod.Get : HttpMethod.Head;
                var request = RequestOf(method, bucket, version, ("partNumber", $"{parts.Count + 1}"));
                using var head = await SendAsync(bucket, request with { Headers = [WithChecksum] }, token);
                string? checksum = ChecksumsOf(HeadersOf(head)).FirstOrDefault(sum => !sum.IsComposite)?.Value;
                parts.Add(new PartSummary(parts.Count + 1, head.Content.Headers.ContentLength ?? 0, checksum));
                bytes += parts[^1].SizeBytes;
            }
        }
        catch (SourceException fault) when (fault.Fault != SourceFault.Unavailable)
        {
            // The request for the content shows whether the object itself is readable.
            return [];
        }

        return parts.Count == count && bytes == version.SizeBytes ? parts : [];
    }

    private async Task<IReadOnlyList<KeyValuePair<string, string>>?> ReadTagsAsync(
        SourceBucket bucket, SourceVersion version, Dictionary<string, string>? headers, CancellationToken token)
    {
        bool isCounted = headers?.GetValueOrDefault("x-amz-tagging-count") is not (null or "0");
        if (_lacksTags || (headers is not null && !isCounted && _countsTags.GetValueOrDefault(bucket.Name)))
        {
            return _lacksTags ? null : [];
        }

        XElement? tagging = await ReadDocumentAsync(bucket, version, "tagging", token);
        if (_lacksTags || (tagging is null && bucket.DeniesTags))
        {
            return null;
        }

        List<KeyValuePair<string, string>> tags =
        [
            .. (tagging?.Children("TagSet") ?? []).SelectMany(set => set.Children("Tag"))
                .Select(tag => KeyValuePair.Create(tag.Text("Key") ?? "", tag.Text("Value") ?? "")),
        ];
        if (isCounted || bucket.CountsTags)
        {
            _countsTags[bucket.Name] = true;
        }

        return tags;
    }

    /// <summary>Null if the version has no such document.</summary>
    private async Task<XElement?> ReadDocumentAsync(
        SourceBucket bucket, SourceVersion version, string name, CancellationToken token)
    {
        try
        {
            ClientRequest request = RequestOf(HttpMethod.Get, bucket, version, (name, ""));
            return await calls.RunOnObjectAsync(
                bucket.Name, stop => calls.Client.ReadDocumentAsync(request, stop), token);
        }
        catch (S3ClientException refusal) when (name == "tagging" && refusal.Status == HttpStatusCode.NotImplemented)
        {
            _lacksTags = true;
            return null;
        }
        catch (S3ClientException refusal) when (refusal.Code is "NoSuchObjectLockConfiguration"
            or "ObjectLockConfigurationNotFoundError" or "NoSuchObjectLegalHold" or "NoSuchTagSet"
            || (name == "tagging" && bucket.DeniesTags && refusal.Status == HttpStatusCode.Forbidden))
        {
            return null;
        }
        catch (S3ClientException refusal)
        {
            SourceException fault = Translate(refusal);
            throw new SourceException(fault.Fault, $"its {name} cannot be read: {fault.Message}");
        }
    }
}
