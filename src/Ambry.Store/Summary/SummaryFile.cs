using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;

namespace Ambry.Store.Summary;

/// <summary>The content of a summary file. The owner disposes the stripes.</summary>
internal sealed record StoreSummary(
    SealedHeaders Segments, Dictionary<IndexFileName, IndexOutline> Files, FilterStripes Stripes);

/// <summary>
/// Copies of all that an opening reads from sealed segments and their index files. The file is derived, so one that is
/// damaged or of another store counts as missing. Layout: docs/formats.md, "Store: summary". One caller at a time.
/// </summary>
internal sealed class SummaryFile(IDisk disk, string folder, Guid incarnation)
{
    public const string FileName = "store.summary";

    private const int HeaderBytes = 32;

    /// <summary>The fences of over a billion entries.</summary>
    private const int TableBytesMax = 1 << 30;

    private readonly string _path = $"{folder}/{FileName}";
    private readonly string _staged = $"{folder}/{FileName}{DiskExtensions.TemporarySuffix}";
    private readonly string _former = $"{folder}/{FileName}.former{DiskExtensions.TemporarySuffix}";

    private static ReadOnlySpan<byte> Magic => "AMBRYSU1"u8;

    /// <summary>Leaves the large filters on disk. Returns null if there is no usable summary.</summary>
    public async ValueTask<StoreSummary?> ReadAsync(CancellationToken token)
    {
        if (!await disk.HasValidFileAsync(_path, token))
        {
            return null;
        }

        IDiskFile file = disk.Open(_path, create: false);
        StoreSummary? summary = null;
        try
        {
            byte[] table = new byte[HeaderBytes];
            await IndexFile.TryReadAsync(file, 0, table, token);
            int length = BinaryPrimitives.ReadInt32LittleEndian(table.AsSpan(24));
            if (length >= HeaderBytes + sizeof(uint) && length <= Math.Min(TableBytesMax, file.LengthBytes))
            {
                table = new byte[length];
                await IndexFile.TryReadAsync(file, 0, table, token);
                summary = IsIntact(table) ? Decode(file, table) : null;
            }

            return summary;
        }
        finally
        {
            if (summary is null)
            {
                file.Dispose();
            }
        }
    }

    /// <summary>Replaces the summary atomically. Returns null if it would take some of the headroom.</summary>
    public async ValueTask<StoreSummary?> WriteAsync(
        SealedHeaders segments, IndexOutline[] files, long headroomBytes, CancellationToken token)
    {
        byte[] headers = segments.Encode();
        IndexOutline[] striped = Array.FindAll(files, file => FilterStripes.Takes(file.Header));
        long length = HeaderBytes + headers.Length + files.Sum(file => (long)BytesOf(file.Header)) + sizeof(uint);
        long free = 0;
        await disk.CallAsync(calls =>
        {
            calls.Delete(_staged);
            free = calls.FreeBytes - headroomBytes;
        });
        if (length > TableBytesMax || free < length + striped.Sum(file => (long)FilterStripes.BytesOf(file.Header)))
        {
            return null;
        }

        byte[] table = Encode(headers, files, (int)length);
        int[] blocks = Array.ConvertAll(striped, file => file.Header.FilterBlocks);
        try
        {
            IDiskFile file = disk.Open(_staged, create: true);
            await using (var written = new FilterStripes(file, length, blocks, ChecksumIn(table)))
            {
                await file.WriteAsync(0, [table], token);
                await written.WriteAsync(Array.ConvertAll(striped, one => one.Place), token);
                await file.SyncAsync(token);
            }

            Replace();
        }
        finally
        {
            disk.Delete(_staged);
        }

        await disk.SyncDirectoryAsync(folder, token);
        return ToSummary(disk.Open(_path, create: false), table, segments, files);
    }

    public async ValueTask DeleteAsync()
    {
        await disk.DiscardAsync(_path, CancellationToken.None);
        await disk.SyncDirectoryAsync(folder, CancellationToken.None);
    }

    private static int BytesOf(in IndexFileHeader header) =>
        IndexFileHeader.FieldBytes + (FilterStripes.Takes(header) ? 0 : header.FilterBytes) + header.FenceBytes;

    private static uint ChecksumIn(byte[] table) =>
        BinaryPrimitives.ReadUInt32LittleEndian(table.AsSpan(^sizeof(uint)));

    private static StoreSummary? Decode(IDiskFile file, byte[] table)
    {
        ReadOnlySpan<byte> rest = table.AsSpan(HeaderBytes..^sizeof(uint));
        int headerBytes = BinaryPrimitives.ReadInt32LittleEndian(table.AsSpan(28));
        if ((uint)headerBytes > rest.Length)
        {
            return null;
        }

        var segments = SealedHeaders.Decode(rest[..headerBytes]);
        List<IndexOutline> files = [];
        for (rest = rest[headerBytes..]; !rest.IsEmpty; rest = rest[BytesOf(files[^1].Header)..])
        {
            if (rest.Length < IndexFileHeader.FieldBytes
                || !IndexFileHeader.TryReadFields(rest, out IndexFileHeader header) || rest.Length < BytesOf(header))
            {
                return null;
            }

            ReadOnlySpan<byte> body = rest[IndexFileHeader.FieldBytes..BytesOf(header)];
            files.Add(FilterStripes.Takes(header)
                ? new IndexOutline(header, body.ToArray(), new FilterPlace(BloomFilter.OfEverything))
                : IndexOutline.Of(header, body));
        }

        return ToSummary(file, table, segments, files);
    }

    private static StoreSummary ToSummary(
        IDiskFile file, byte[] table, SealedHeaders segments, IReadOnlyList<IndexOutline> files)
    {
        int[] blocks = [.. files.Where(one => FilterStripes.Takes(one.Header)).Select(one => one.Header.FilterBlocks)];
        var summary = new StoreSummary(segments, [], new FilterStripes(file, table.Length, blocks, ChecksumIn(table)));
        int slot = 0;
        foreach (IndexOutline one in files)
        {
            summary.Files[one.Name] = FilterStripes.Takes(one.Header)
                ? one with { Place = FilterPlace.OnDisk(summary.Stripes, slot++) }
                : one;
        }

        return summary;
    }

    /// <summary>
    /// Readers hold the former summary open, and on Windows only NTFS can replace such a file. A crash between the two
    /// renames leaves no summary, which only slows the next start.
    /// </summary>
    private void Replace()
    {
        try
        {
            disk.Rename(_staged, _path);
        }
        catch (FileInUseException) when (disk.FileExists(_path))
        {
            disk.Rename(_path, _former);
            disk.Rename(_staged, _path);
            disk.Delete(_former);
        }
    }

    private bool IsIntact(byte[] table) => table.AsSpan().StartsWith(Magic)
        && new Guid(table.AsSpan(8, 16), bigEndian: true) == incarnation
        && ChecksumIn(table) == Crc32C.Compute(table.AsSpan(..^sizeof(uint)));

    private byte[] Encode(byte[] headers, IndexOutline[] files, int length)
    {
        byte[] table = new byte[length];
        Magic.CopyTo(table);
        incarnation.TryWriteBytes(table.AsSpan(8), bigEndian: true, out _);
        BinaryPrimitives.WriteInt32LittleEndian(table.AsSpan(24), length);
        BinaryPrimitives.WriteInt32LittleEndian(table.AsSpan(28), headers.Length);
        headers.CopyTo(table, HeaderBytes);
        int at = HeaderBytes + headers.Length;
        foreach ((IndexFileHeader header, byte[] fences, FilterPlace place) in files)
        {
            header.WriteFields(table.AsSpan(at));
            if (!FilterStripes.Takes(header))
            {
                place.Filter.Bytes.CopyTo(table.AsSpan(at + IndexFileHeader.FieldBytes));
            }

            at += BytesOf(header);
            fences.CopyTo(table, at - fences.Length);
        }

        BinaryPrimitives.WriteUInt32LittleEndian(table.AsSpan(at), Crc32C.Compute(table.AsSpan(0, at)));
        return table;
    }
}
