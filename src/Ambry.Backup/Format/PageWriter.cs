using System.Buffers;
using System.Numerics;
using System.Security.Cryptography;
using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Backup.Format;

/// <summary>
/// Cuts rows into pages. The keys choose where a page ends, so an inserted row changes one page and not all that
/// follow. One caller at a time.
/// </summary>
internal sealed class PageWriter(PackUploads packs, BaseCatalog earlier, int usualRows) : IDisposable
{
    private const int FullBytes = 4 << 20;

    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly Utf8JsonWriter _json = new(Stream.Null, RowCodec.Options);
    private readonly List<PageEntry> _pages = [];
    private ObjectKey _first;
    private int _rows;

    public IReadOnlyList<PageEntry> Pages => _pages;

    public (string Bucket, ObjectKey Key) Last { get; private set; } = ("", default);

    public async ValueTask AddAsync(BackupRow row, CancellationToken token)
    {
        if (ManifestCodec.Compare(row.Bucket, row.Key, Last.Bucket, Last.Key) < 0)
        {
            throw new ArgumentException("Rows must come in the order of their buckets and keys.", nameof(row));
        }

        if (row.Bucket != Last.Bucket)
        {
            await CloseAsync(token);
        }

        _first = _rows++ == 0 ? new ObjectKey(row.Key.Span.ToArray()) : _first;
        Last = (row.Bucket, row.Key);
        _json.Reset(_text);
        RowCodec.Write(_json, row);
        _json.Flush();
        _text.Write("\n"u8);
        if (_rows >= 4 * usualRows || _text.WrittenCount >= FullBytes || (_rows >= usualRows / 4 && EndsPage(row)))
        {
            await CloseAsync(token);
        }
    }

    public async ValueTask CloseAsync(CancellationToken token)
    {
        if (_rows == 0)
        {
            return;
        }

        string hash = Convert.ToHexStringLower(SHA256.HashData(_text.WrittenSpan));
        if (earlier.FindPage(Last.Bucket, hash) is not { } page)
        {
            List<PackExtent> extents = [];
            await packs.AppendAsync(ManifestCodec.Compress(_text.WrittenSpan), isPage: true, extents, token);
            var last = new ObjectKey(Last.Key.Span.ToArray());
            page = new PageEntry(Last.Bucket, _first, last, _rows, _text.WrittenCount, hash, extents);
        }

        _pages.Add(page);
        _rows = 0;
        _text.ResetWrittenCount();
    }

    public void Dispose() => _json.Dispose();

    /// <summary>The multiplication spreads a CRC, whose low bits follow the pattern of numbered keys.</summary>
    private bool EndsPage(BackupRow row)
    {
        uint crc = BitOperations.Crc32C(0, row.Version.IsNull ? 0 : row.Version.Number);
        foreach (byte value in row.Key.Span)
        {
            crc = BitOperations.Crc32C(crc, value);
        }

        return (crc * 0x9E3779B97F4A7C15UL >> 32) % (ulong)Math.Max(1, usualRows * 3 / 4) == 0;
    }
}
