using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway;
using Ambry.S3.Checksums;
using Ambry.Tests.Objects.Lifecycle;

namespace Ambry.Tests.Gateway.Presigned;

/// <summary>A request. "{key}" stands for the key of an existing object, "{upload}" for an upload to it.</summary>
internal sealed record HeaderRequest(string Method, string Path = "/bucket/{key}", string? Body = null)
{
    public (string Name, string Value)[] Query { get; init; } = [];

    public (string Name, string Value)[] Headers { get; init; } = [];

    public HeaderRequest With(params (string, string)[] headers) => this with { Headers = [.. Headers, .. headers] };
}

/// <summary>A header with a value that changes the result of a request.</summary>
internal sealed record HeaderRow(HeaderRequest Request, string Name, string Value);

/// <summary>Every header that the gateway names. HeaderTableTests compares the table with the compiled code.</summary>
internal static class HeaderTable
{
    private const string Past = "Sun, 06 Nov 1994 08:49:37 GMT";
    private const string Now = "Mon, 23 Nov 2026 12:00:00 GMT";
    private const string Until = "2026-12-01T00:00:00Z";
    private const string Sse = "x-amz-server-side-encryption";
    private const string Lock = "x-amz-object-lock-";

    private const string DenyAll =
        """{"Statement": {"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "arn:aws:s3:::{key}"}}""";

    private static readonly string Rules = RuleXml.Document(RuleXml.Rule(RuleXml.Days(1), RuleXml.Prefix("none")));

    private static readonly HeaderRequest Get = new("GET");
    private static readonly HeaderRequest Put = new("PUT", Body: "new");
    private static readonly HeaderRequest Delete = new("DELETE");
    private static readonly HeaderRequest CreateBucket = new("PUT", "/{key}");
    private static readonly HeaderRequest Copy = new HeaderRequest("PUT").With(("x-amz-copy-source", "bucket/source"));
    private static readonly HeaderRequest Attributes = Get with { Query = [("attributes", "")] };
    private static readonly HeaderRequest Upload = new("POST") { Query = [("uploads", "")] };

    private static readonly HeaderRequest RenameTo =
        new("PUT", "/bucket/{key}-renamed") { Query = [("renameObject", "")] };

    private static readonly HeaderRequest Rename = RenameTo.With(("x-amz-rename-source", "{key}"));

    /// <summary>The headers that are no argument of an operation, with the reason.</summary>
    public static readonly Dictionary<string, string[]> Others = new()
    {
        ["They frame or route the message, and a parameter cannot replace them."] =
        [
            "Host", "Content-Length", "Transfer-Encoding", "Connection", "Keep-Alive", "Upgrade", "Expect",
            "x-ambry-timing", "x-amz-cf-id", "x-amz-request-route", "x-amz-trailer-signature",
        ],
        ["They describe the caller, who must not be able to claim them in a URL."] =
            ["User-Agent", "Origin", "X-Forwarded-For", "X-Forwarded-Proto"],
        ["They only show that a proxy sent the request."] =
            ["X-Real-IP", "X-Client-IP", "X-Original-URL", "X-Envoy-Internal", "X-Varnish", "Via", "Forwarded"],
        ["Only the check of a signature reads them."] =
            ["Accept-Encoding", "x-amz-user-agent", "X-Forwarded-Host", "X-Forwarded-Port", "X-Forwarded-Prefix"],
        ["They are in a scanner's answer, not in a request."] =
            ["X-Virus-ID", "X-Infection-Found", "X-Blocked-Reason", "X-Violations-Found"],
        ["It only shows that an SDK sent the request."] = ["amz-sdk-invocation-id"],
        ["They belong to the signature."] =
        [
            "Authorization", "Date", "x-amz-algorithm", "x-amz-credential", "x-amz-date", "x-amz-expires",
            "x-amz-security-token", "x-amz-signature", "x-amz-signedheaders",
        ],
        ["They belong to responses."] =
        [
            "Accept-Ranges", "Allow", "Content-Range", "ETag", "Last-Modified", "Location", "Server-Timing",
            "x-amz-abort-date", "x-amz-abort-rule-id", "x-amz-access-point-alias", "x-amz-bucket-arn",
            "x-amz-bucket-region", "x-amz-copy-source-version-id", "x-amz-delete-marker", "x-amz-expiration",
            "x-amz-error-code", "x-amz-error-message",
            "x-amz-id-2", "x-amz-mp-parts-count", "x-amz-object-size", "x-amz-request-id", "x-amz-tagging-count",
            "x-amz-version-id", "x-amz-replication-status", "X-Accel-Buffering", "x-minio-origin-endpoint",
            "x-minio-replication-ready", "x-minio-config-applied", "x-ambry-copies",
        ],
        ["They need a target or the feed, and the tests of those cover them."] =
            ["Accept", "Last-Event-ID", "x-ambry-replica", "x-amz-skip-destination-validation"],
        ["Another store's replication sends them as headers, and the suite `targets` covers them."] =
        [
            "x-ambry-own-target", "x-amz-server-side-encryption-customer", "x-minio-replication-actual-object-size",
            "x-minio-replication-server-side-encryption", "x-minio-source-deletemarker", "x-minio-source-etag",
            "x-minio-source-mtime", "x-minio-source-proxy-request", "x-minio-source-replication-check",
            "x-minio-source-replication-request",
        ],
        ["They are MinIO's, and a parameter of such a name is refused."] =
        [
            "x-minio-force-delete", "x-minio-force-create", "x-minio-extract", "x-minio-check-replication-ready",
            "x-minio-tagging-proxied", "x-minio-source-replication-tagging-timestamp",
            "x-minio-source-replication-retention-timestamp", "x-minio-source-replication-legalhold-timestamp",
        ],
        ["They unpack an archive, which a presigned URL cannot."] =
            ["x-amz-meta-snowball-auto-extract", "x-amz-meta-minio-snowball-prefix"],
        ["They are parameters, or belong to forms."] = ["content-length-range", "x-id", "x-ignore-"],
    };

    public static readonly HeaderRow[] Rows =
    [
        new(Put, "Cache-Control", "max-age=60"),
        new(Put, "Content-Disposition", "attachment; filename=\"a b\""),
        new(Put, "Content-Encoding", "gzip"),
        new(Put, "Content-Language", "de"),
        new(Put, "Content-MD5", Convert.ToBase64String(new byte[16])),
        new(Put, "Content-Type", "text/plain"),
        new(Put, "Expires", Now),
        new(Put, "If-Match", "\"x\""),
        new(Put, "If-None-Match", "*"),
        new(Put, "If-Unmodified-Since", Past),
        new(Delete, "If-Match", "\"x\""),
        new(Get, "If-Match", "\"x\""),
        new(Get, "If-None-Match", "*"),
        new(Get, "If-Modified-Since", Now),
        new(Get, "If-Unmodified-Since", Past),
        new(Get, "Range", "bytes=1-1"),
        new(Get.With(("Range", "bytes=1-1")), "If-Range", "\"x\""),
        new(Get, "x-amz-checksum-mode", "ENABLED"),
        new(Put, "x-amz-meta-a", "b c"),
        new(Put, "x-amz-tagging", "a=b&c=d"),
        new(Put, "x-amz-storage-class", "STANDARD_IA"),
        new(Put, "x-amz-website-redirect-location", "/elsewhere"),
        new(Put, "x-amz-write-offset-bytes", "3"),
        new(Put, "x-amz-expected-bucket-owner", GatewayWorld.Stranger.AccountId),
        new(Put, "x-amz-acl", "public-read"),
        .. ((string[])["read", "write", "read-acp", "write-acp", "full-control"])
            .Select(permission => new HeaderRow(Put, $"x-amz-grant-{permission}", "id=stranger")),

        // The body.
        new(Put, "x-amz-content-sha256", new string('0', 64)),
        new(Put, "x-amz-trailer", "x-amz-checksum-crc32"),
        new(
            (Put with { Body = "1\r\na\r\n0\r\n\r\n" })
                .With(("x-amz-content-sha256", "STREAMING-UNSIGNED-PAYLOAD-TRAILER")),
            "x-amz-decoded-content-length",
            "1"),
        .. Enum.GetValues<ChecksumAlgorithm>().Select(algorithm => new HeaderRow(
            Put,
            ChecksumAlgorithms.HeaderName(algorithm),
            Convert.ToBase64String([.. Enumerable.Repeat((byte)1, ChecksumAlgorithms.DigestSizeBytes(algorithm))]))),
        new(Put, "x-amz-sdk-checksum-algorithm", "CRC7"),

        // Encryption and locks.
        new(Put, Sse, "AES256"),
        new(Put.With((Sse, "aws:kms")), Sse + "-aws-kms-key-id", "unknown"),
        new(Put.With((Sse, "aws:kms")), Sse + "-context", "eyJhIjoiYiJ9"),
        new(Put.With((Sse, "aws:kms")), Sse + "-bucket-key-enabled", "true"),
        .. CustomerKeyRows(Put, Sse),
        .. CustomerKeyRows(Copy, "x-amz-copy-source-server-side-encryption"),
        new(Put.With((Lock + "retain-until-date", Until)), Lock + "mode", "GOVERNANCE"),
        new(Put.With((Lock + "mode", "GOVERNANCE")), Lock + "retain-until-date", Until),
        new(Put, Lock + "legal-hold", "ON"),
        new(Put, Lock + "event-hold", "ON"),
        new(Delete with { Query = [("versionId", "{version}")] }, "x-amz-bypass-governance-retention", "true"),

        // Copies, renames and deletes.
        new(Put with { Body = "" }, "x-amz-copy-source", "bucket/source"),
        .. SourceConditionRows(Copy, "x-amz-copy-source"),
        new(Copy, "x-amz-source-expected-bucket-owner", GatewayWorld.Stranger.AccountId),
        new(Copy.With(("x-amz-meta-a", "b")), "x-amz-metadata-directive", "REPLACE"),
        new(Copy.With(("x-amz-tagging", "a=b")), "x-amz-tagging-directive", "REPLACE"),
        new(RenameTo, "x-amz-rename-source", "{key}"),
        .. SourceConditionRows(Rename, "x-amz-rename-source"),
        new(Rename, "x-amz-client-token", "no token"),
        new(Delete, "x-amz-if-match-size", "99"),
        new(Delete, "x-amz-if-match-last-modified-time", Past),

        // Multipart uploads and attributes.
        new(Upload, "x-amz-checksum-algorithm", "CRC32"),
        new(Upload.With(("x-amz-checksum-algorithm", "CRC32")), "x-amz-checksum-type", "FULL_OBJECT"),
        new(Copy with { Query = [("partNumber", "1"), ("uploadId", "{upload}")] }, "x-amz-copy-source-range", "0"),
        new(Delete with { Query = [("uploadId", "{upload}")] }, "x-amz-if-match-initiated-time", Past),
        new(
            new("POST")
            {
                Query = [("uploadId", "{upload}")],
                Body = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{part}</ETag></Part>"
                    + "</CompleteMultipartUpload>",
            },
            "x-amz-mp-object-size",
            "99"),
        new(Attributes, "x-amz-object-attributes", "ObjectSize"),
        new(Attributes.With(("x-amz-object-attributes", "ObjectParts")), "x-amz-max-parts", "many"),
        new(Attributes.With(("x-amz-object-attributes", "ObjectParts")), "x-amz-part-number-marker", "last"),

        // Buckets and accounts.
        new(CreateBucket, "x-amz-object-ownership", "Nobody"),
        new(CreateBucket, "x-amz-bucket-object-lock-enabled", "perhaps"),
        new(CreateBucket, "x-amz-bucket-namespace", "account-regional"),
        new(
            new("PUT", "/bucket", Rules)
            {
                Query = [("lifecycle", "")],
                Headers = [("Content-MD5", Md5Of(Encoding.UTF8.GetBytes(Rules)))],
            },
            "x-amz-transition-default-minimum-object-size",
            "varies_by_storage_class"),
        new(
            new("PUT", "/{key}", DenyAll) { Query = [("policy", "")] },
            "x-amz-confirm-remove-self-bucket-access",
            "true"),
        new(
            new("GET", "/v20180820/configuration/publicAccessBlock"),
            "x-amz-account-id",
            GatewayOptions.DefaultAccountId),
    ];

    private static string Md5Of(byte[] bytes) =>
        Convert.ToBase64String(CryptographicOperations.HashData(HashAlgorithmName.MD5, bytes));

    private static HeaderRow[] SourceConditionRows(HeaderRequest request, string prefix) =>
    [
        new(request, prefix + "-if-match", "\"x\""),
        new(request, prefix + "-if-none-match", "*"),
        new(request, prefix + "-if-modified-since", Now),
        new(request, prefix + "-if-unmodified-since", Past),
    ];

    private static IEnumerable<HeaderRow> CustomerKeyRows(HeaderRequest request, string prefix)
    {
        byte[] key = new byte[32];
        (string Name, string Value)[] all =
        [
            (prefix + "-customer-algorithm", "AES256"),
            (prefix + "-customer-key", Convert.ToBase64String(key)),
            (prefix + "-customer-key-MD5", Md5Of(key)),
        ];
        return all.Select(one => new HeaderRow(request.With([.. all.Where(h => h != one)]), one.Name, one.Value));
    }
}
