using Ambry.S3.Operations;

namespace Ambry.Gateway.InProcess;

/// <summary>The arguments of <see cref="InProcessS3.ReadAsync"/>. Immutable.</summary>
public sealed record ReadRequest(string Bucket, string Key)
{
    /// <summary>Null for the current version.</summary>
    public string? VersionId { get; init; }

    /// <summary>The first and the last byte to read; null for all. The range may extend past the end.</summary>
    public (long First, long Last)? Range { get; init; }

    /// <summary>Further arguments of GetObject, such as If-Match or a customer-provided key.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    internal CallArguments ToArguments() =>
        new(S3OperationKind.GetObject, Bucket, Key) { VersionId = VersionId, Headers = ToHeaders() };

    private IEnumerable<KeyValuePair<string, string>> ToHeaders() => Range switch
    {
        null => Headers,
        var (first, last) when first >= 0 && first <= last => Headers.Append(new("Range", $"bytes={first}-{last}")),

        // HTTP ignores a malformed range and returns everything.
        _ => throw new ArgumentException($"{Range} is not a range of bytes."),
    };
}
