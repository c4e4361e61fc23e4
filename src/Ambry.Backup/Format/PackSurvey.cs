using Ambry.Backup.Targets;

namespace Ambry.Backup.Format;

/// <summary>What the names and sizes of a target's files say about one backup. Immutable.</summary>
/// <param name="Lost">The backup's packs that are gone or have another size, with the fault of each.</param>
/// <param name="Warning">Names a later run with packs but no manifest, or why nothing is known.</param>
internal sealed record PackSurvey(IReadOnlyDictionary<string, BackupException> Lost, string? Warning)
{
    /// <summary>For a restore or an export, which only warns and must not wait for a large target.</summary>
    public static readonly TimeSpan QuickLimit = TimeSpan.FromSeconds(10);

    public bool HasFailed { get; private init; }

    /// <summary>Throws no <see cref="BackupException"/>: a file of another run must not stop a restore.</summary>
    public static async Task<PackSurvey> TakeAsync(
        BackupRepository repository, BackupManifest backup, TimeSpan limit, TimeProvider time, CancellationToken token)
    {
        using var timeout = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        try
        {
            return await TakeAsync(repository, backup, either.Token);
        }
        catch (Exception fault) when (
            fault is BackupException || (fault is OperationCanceledException && !token.IsCancellationRequested))
        {
            string cause = fault is BackupException ? fault.Message : "Their listing takes too long.";
            return new(new Dictionary<string, BackupException>(), $"the target's files were not checked. {cause}")
            {
                HasFailed = true,
            };
        }
    }

    private static async Task<PackSurvey> TakeAsync(
        BackupRepository repository, BackupManifest manifest, CancellationToken token)
    {
        Dictionary<string, long> sizes = [];
        string? unlisted = null;
        try
        {
            foreach (TargetFile file in await repository.Target.ListAsync(BackupNames.Packs, token))
            {
                sizes[BackupNames.NameIn(file.Path)] = file.SizeBytes;
            }
        }
        catch (BackupException fault)
        {
            // One unreadable file fails the listing, although this backup may not need it.
            unlisted = $"the files of other runs were not checked. {fault.Message}";
            sizes = await ProbeAsync(repository.Target, manifest.Packs, token);
        }

        long written = sizes.Keys.Where(BackupNames.IsPack).Select(BackupNames.RunOf).DefaultIfEmpty().Max();
        long ended = (await repository.ListIdsAsync(token)).Select(BackupNames.RunOf).DefaultIfEmpty().Max();
        var lost = manifest.Packs.Where(pack => sizes.GetValueOrDefault(pack.Name) != pack.SizeBytes).ToDictionary(
            pack => pack.Name,
            pack => sizes.ContainsKey(pack.Name)
                ? BackupException.Damaged(BackupNames.OfPack(pack.Name), "it has another size")
                : BackupException.Missing(BackupNames.OfPack(pack.Name)));
        return new(lost, written <= ended
            ? unlisted
            : $"the target has files of the later run {written}, but no manifest of it: that run is going on, has "
                + "failed, or has lost its manifest");
    }

    /// <summary>Reads across the end of each pack. A size is right only if it equals the manifest's.</summary>
    private static async Task<Dictionary<string, long>> ProbeAsync(
        IBackupTarget target, IReadOnlyList<PackEntry> packs, CancellationToken token)
    {
        Dictionary<string, long> sizes = [];
        foreach (PackEntry pack in packs)
        {
            try
            {
                int last = pack.SizeBytes - 1;
                int read = await target.ReadAsync(BackupNames.OfPack(pack.Name), last, new byte[2], token);
                sizes[pack.Name] = last + read;
            }
            catch (BackupException fault) when (fault.IsLoss)
            {
                // A pack without a size counts as missing.
            }
        }

        return sizes;
    }
}
