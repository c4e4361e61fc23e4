namespace Ambry.S3.Errors;

/// <summary>
/// Ends a request with an error document. Thrown only in Ambry.S3 and the Gateway; one middleware catches and writes
/// it.
/// </summary>
/// <param name="error">A row of the error table.</param>
/// <param name="message">Overrides the default; never contains paths, hosts or stack traces.</param>
public sealed class S3Exception(S3Error error, string? message = null) : Exception(message ?? error.Message)
{
    public S3Error Error { get; } = error;

    /// <summary>Additional elements of the document, such as UploadId or Region, in order.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Extras { get; init; } = [];

    /// <summary>Response headers, such as Content-Range on 416.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];
}
