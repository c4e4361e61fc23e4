using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Backup.Format;

/// <summary>
/// Reads one backup's rows and content, with about 100 MiB of caches. Rows come by bucket, by key, and then the newest
/// version first. Every fault is a <see cref="BackupException"/>. Thread safe, under <c>_gate</c>.
/// </summary>
public sealed class BackupReader : IAsyncDisposable
{
    /// <summary>Of the pages' text. Their rows take about three times as much.</summary>
    private const int CachedBytesMax = 12 << 20;

    private readonly PackCache _packs;
    private readonly Lock _gate = new();

    // The most recently used page is last.
    private readonly List<(PageEntry Page, BackupRow[] Rows)> _pages = [];

    internal BackupReader(BackupRepository repository, BackupManifest manifest) =>
        (Manifest, _packs) = (manifest, new PackCache(repository, manifest.Packs));

    public BackupManifest Manifest { get; }

    /// <inheritdoc cref="PackCache.Damaged"/>
    internal IReadOnlyCollection<string> DamagedPacks => _packs.Damaged;

    /// <summary>The pages that may hold keys with the prefix, from a key on.</summary>
    public IEnumerable<PageEntry> PagesOf(string bucket, ObjectKey prefix, ObjectKey from = default)
    {
        from = from.CompareTo(prefix) > 0 ? from : prefix;
        IReadOnlyList<PageEntry> pages = Manifest.Pages;
        (int low, int high) = (0, pages.Count);
        while (low < high)
        {
            int middle = (low + high) / 2;
            bool isBefore = ManifestCodec.Compare(pages[middle].Bucket, pages[middle].Last, bucket, from) < 0;
            (low, high) = isBefore ? (middle + 1, high) : (low, middle);
        }

        return pages.Skip(low).TakeWhile(page =>
            page.Bucket == bucket && (page.First.CompareTo(prefix) < 0 || page.First.Span.StartsWith(prefix.Span)));
    }

    /// <summary>Returns the rows of the keys that have the prefix and are not before <paramref name="from"/>.</summary>
    public async IAsyncEnumerable<BackupRow> ListAsync(
        string bucket, ObjectKey prefix, ObjectKey from, [EnumeratorCancellation] CancellationToken token)
    {
        foreach (PageEntry page in PagesOf(bucket, prefix, from))
        {
            foreach (BackupRow row in await ReadPageAsync(page, token))
            {
                if (row.Key.Span.StartsWith(prefix.Span) && row.Key.CompareTo(from) >= 0)
                {
                    yield return row;
                }
            }
        }
    }

    /// <summary>Returns the versions of one key.</summary>
    public async IAsyncEnumerable<BackupRow> FindAsync(
        string bucket, ObjectKey key, [EnumeratorCancellation] CancellationToken token)
    {
        foreach (PageEntry page in PagesOf(bucket, key).TakeWhile(page => page.First.CompareTo(key) <= 0))
        {
            foreach (BackupRow row in (await ReadPageAsync(page, token)).Where(row => row.Key == key))
            {
                yield return row;
            }
        }
    }

    public async ValueTask<IReadOnlyList<BackupRow>> ReadPageAsync(PageEntry page, CancellationToken token)
    {
        BackupRow[]? rows;
        lock (_gate)
        {
            rows = _pages.FindLast(one => ReferenceEquals(one.Page, page)).Rows;
        }

        rows ??= await FetchAsync(page, token);
        lock (_gate)
        {
            _pages.RemoveAll(one => ReferenceEquals(one.Page, page));
            while (_pages.Count > 0 && _pages.Sum(one => one.Page.PlainBytes) + page.PlainBytes > CachedBytesMax)
            {
                _pages.RemoveAt(0);
            }

            _pages.Add((page, rows));
        }

        return rows;
    }

    /// <summary>Opens all stored bytes. The last block fails unless they match the row's SHA-256.</summary>
    public IBlobReader Open(BackupRow row) => new ExtentReader(_packs, row.Content.Extents, row.Content.Sha256);

    /// <summary>Opens a range of the stored bytes. Each chunk of a pack is authenticated.</summary>
    public IBlobReader Open(BackupRow row, long offset, long length)
    {
        long size = row.Content.SizeBytes;
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(length, size - offset);
        return length == size
            ? Open(row)
            : new ExtentReader(_packs, ExtentReader.Slice(row.Content.Extents, offset, length), sha256: null);
    }

    public ValueTask DisposeAsync() => _packs.DisposeAsync();

    private async Task<BackupRow[]> FetchAsync(PageEntry page, CancellationToken token)
    {
        using var packed = new MemoryStream();
        await using (var reader = new ExtentReader(_packs, page.Extents, sha256: null))
        {
            while (await reader.ReadAsync(token) is { IsEmpty: false } block)
            {
                packed.Write(block.Span);
            }
        }

        var bytes = new ArraySegment<byte>(packed.GetBuffer(), 0, (int)packed.Length);
        byte[]? text = ManifestCodec.TryExpand(bytes, page.PlainBytes, ManifestCodec.PageBytesMax);
        bool isIntact = text is not null && Convert.ToHexStringLower(SHA256.HashData(text)) == page.Sha256;
        return (isIntact ? TryParse(page, text) : null) ?? throw BackupException.Damaged(
            BackupNames.OfManifest(Manifest.Backup.Id), $"the page of {page.Bucket}/{page.First} does not decode");
    }

    private BackupRow[]? TryParse(PageEntry page, ReadOnlyMemory<byte> text)
    {
        List<BackupRow> rows = [];
        for (int end; (end = text.Span.IndexOf((byte)'\n')) >= 0; text = text[(end + 1)..])
        {
            if (RowCodec.TryRead(page.Bucket, text[..end]) is not { } row || !row.Content.Extents.All(_packs.Holds)
                || (rows.Count > 0 && rows[^1].Key.CompareTo(row.Key) > 0))
            {
                return null;
            }

            rows.Add(row);
        }

        return text.IsEmpty && rows.Count == page.Rows && rows[0].Key == page.First && rows[^1].Key == page.Last
            ? [.. rows]
            : null;
    }
}
