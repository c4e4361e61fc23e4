using System.IO.Pipelines;

namespace Ambry.Gateway;

/// <summary>
/// An optional feature of a connection without TLS: content goes from the caller's memory to the socket, without a copy
/// into the server's buffers.
/// </summary>
public interface IDirectOutput
{
    /// <summary>
    /// Sends the bytes that the socket accepts now, and counts them as written to <paramref name="body"/>. Never waits,
    /// and keeps no reference to the content.
    /// </summary>
    /// <param name="body">The flushed body of an HTTP/1 response with a declared length.</param>
    /// <returns>The bytes sent; 0 if the socket is full or broken, or earlier bytes are still buffered.</returns>
    int TrySend(PipeWriter body, ReadOnlySpan<byte> content);

    /// <summary>Reports whether the client reads fast. The socket of a fast client buffers more unsent bytes.</summary>
    void SetPace(bool isFast)
    {
    }
}
