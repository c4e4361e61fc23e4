namespace Ambry.Faults.Load;

/// <summary>The expected state of a key. Immutable; every change creates a new instance.</summary>
/// <param name="Seed">The seed of the content.</param>
/// <param name="Size">Null when the object was deleted.</param>
/// <param name="QuietFrom">The timestamp after which no earlier attempt of the last change can still execute.</param>
internal sealed record StoredObject(int Seed, int? Size, long QuietFrom)
{
    /// <summary>Whether a change is in flight or has an unknown outcome.</summary>
    public bool IsOpen { get; init; }

    public byte[] ToBytes()
    {
        byte[] bytes = new byte[Size ?? 0];
        new Random(Seed).NextBytes(bytes);
        return bytes;
    }
}
