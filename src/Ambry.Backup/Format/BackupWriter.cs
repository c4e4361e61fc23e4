using System.Security.Cryptography;
using System.Text.Json;
using Ambry.Backup.Targets;
using Ambry.Backup.Upkeep;
using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Backup.Format;

/// <summary>Opens a range of a version's stored bytes. The writer disposes the reader.</summary>
public delegate ValueTask<IBlobReader> ContentOpener(long offset, long length, CancellationToken token);

/// <summary>
/// Writes one run. For each version, by bucket in ordinal order, by key, and then the newest first, call
/// <see cref="PlanAsync"/>, <see cref="StoreAsync"/> and <see cref="AddAsync"/>; each may run ahead of the next. It
/// refers only to its own packs and its base's. A <see cref="BackupException"/> ends the run. One caller at a time.
/// </summary>
public sealed class BackupWriter : IAsyncDisposable
{
    /// <summary>A pack is locked this much longer than its manifest, so that only a run in seven extends it.</summary>
    private static readonly TimeSpan SpareLock = TimeSpan.FromDays(7);

    private const int ExtensionsAtOnce = 8;

    private readonly BackupRepository _repository;
    private readonly RunOptions _options;
    private readonly BaseCatalog _base;
    private readonly PackUploads _packs;
    private readonly PageWriter _pages;
    private readonly Dictionary<string, int> _live = [];

    private BackupWriter(BackupRepository repository, RunOptions options, BaseCatalog earlier, DateTimeOffset? locked)
    {
        (_repository, _options, _base) = (repository, options, earlier);
        _packs = new PackUploads(repository, options, locked);
        _pages = new PageWriter(_packs, _base, options.PageRows);
    }

    public long Versions { get; private set; }

    /// <summary>The content of the rows so far, reused or new.</summary>
    public long StoredBytes { get; private set; }

    /// <summary>The packs that are uploaded or on their way.</summary>
    public long WrittenBytes => _packs.WrittenBytes;

    private IBackupTarget Target => _repository.Target;

    /// <summary>Checks the target's marker, and deletes the packs of runs that failed before any manifest.</summary>
    public static async Task<BackupWriter> BeginAsync(
        BackupRepository repository, RunOptions options, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.Run, options.Base?.Backup.Run ?? 0);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.PackBytes, ManifestCodec.PackBytesMax);
        await repository.RequireAsync(options.Store, token);
        IBackupTarget target = repository.Target;
        DateTimeOffset? locked =
            options.Lock is { } span ? await target.ReadLockClockAsync(token) + span + SpareLock : null;
        IReadOnlyList<TargetFile> listed = await target.ListAsync(BackupNames.Packs, token);
        if (locked is null)
        {
            await Pruning.SweepFailedRunsAsync(repository, listed, options, token);
        }

        return new BackupWriter(repository, options, new BaseCatalog(repository, options, listed), locked);
    }

    /// <summary>Looks a version up in the base, by its key, reference id and blob. Also takes delete markers.</summary>
    /// <param name="version">With its parts and tags, which listings omit.</param>
    public async ValueTask<ContentPlan> PlanAsync(
        string bucket, ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        StoredContent? earlier = await _base.FindAsync(bucket, key, version, token);
        long size = RowCodec.StoredBytesOf(version);
        long kept = earlier?.Extents.Where(_base.IsUsable).Sum(extent => (long)extent.Length) ?? 0;
        return new ContentPlan(bucket, key, version, kept == 0 ? null : earlier, size - kept);
    }

    /// <summary>
    /// Packs the content that the base lacks. An exception of the opener or its reader passes through and leaves only
    /// dead bytes, so the run can go on without the version. So can a run that does not add the returned row.
    /// </summary>
    /// <exception cref="BlobReadException">The content has another length than the version states.</exception>
    public async ValueTask<BackupRow> StoreAsync(ContentPlan plan, ContentOpener open, CancellationToken token)
    {
        StoredContent content = plan.Earlier ?? StoredContent.None;
        List<PackExtent> extents = [];
        if (plan.ReadsAll)
        {
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            await CopyAsync(await open(0, plan.ReadBytes, token), plan.ReadBytes, extents, hash, token);
            content = new StoredContent(Convert.ToHexStringLower(hash.GetHashAndReset()), extents)
            {
                Source = StoredContent.SourceOf(plan.Version),
            };
        }
        else if (plan.ReadBytes > 0)
        {
            // A large object shares its first and last pack with others, and must not be copied whole when they die.
            long offset = 0;
            foreach (PackExtent extent in content.Extents)
            {
                if (_base.IsUsable(extent))
                {
                    extents.Add(extent);
                }
                else
                {
                    await CopyAsync(await open(offset, extent.Length, token), extent.Length, extents, null, token);
                }

                offset += extent.Length;
            }

            content = content with { Extents = extents };
        }

        return BackupRow.Of(plan.Bucket, plan.Key, plan.Version, content);
    }

    /// <param name="row">From this writer's <see cref="StoreAsync"/>. Its key's memory must not change.</param>
    public ValueTask AddAsync(BackupRow row, CancellationToken token)
    {
        Count(_live, row.Content.Extents);
        Versions++;
        StoredBytes += row.Content.SizeBytes;
        return _pages.AddAsync(row, token);
    }

    /// <summary>
    /// Writes a partial manifest: the rows so far, and then the base's remaining pages. It can be the next run's base.
    /// </summary>
    public async Task<BackupManifest> CheckpointAsync(DateTimeOffset moment, CancellationToken token)
    {
        await FlushAsync(token);
        PageEntry[] pages = [.. _pages.Pages, .. _base.PagesAfter(_pages.Last.Bucket, _pages.Last.Key)];
        BackupSummary summary = Summarize(moment, BackupMarks.None, lockedUntil: null) with { IsPartial = true };

        // The run has not seen all rows of the base's packs yet, so they keep their live bytes.
        PackEntry[] packs = [.. (_options.Base?.Packs ?? []).Select(Demote), .. FindLive(_packs.Sealed)];
        return await WriteAsync(new(ManifestCodec.Format, summary, JsonElement.Parse("{}"), pages, packs), token);
    }

    /// <summary>
    /// Checks that every needed pack exists, extends their locks, and writes the manifest and reads it back.
    /// </summary>
    /// <param name="state">See <see cref="BackupManifest.State"/>.</param>
    public async Task<BackupManifest> FinishAsync(
        DateTimeOffset moment, BackupMarks marks, JsonElement state, CancellationToken token)
    {
        await FlushAsync(token);
        PackEntry[] packs = FindLive([.. _base.Packs, .. _packs.Sealed]);
        await _repository.RequireAsync(_options.Store, token);
        HashSet<TargetFile> present = [.. await Target.ListAsync(BackupNames.Packs, token)];
        if (Array.Find(packs, one => !present.Contains(new(BackupNames.OfPack(one.Name), one.SizeBytes))) is { } lost)
        {
            throw BackupException.Missing(BackupNames.OfPack(lost.Name));
        }

        DateTimeOffset? until = null;
        if (_options.Lock is { } span)
        {
            until = await Target.ReadLockClockAsync(token) + span;
            packs = await ExtendAsync(packs, until.Value, token);
        }

        return await WriteAsync(
            new(ManifestCodec.Format, Summarize(moment, marks, until), state, [.. _pages.Pages], packs), token);
    }

    public async ValueTask DisposeAsync()
    {
        await _packs.DisposeAsync();
        await _base.DisposeAsync();
        _pages.Dispose();
    }

    private static void Count(Dictionary<string, int> live, IEnumerable<PackExtent> extents)
    {
        foreach (PackExtent extent in extents)
        {
            live[extent.Pack] = live.GetValueOrDefault(extent.Pack) + extent.Length;
        }
    }

    /// <summary>A pack that this run abandons must not be taken up by the next one.</summary>
    private PackEntry Demote(PackEntry pack) =>
        _base.IsUsable(new PackExtent(pack.Name, 0, 0)) ? pack : pack with { LiveBytes = 0 };

    private async ValueTask CopyAsync(
        IBlobReader reader, long length, List<PackExtent> extents, IncrementalHash? hash, CancellationToken token)
    {
        await using (reader)
        {
            while (length >= 0 && await reader.ReadAsync(token) is { IsEmpty: false } block)
            {
                length -= block.Length;
                hash?.AppendData(block.Span);
                await _packs.AppendAsync(block, isPage: false, extents, token);
            }
        }

        if (length != 0)
        {
            throw new BlobReadException(RouterError.Corrupt, "The content has another length than its version.");
        }
    }

    private async Task FlushAsync(CancellationToken token)
    {
        await _pages.CloseAsync(token);
        await _packs.FlushAsync(token);
    }

    private PackEntry[] FindLive(IEnumerable<PackEntry> packs)
    {
        var live = new Dictionary<string, int>(_live);
        Count(live, _pages.Pages.SelectMany(page => page.Extents));
        return [.. packs.Select(one => one with { LiveBytes = live.GetValueOrDefault(one.Name) })
            .Where(pack => pack.LiveBytes > 0)];
    }

    /// <summary>
    /// A copy of the target has the manifests' dates, but not the locks. So the base's dates count only if its manifest
    /// is locked here: a run locks it after all its packs, and no later run extends it. A bucket's default retention
    /// locks a copied manifest too, so one pack of each date must also confirm that date, and is extended last.
    /// </summary>
    private async Task<PackEntry[]> ExtendAsync(PackEntry[] packs, DateTimeOffset until, CancellationToken token)
    {
        await Target.ExtendLockAsync(BackupNames.Marker, until, token);
        bool trustsBase = _options.Base?.Backup is { LockedUntil: { } stated } earlier
            && await Target.IsLockedAsync(BackupNames.OfManifest(earlier.Id), stated, token);
        List<PackEntry> locked = [];
        foreach (var same in packs.OrderBy(one => one.Name, StringComparer.Ordinal)
            .GroupBy(one => trustsBase || BackupNames.RunOf(one.Name) == _options.Run ? one.LockedUntil : null))
        {
            string[] paths = [.. same.Select(pack => BackupNames.OfPack(pack.Name))];
            if (same.Key is { } end && end >= until && await Target.IsLockedAsync(paths[0], end, token))
            {
                locked.AddRange(same);
                continue;
            }

            foreach (string[] some in paths[1..].Chunk(ExtensionsAtOnce).Append([paths[0]]))
            {
                await Task.WhenAll(some.Select(path => Target.ExtendLockAsync(path, until + SpareLock, token)));
            }

            locked.AddRange(same.Select(pack => pack with { LockedUntil = until + SpareLock }));
        }

        return [.. locked];
    }

    private BackupSummary Summarize(DateTimeOffset moment, BackupMarks marks, DateTimeOffset? lockedUntil) => new(
        BackupNames.NewId(_options.Run, _options.Ids),
        _options.Store,
        moment,
        _options.Time.GetUtcNow(),
        IsPartial: false,
        marks,
        Versions,
        StoredBytes,
        WrittenBytes,
        lockedUntil);

    private async Task<BackupManifest> WriteAsync(BackupManifest manifest, CancellationToken token)
    {
        manifest = manifest with { Packs = [.. manifest.Packs.OrderBy(pack => pack.Name, StringComparer.Ordinal)] };
        await _options.AnnounceAsync(manifest.Backup.Id);
        await _repository.WriteManifestAsync(manifest, token);
        return await _repository.ReadManifestAsync(manifest.Backup.Id, token);
    }
}
