namespace Ambry.S3.Payload;

/// <summary>
/// Removes a body's framing. Returns 0 only at a valid end, and throws S3Exception when the body is truncated, too long
/// or incorrectly framed. One reader at a time.
/// </summary>
internal abstract class BodyReader : IDisposable
{
    /// <summary>The trailing checksum; available after a read has returned 0.</summary>
    public virtual string? TrailingChecksum => null;

    /// <param name="buffer">Not empty.</param>
    public abstract ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken);

    public virtual void Dispose()
    {
    }
}
