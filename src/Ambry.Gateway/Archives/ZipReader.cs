using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using System.Text.Unicode;
using Ambry.S3.Checksums;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Archives;

/// <summary>A file as the central directory of a ZIP archive describes it.</summary>
/// <param name="Name">In UTF-8.</param>
/// <param name="Method">The compression method; -1 for a file with a password.</param>
/// <param name="Offset">The place of its local header.</param>
internal sealed record ZipEntry(byte[] Name, int Method, uint Crc, long SizeBytes, long PackedBytes, long Offset);

/// <summary>
/// Reads a ZIP archive by ranges, after PKWARE's APPNOTE. Unlike .NET's reader it keeps no directory, so its memory
/// does not depend on the archive. A defect is an S3Exception. One reader at a time.
/// </summary>
/// <param name="open">Opens a range, given by offset and length, that is within the archive and not empty.</param>
internal sealed class ZipReader(long sizeBytes, Func<long, long, Task<Stream>> open, CancellationToken token)
{
    /// <summary>The buffers, and the state of the decompressor.</summary>
    public const int MemoryBytes = 384 * 1024;

    /// <summary>Every request reads the directory. This size holds about 300,000 files.</summary>
    private const int DirectoryBytesMax = 32 * 1024 * 1024;

    private const int EndBytes = 22;
    private const int LocatorBytes = 20;
    private const int LongEndBytes = 56;
    private const int EntryBytes = 46;
    private const int LocalHeaderBytes = 30;
    private const int Stored = 0;
    private const int Deflated = 8;

    private static readonly Encoding OldNames = CodePagesEncodingProvider.Instance.GetEncoding(437)!;

    private readonly byte[] _buffer = new byte[LocatorBytes + EndBytes + ushort.MaxValue];

    /// <summary>Lists the files, without folders, in the order of the directory.</summary>
    public async IAsyncEnumerable<ZipEntry> ListAsync()
    {
        var (offset, left, shift) = await FindDirectoryAsync();
        ArchiveInput.Require(left <= DirectoryBytesMax, "its directory is larger than 32 MiB");
        await using var directory = new BufferedStream(await OpenAsync(offset + shift, left), 64 * 1024);
        while (left > 0)
        {
            await directory.FillAsync(_buffer.AsMemory(0, EntryBytes), token);
            int rest = ShortAt(28) + ShortAt(30) + ShortAt(32);
            ArchiveInput.Require(Has(0, "PK\x01\x02"u8) && EntryBytes + rest <= _buffer.Length, "an entry is damaged");
            await directory.FillAsync(_buffer.AsMemory(EntryBytes, rest), token);
            left -= EntryBytes + rest;
            if (ParseEntry(shift) is { Name: [.., not (byte)'/'] } entry)
            {
                yield return entry;
            }
        }
    }

    /// <summary>Yields a file's content. The last block comes only if the checksum is right.</summary>
    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(ZipEntry entry)
    {
        if (entry.Method is not (Stored or Deflated))
        {
            throw new S3Exception(S3Errors.NotImplemented, "The file has a password, or a compression but Deflate.");
        }

        await LoadAsync(entry.Offset, LocalHeaderBytes);
        ArchiveInput.Require(Has(0, "PK\x03\x04"u8), "a file's header is damaged");
        long start = entry.Offset + LocalHeaderBytes + ShortAt(26) + ShortAt(28);
        var packed = await OpenAsync(start, entry.PackedBytes);
        await using var content =
            entry.Method == Stored ? packed : new DeflateStream(packed, CompressionMode.Decompress);
        using var hasher = new ChecksumHasher(ChecksumAlgorithm.Crc32);
        long left = entry.SizeBytes;
        do
        {
            var block = _buffer.AsMemory(0, (int)Math.Min(left, _buffer.Length));
            await content.FillAsync(block, token);
            hasher.Append(block.Span);
            left -= block.Length;
            ArchiveInput.Require(left > 0 || CrcOf(hasher) == entry.Crc, "a file has the wrong checksum");
            yield return block;
        }
        while (left > 0);
    }

    private static uint CrcOf(ChecksumHasher hasher)
    {
        Span<byte> digest = stackalloc byte[sizeof(uint)];
        hasher.GetCurrent(digest);
        return BinaryPrimitives.ReadUInt32BigEndian(digest);
    }

    /// <summary>The shift is the length of a program in front of the archive, which its offsets leave out.</summary>
    private async Task<(long Offset, long Length, long Shift)> FindDirectoryAsync()
    {
        int tail = (int)Math.Min(sizeBytes, _buffer.Length);
        await LoadAsync(sizeBytes - tail, tail);
        int end = tail - EndBytes;
        while (end >= 0 && !(Has(end, "PK\x05\x06"u8) && end + EndBytes + ShortAt(end + 20) <= tail))
        {
            end--;
        }

        ArchiveInput.Require(end >= 0, "it is no ZIP file");
        if (end >= LocatorBytes && Has(end - LocatorBytes, "PK\x06\x07"u8))
        {
            await LoadAsync(LongAt(end - LocatorBytes + 8), LongEndBytes);
            ArchiveInput.Require(Has(0, "PK\x06\x06"u8), "its end is damaged");
            return (LongAt(48), LongAt(40), 0);
        }

        var (length, offset) = (IntAt(end + 12), IntAt(end + 16));
        ArchiveInput.Require(length >= (long)EntryBytes * ShortAt(end + 10), "its end is damaged");
        return (offset, length, sizeBytes - tail + end - length - offset);
    }

    private ZipEntry ParseEntry(long shift)
    {
        var name = _buffer.AsSpan(EntryBytes, ShortAt(28));
        int at = EntryBytes + name.Length;
        int end = at + ShortAt(30);

        // The extra field 1 has those numbers that do not fit into 32 bits, in the order in which they are read here.
        while (at + 4 <= end && ShortAt(at) != 1)
        {
            at += 4 + ShortAt(at + 2);
        }

        at += 4;
        return new ZipEntry(
            Utf8.IsValid(name) ? name.ToArray() : Encoding.UTF8.GetBytes(OldNames.GetString(name)),
            (ShortAt(8) & 1) == 0 ? ShortAt(10) : -1,
            IntAt(16),
            Widen(IntAt(24)),
            Widen(IntAt(20)),
            Widen(IntAt(42)) + shift);

        long Widen(uint value)
        {
            if (value != uint.MaxValue || at + sizeof(long) > end)
            {
                return value;
            }

            at += sizeof(long);
            return LongAt(at - sizeof(long));
        }
    }

    private async Task<Stream> OpenAsync(long offset, long length)
    {
        ArchiveInput.Require(offset >= 0 && length <= sizeBytes - offset, "it points beyond its end");
        return length == 0 ? Stream.Null : await open(offset, length);
    }

    private async Task LoadAsync(long offset, int length)
    {
        await using var range = await OpenAsync(offset, length);
        await range.FillAsync(_buffer.AsMemory(0, length), token);
    }

    private bool Has(int at, ReadOnlySpan<byte> signature) => _buffer.AsSpan(at).StartsWith(signature);

    private int ShortAt(int at) => BinaryPrimitives.ReadUInt16LittleEndian(_buffer.AsSpan(at));

    private uint IntAt(int at) => BinaryPrimitives.ReadUInt32LittleEndian(_buffer.AsSpan(at));

    private long LongAt(int at) =>
        BinaryPrimitives.ReadInt64LittleEndian(_buffer.AsSpan(at)) is >= 0 and < 1L << 60 and var value
            ? value
            : throw ArchiveInput.Invalid("a size is too large");
}
