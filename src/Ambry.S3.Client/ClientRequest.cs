namespace Ambry.S3.Client;

/// <summary>A request before it is signed. Immutable, so it can be sent again.</summary>
/// <param name="Path">Not encoded and without the first slash, such as "bucket/a key".</param>
public sealed record ClientRequest(HttpMethod Method, string Path)
{
    /// <summary>Not encoded. A null value leaves the parameter out.</summary>
    public IReadOnlyList<(string Name, string? Value)> Query { get; init; } = [];

    /// <summary>With names in lower case. All are signed.</summary>
    public IReadOnlyList<(string Name, string Value)> Headers { get; init; } = [];

    /// <summary>For headers that are rewritten on the way, as Accept-Encoding is at GCS.</summary>
    public IReadOnlyList<(string Name, string Value)> UnsignedHeaders { get; init; } = [];

    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>
    /// Creates a streamed body instead, for each attempt. The signature does not cover it, so give it a Content-MD5.
    /// </summary>
    public Func<HttpContent>? Content { get; init; }

    /// <summary>Overrides the client's region. MinIO's admin API wants an empty one.</summary>
    public string? Region { get; init; }

    /// <summary>The service in the signature's scope.</summary>
    public string Service { get; init; } = "s3";

    public ClientRequest With(string header, string value) => this with { Headers = [.. Headers, (header, value)] };
}
