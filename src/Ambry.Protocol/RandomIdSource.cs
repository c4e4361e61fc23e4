using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Ambry.Protocol;

/// <summary>
/// Ids from the operating system's random generator, fetched in batches: each call costs a lock and a system call, and
/// every request takes an id or two. Thread safe: each thread has its own buffer.
/// </summary>
public sealed class RandomIdSource : IIdSource
{
    private const int IdBytes = 16;
    private const int SupplyBytes = 32 * IdBytes;

    [ThreadStatic]
    private static byte[]? _supply;

    [ThreadStatic]
    private static int _left;

    public Guid NextId()
    {
        Span<byte> bytes = stackalloc byte[IdBytes];
        Take(bytes);
        return new Guid(bytes);
    }

    public int NextInt(int exclusiveMax)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(exclusiveMax);
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        Take(bytes);

        // The high half of the product is uniform to within one part in four billion.
        return (int)Math.BigMul(BinaryPrimitives.ReadUInt64LittleEndian(bytes), (ulong)exclusiveMax, out _);
    }

    private static void Take(Span<byte> bytes)
    {
        byte[] supply = _supply ??= new byte[SupplyBytes];
        if (_left < bytes.Length)
        {
            RandomNumberGenerator.Fill(supply);
            _left = SupplyBytes;
        }

        _left -= bytes.Length;
        Span<byte> taken = supply.AsSpan(_left, bytes.Length);
        taken.CopyTo(bytes);

        // Erase the used bytes, because some ids must be unguessable.
        taken.Clear();
    }
}
