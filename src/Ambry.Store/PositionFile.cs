using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Store;

/// <summary>
/// A few numbers that let long work continue after a restart. Losing them only repeats work, so a file that is missing,
/// damaged or of another store reads as empty. Layout: docs/formats.md, "Position files". One caller at a time.
/// </summary>
/// <param name="owner">The incarnation of the store that the numbers describe.</param>
public sealed class PositionFile(IDisk disk, string path, Guid owner)
{
    /// <summary>The most work that a crash repeats. A write costs two syncs.</summary>
    public static readonly TimeSpan SaveInterval = TimeSpan.FromMinutes(1);

    private const int HeaderBytes = 24;
    private const int FileBytesMax = 512;

    private static ReadOnlySpan<byte> Magic => "AMBRYPO1"u8;

    public async ValueTask<long[]> ReadAsync(CancellationToken token)
    {
        byte[] file;
        try
        {
            file = await disk.HasValidFileAsync(path, token)
                ? await disk.TryReadAllAsync(path, FileBytesMax, token) ?? []
                : [];
        }
        catch (Exception fault) when (fault is IOException or InvalidDataException)
        {
            return [];
        }

        long[] values = new long[Math.Max(0, file.Length - HeaderBytes) / sizeof(long)];
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = BinaryPrimitives.ReadInt64LittleEndian(file.AsSpan(HeaderBytes + (i * sizeof(long))));
        }

        return file.AsSpan().SequenceEqual(Encode(values)) ? values : [];
    }

    /// <exception cref="IOException">The disk is full or has failed. The former numbers stay.</exception>
    public ValueTask WriteAsync(long[] values, CancellationToken token) =>
        disk.WriteAtomicAsync(path, Encode(values), token);

    private byte[] Encode(long[] values)
    {
        int end = HeaderBytes + (values.Length * sizeof(long));
        byte[] file = new byte[end + sizeof(uint)];
        Magic.CopyTo(file);
        owner.TryWriteBytes(file.AsSpan(Magic.Length), bigEndian: true, out _);
        for (int i = 0; i < values.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(file.AsSpan(HeaderBytes + (i * sizeof(long))), values[i]);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(file.AsSpan(end), Crc32C.Compute(file.AsSpan(0, end)));
        return file;
    }
}
