namespace Ambry.Access.Records;

/// <summary>
/// One finished request, or one key of a bulk delete or of a lifecycle pass. It never holds a secret, a signature or a
/// token. Its texts come from clients, so a reader escapes them. Immutable.
/// </summary>
/// <param name="Time">When the request ended.</param>
/// <param name="Api">s3, iam (with STS and MinIO's admin API), admin or lifecycle.</param>
/// <param name="Principal">The caller's name; "anonymous" unless it was authenticated.</param>
public sealed record AccessRecord(DateTimeOffset Time, string Api, string Operation, string Principal, int Status)
{
    /// <summary>The status of a request whose client left first, as nginx logs it. It may have taken effect.</summary>
    public const int ClientGoneStatus = 499;

    private const string RootAccount = "000000000000";

    public string? Error { get; init; }

    public string? Arn { get; init; }

    /// <summary>The number of the caller's account.</summary>
    public string? Account { get; init; }

    public string? AccessKey { get; init; }

    public string? Address { get; init; }

    public string? Method { get; init; }

    public string? Bucket { get; init; }

    public string? Key { get; init; }

    /// <summary>The version that was read, written or removed.</summary>
    public string? VersionId { get; init; }

    public bool IsDeleteMarker { get; init; }

    /// <summary>Set for a copy and a rename.</summary>
    public string? SourceBucket { get; init; }

    public string? SourceKey { get; init; }

    public string? SourceVersionId { get; init; }

    /// <summary>The subject of an IAM or admin call, a listing's prefix, or the id of a lifecycle rule.</summary>
    public string? Detail { get; init; }

    /// <summary>Whether this is one key of a larger operation. It then does not count as a request.</summary>
    public bool IsItem { get; init; }

    public long BytesIn { get; init; }

    public long BytesOut { get; init; }

    public long Microseconds { get; init; }

    public string? RequestId { get; init; }

    public string? UserAgent { get; init; }

    /// <summary>Bounds a client's text, without splitting a surrogate pair. Returns null for an empty text.</summary>
    public static string? Cut(string? text, int lengthMax = 256) =>
        string.IsNullOrEmpty(text) ? null
        : text.Length <= lengthMax ? text
        : text[..(char.IsHighSurrogate(text[lengthMax - 1]) ? lengthMax - 1 : lengthMax)];

    /// <summary>A response can fail after its status was sent. 304 has an error code but is no failure.</summary>
    public bool HasFailed() => Status >= 400 || (Error is not null && Status != 304);

    /// <summary>Each tenant chooses its own names, so those are shown as ARNs.</summary>
    public string DescribeCaller() => Account is null or RootAccount ? Principal : Arn ?? Principal;

    /// <summary>Describes the resources of the request in one line.</summary>
    public string DescribeTarget() => string.Join(' ', new[]
    {
        Key is null ? Bucket : $"{Bucket}/{Key}",
        VersionId is null ? null : $"({(IsDeleteMarker ? "delete marker" : "version")} {VersionId})",
        SourceKey is null ? null : $"from {SourceBucket}/{SourceKey}",
        Detail,
    }.OfType<string>());
}
