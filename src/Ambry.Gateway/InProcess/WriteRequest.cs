using Ambry.Gateway.Operations;
using Ambry.S3.Operations;
using Ambry.S3.Tags;

namespace Ambry.Gateway.InProcess;

/// <summary>The arguments of <see cref="InProcessS3.WriteAsync"/>. Immutable.</summary>
/// <param name="Content">Is read to its end, and not disposed.</param>
public sealed record WriteRequest(string Bucket, string Key, Stream Content)
{
    /// <summary>Null if unknown. Content of another length is refused.</summary>
    public long? LengthBytes { get; init; }

    /// <summary>The names are without "x-amz-meta-".</summary>
    public IReadOnlyList<KeyValuePair<string, string>> UserMetadata { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> Tags { get; init; } = [];

    /// <summary>
    /// Further arguments of PutObject, such as Content-Type, If-None-Match, a checksum, an ACL, a lock or encryption.
    /// </summary>
    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    internal CallArguments ToArguments()
    {
        List<KeyValuePair<string, string>> headers =
        [
            .. Headers,
            .. UserMetadata.Select(item => KeyValuePair.Create(ObjectMetadata.UserPrefix + item.Key, item.Value)),
        ];
        if (Tags.Count > 0)
        {
            var pairs = Tags.Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Uri.EscapeDataString(tag.Value)}");
            headers.Add(new(TaggingHeader.Name, string.Join('&', pairs)));
        }

        if (LengthBytes is { } length)
        {
            headers.Add(new("Content-Length", $"{length}"));
        }

        return new(S3OperationKind.PutObject, Bucket, Key) { Headers = headers, Body = Content };
    }
}

/// <param name="VersionId">As a read shows it; null if the bucket never had versioning.</param>
/// <param name="ETag">Without quotes.</param>
public sealed record WrittenVersion(string? VersionId, string ETag, long SizeBytes);
