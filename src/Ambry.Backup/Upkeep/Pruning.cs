using System.Collections;
using Ambry.Backup.Format;
using Ambry.Backup.Targets;
using Ambry.Disks;

namespace Ambry.Backup.Upkeep;

/// <summary>What pruning must know besides the target's files.</summary>
/// <param name="Committed">The finished backup that the store has committed last. Later runs build only on it.</param>
/// <param name="Keep">Null expires no backup, and only frees what none needs.</param>
public sealed record PruneOptions(BackupSummary Committed, Retention? Keep)
{
    /// <summary>The ids of backups that must stay: the run's base, and those that are being restored.</summary>
    public IReadOnlyCollection<string> Pinned { get; init; } = [];

    /// <summary>The ids of the kept backups. While one is not listed, all packs up to its run stay.</summary>
    public IReadOnlyCollection<string> Expected { get; init; } = [];

    /// <summary>Whether all packs stay, also those that no manifest lists.</summary>
    public bool SparesPacks { get; init; }

    /// <summary>A backup that needs one of these packs, or a missing one, does not count as good.</summary>
    public IReadOnlyCollection<string> DamagedPacks { get; init; } = [];
}

/// <param name="Kept">The finished backups that remain, by ascending run.</param>
/// <param name="Forgotten">The ids of the finished backups that were deleted.</param>
/// <param name="StoredBytes">The packs that remain, also those that only a lock keeps.</param>
public sealed record PruneResult(
    IReadOnlyList<BackupSummary> Kept, IReadOnlyList<string> Forgotten, long FreedBytes, long StoredBytes)
{
    /// <summary>The ids of the kept backups that need a damaged or missing pack.</summary>
    public IReadOnlyList<string> Broken { get; init; } = [];
}

/// <summary>
/// Deletes expired manifests, and then the packs that no remaining manifest lists. It touches no pack of the committed
/// run or a later one, so it is harmless after any pause, and can stop or repeat at any point. Stateless.
/// </summary>
public static class Pruning
{
    /// <exception cref="BackupException">Also if any manifest is unreadable; nothing is deleted then.</exception>
    public static async Task<PruneResult> PruneAsync(
        this BackupRepository repository, PruneOptions options, CancellationToken token)
    {
        (IBackupTarget target, BackupSummary own) = (repository.Target, options.Committed);
        await repository.RequireAsync(own.Store, token);
        IReadOnlyList<TargetFile> packs = await target.ListAsync(BackupNames.Packs, token);
        IReadOnlyList<TargetFile> manifests = await target.ListAsync(BackupNames.Manifests, token);
        List<Found> found = await ReadAllAsync(repository, manifests, packs, options, token);
        if (own.IsPartial || !found.Exists(one => one.Summary.Id == own.Id))
        {
            throw BackupException.Missing(BackupNames.OfManifest(own.Id));
        }

        HashSet<string>? chosen = options.Keep?.Choose(found.Select(one => one.Rated).Where(one => one.Run <= own.Run));
        var needed = new BitArray(packs.Count);
        (List<BackupSummary> kept, List<string> forgotten) = ([], []);
        foreach ((BackupSummary backup, _, BitArray uses) in found)
        {
            bool hasExpired = backup.IsPartial
                ? backup.Run <= own.Run
                : backup.Run < own.Run && chosen?.Contains(backup.Id) == false && !options.Pinned.Contains(backup.Id);
            if (hasExpired && await target.DeleteAsync(BackupNames.OfManifest(backup.Id), token))
            {
                forgotten.AddRange(backup.IsPartial ? [] : [backup.Id]);
                continue;
            }

            needed.Or(uses);
            kept.AddRange(backup.IsPartial ? [] : [backup]);
        }

        long unknown = options.Expected.Except(found.Select(one => one.Summary.Id)).Select(BackupNames.RunOf)
            .DefaultIfEmpty().Max();
        var unused = packs.Where((file, at) => !needed[at] && RunOf(file) > unknown && !options.SparesPacks);
        long freed = await SweepAsync(target, unused, own.Run, token);
        await SweepAsync(target, manifests.Where(file => IsTemporary(file.Path)), own.Run, token);
        return new PruneResult(kept, forgotten, freed, packs.Sum(file => file.SizeBytes) - freed)
        {
            Broken = [.. from one in found where !one.IsWhole && kept.Contains(one.Summary) select one.Summary.Id],
        };
    }

    /// <summary>Deletes one manifest, even an unreadable one. The next pruning frees its packs.</summary>
    public static async Task ForgetAsync(this BackupRepository repository, string id, CancellationToken token)
    {
        if (!(await repository.ListIdsAsync(token)).Contains(id))
        {
            throw new BackupException(BackupFault.Missing, $"{repository.Target.Name} has no backup {id}.");
        }

        if (!await repository.Target.DeleteAsync(BackupNames.OfManifest(id), token))
        {
            throw new BackupException(BackupFault.Refused, $"The backup {id} is locked. It stays until its lock ends.");
        }
    }

    /// <summary>
    /// Deletes the packs of the runs between the last manifest and this run, which nothing can refer to. Otherwise
    /// failed runs would keep a full target full.
    /// </summary>
    internal static async Task SweepFailedRunsAsync(
        BackupRepository repository, IReadOnlyList<TargetFile> packs, RunOptions run, CancellationToken token)
    {
        long last = (await repository.ListIdsAsync(token)).Select(BackupNames.RunOf)
            .Append(run.Base?.Backup.Run ?? 0).Append(run.LastKept).Max();
        var failed = packs.Where(file => RunOf(file) > last && !run.SparesPacks);
        Task sweep = SweepAsync(repository.Target, failed, run.Run, token);

        // Keys that may not delete can still back up. The pruning after the run reports them.
        if (await sweep.CatchAsync() is not BackupException { Fault: BackupFault.Refused })
        {
            await sweep;
        }
    }

    /// <summary>Returns the highest run that has a pack; 0 without any.</summary>
    internal static async Task<long> FindLastRunAsync(this BackupRepository repository, CancellationToken token) =>
        (await repository.Target.ListAsync(BackupNames.Packs, token)).Max(RunOf) ?? 0;

    private static async Task<List<Found>> ReadAllAsync(
        BackupRepository repository,
        IReadOnlyList<TargetFile> manifests,
        IReadOnlyList<TargetFile> packs,
        PruneOptions options,
        CancellationToken token)
    {
        Dictionary<string, int> places = packs.Index().ToDictionary(one => one.Item.Path, one => one.Index);
        HashSet<string> damaged = [.. options.DamagedPacks];
        List<Found> found = [];
        foreach (string id in manifests.Select(file => BackupNames.NameIn(file.Path)).Where(BackupNames.IsId))
        {
            BackupManifest manifest = await ReadAsync(repository, id, token);
            (BackupSummary backup, var uses, bool isWhole) = (manifest.Backup, new BitArray(packs.Count), true);
            foreach (PackEntry pack in manifest.Packs)
            {
                bool exists = places.TryGetValue(BackupNames.OfPack(pack.Name), out int at);
                isWhole &= exists && packs[at].SizeBytes == pack.SizeBytes && !damaged.Contains(pack.Name);
                if (exists)
                {
                    uses[at] = true;
                }
            }

            BackupMarks marks = isWhole ? backup.Marks : backup.Marks with { IsIncomplete = true };
            found.Add(backup.Store == options.Committed.Store
                ? new Found(backup, backup with { Marks = marks }, uses) { IsWhole = isWhole }
                : throw new BackupException(BackupFault.OtherStore, $"Nothing is pruned: {id} is another store's."));
        }

        return found;
    }

    private static async Task<BackupManifest> ReadAsync(BackupRepository repository, string id, CancellationToken token)
    {
        try
        {
            return await repository.ReadManifestAsync(id, token);
        }
        catch (BackupException fault) when (fault.Fault is BackupFault.Damaged or BackupFault.NewerFormat)
        {
            throw new BackupException(
                fault.Fault, $"{fault.Message} Nothing is pruned until it is readable, or you forget the backup {id}.");
        }
    }

    private static async Task<long> SweepAsync(
        IBackupTarget target, IEnumerable<TargetFile> unused, long run, CancellationToken token)
    {
        long freed = 0;
        foreach (TargetFile file in unused.Where(file => RunOf(file) < run))
        {
            freed += await target.DeleteAsync(file.Path, token) ? file.SizeBytes : 0;
        }

        return freed;
    }

    /// <summary>Null for another program's file, which is never deleted.</summary>
    private static long? RunOf(TargetFile file)
    {
        string name = BackupNames.NameIn(file.Path);
        name = IsTemporary(name) ? name[..^DiskExtensions.TemporarySuffix.Length] : name;
        return BackupNames.IsPack(name) || BackupNames.IsId(name) ? BackupNames.RunOf(name) : null;
    }

    private static bool IsTemporary(string path) =>
        path.EndsWith(DiskExtensions.TemporarySuffix, StringComparison.Ordinal);

    /// <param name="Rated">As retention sees it.</param>
    /// <param name="Uses">Its packs, by their place in the listing.</param>
    private sealed record Found(BackupSummary Summary, BackupSummary Rated, BitArray Uses)
    {
        public bool IsWhole { get; init; }
    }
}
