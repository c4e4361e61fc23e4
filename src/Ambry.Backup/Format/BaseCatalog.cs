using Ambry.Backup.Targets;
using Ambry.Metadata;

namespace Ambry.Backup.Format;

/// <summary>
/// What a run may reuse of its base. It walks the base's rows once, beside the run. Content in a damaged page counts as
/// new. One caller at a time.
/// </summary>
internal sealed class BaseCatalog : IAsyncDisposable
{
    private readonly BackupReader? _reader;
    private readonly IReadOnlyList<PageEntry> _pages;
    private readonly Dictionary<string, PackEntry> _usable;

    // Only pages that were read intact, by their hash.
    private readonly Dictionary<string, PageEntry> _intact = [];
    private readonly Dictionary<Guid, BackupRow> _versions = [];
    private (string Bucket, ObjectKey Key) _sought = ("", default);
    private IReadOnlyList<BackupRow> _rows = [];
    private int _nextPage;
    private int _nextRow;

    public BaseCatalog(BackupRepository repository, RunOptions options, IReadOnlyList<TargetFile> listed)
    {
        _reader = options.Base is null ? null : new BackupReader(repository, options.Base);
        (_pages, Packs) = (options.Base?.Pages ?? [], options.Base?.Packs ?? []);
        HashSet<TargetFile> present = [.. listed];
        HashSet<string> damaged = [.. options.DamagedPacks];
        Packs = [.. Packs.Where(pack => !damaged.Contains(pack.Name)
            && present.Contains(new TargetFile(BackupNames.OfPack(pack.Name), pack.SizeBytes)))];
        _usable = Packs.Where(pack => pack.LiveBytes * (options.Compacts ? 1L : 2L) >= pack.PlainBytes)
            .ToDictionary(pack => pack.Name);
    }

    /// <summary>The base's packs that exist and are not known to be damaged.</summary>
    public IReadOnlyList<PackEntry> Packs { get; }

    public bool IsUsable(PackExtent extent) => _usable.ContainsKey(extent.Pack);

    /// <summary>Keys must ascend. An earlier one finds nothing.</summary>
    public async ValueTask<StoredContent?> FindAsync(
        string bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        int order = ManifestCodec.Compare(bucket, key, _sought.Bucket, _sought.Key);
        if (order > 0)
        {
            _sought = (bucket, key);
            _versions.Clear();
            await CollectAsync(bucket, key, token);
        }

        return order >= 0 && _versions.TryGetValue(version.ReferenceId, out BackupRow? row)
            && row.Version.ETag == version.ETag && row.Content.SizeBytes == RowCodec.StoredBytesOf(version)
            && row.Content.Source == StoredContent.SourceOf(version)
                ? row.Content
                : null;
    }

    public PageEntry? FindPage(string bucket, string sha256) =>
        _intact.TryGetValue(sha256, out PageEntry? page) && page.Bucket == bucket && page.Extents.All(IsUsable)
            ? page
            : null;

    /// <summary>The pages that a run has not passed, once it has written a key.</summary>
    public IEnumerable<PageEntry> PagesAfter(string bucket, ObjectKey key) =>
        _pages.Where(page => ManifestCodec.Compare(page.Bucket, page.Last, bucket, key) >= 0);

    public ValueTask DisposeAsync() => _reader?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async ValueTask CollectAsync(string bucket, ObjectKey key, CancellationToken token)
    {
        while (true)
        {
            for (; _nextRow < _rows.Count; _nextRow++)
            {
                BackupRow row = _rows[_nextRow];
                int order = ManifestCodec.Compare(row.Bucket, row.Key, bucket, key);
                if (order > 0)
                {
                    return;
                }

                if (order == 0)
                {
                    _versions.TryAdd(row.Version.ReferenceId, row);
                }
            }

            if (_nextPage == _pages.Count)
            {
                return;
            }

            PageEntry page = _pages[_nextPage];
            bool isPassed = ManifestCodec.Compare(page.Bucket, page.Last, bucket, key) < 0;
            (_rows, _nextRow) = (isPassed ? [] : await ReadAsync(page, token), 0);
            _nextPage++;
        }
    }

    private async Task<IReadOnlyList<BackupRow>> ReadAsync(PageEntry page, CancellationToken token)
    {
        try
        {
            IReadOnlyList<BackupRow> rows = await _reader!.ReadPageAsync(page, token);
            _intact[page.Sha256] = page;
            return rows;
        }
        catch (BackupException fault) when (fault.IsLoss)
        {
            return [];
        }
    }
}
