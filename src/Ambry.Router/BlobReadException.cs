namespace Ambry.Router;

/// <summary>The rest of a blob cannot be read. The caller must abort the transfer.</summary>
public sealed class BlobReadException(RouterError error, string message) : IOException(message)
{
    public RouterError Error { get; } = error;
}
