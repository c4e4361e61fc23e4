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
            return new(
                await ProbeAsync(repository.Target, manifest.Packs, token),
                $"the files of other runs were not checked. {fault.Message}");
        }

        long written = sizes.Keys.Where(BackupNames.IsPack).Select(BackupNames.RunOf).DefaultIfEmpty().Max();
        long ended = (await repository.ListIdsAsync(token)).Select(BackupNames.RunOf).DefaultIfEmpty().Max();
        var lost = manifest.Packs.Where(pack => sizes.GetValueOrDefault(pack.Name) != pack.SizeBytes).ToDictionary(
            pack => pack.Name,
            pack => sizes.ContainsKey(pack.Name)
                ? OtherSize(pack)
                : BackupException.Missing(BackupNames.OfPack(pack.Name)));
        return new(lost, written <= ended ? null : $"the target has files of the later run {written}, but no manifest "
            + "of it: that run is going on, has failed, or has lost its manifest");
    }

    /// <summary>Returns the lost packs. A read across the end of a pack of the right size gives one byte.</summary>
    private static async Task<Dictionary<string, BackupException>> ProbeAsync(
        IBackupTarget target, IReadOnlyList<PackEntry> packs, CancellationToken token)
    {
        Dictionary<string, BackupException> lost = [];
        foreach (PackEntry pack in packs)
        {
            try
            {
                if (await target.ReadAsync(BackupNames.OfPack(pack.Name), pack.SizeBytes - 1, new byte[2], token) != 1)
                {
                    lost[pack.Name] = OtherSize(pack);
                }
            }
            catch (BackupException fault) when (fault.IsLoss)
            {
                lost[pack.Name] = fault;
            }
        }

        return lost;
    }

    private static BackupException OtherSize(PackEntry pack) =>
        BackupException.Damaged(BackupNames.OfPack(pack.Name), "it has another size");
}
