using System.Globalization;
using Ambry.Backup.Format;
using Ambry.Backup.Targets;

namespace Ambry.Backup.Upkeep;

/// <summary>What a check has read and found.</summary>
/// <param name="DamagedPacks">Damaged or missing. Pass them to the next run and its pruning.</param>
/// <param name="DamagedBackups">The ids of the backups that need such a pack, or cannot be read.</param>
/// <param name="Notes">One sentence for each of the first faults.</param>
public sealed record VerifyResult(
    int Backups,
    int Packs,
    long ReadBytes,
    IReadOnlyList<string> DamagedPacks,
    IReadOnlyList<string> DamagedBackups,
    IReadOnlyList<string> Notes)
{
    public bool IsIntact => DamagedBackups.Count == 0;
}

/// <summary>
/// Reads packs back and authenticates every byte. Damage is a result; a target that does not answer is a
/// <see cref="BackupException"/>, and proves nothing. One caller at a time.
/// </summary>
public sealed class Verification
{
    private const int NotesMax = 100;
    private const int Turns = 100;

    private readonly BackupRepository _repository;
    private readonly Dictionary<string, BackupException?> _checked = [];
    private readonly HashSet<(string Sha256, PackExtent At)> _intactPages = [];
    private readonly List<(string Id, string[] Packs, List<string> Notes)> _findings = [];
    private long _readBytes;

    private Verification(BackupRepository repository) => _repository = repository;

    /// <summary>Reads every finished backup: its manifest, its pages, and each pack once.</summary>
    /// <param name="progress">Receives the bytes read, and those of all packs in the target.</param>
    public static async Task<VerifyResult> CheckAllAsync(
        BackupRepository repository, Action<long, long> progress, CancellationToken token)
    {
        var check = new Verification(repository);
        IReadOnlyList<ListedBackup> listed = await repository.ListAsync(token);
        long total = (await repository.Target.ListAsync(BackupNames.Packs, token)).Sum(file => file.SizeBytes);
        string[] ids = [.. listed.Where(one => one.Summary?.IsPartial != true).Select(one => one.Id).Reverse()];
        foreach (string id in ids)
        {
            try
            {
                BackupManifest manifest = await repository.ReadManifestAsync(id, token);
                await check.CheckPacksAsync(manifest, manifest.Packs, read => progress(read, total), token);
                await check.CheckPagesAsync(manifest, token);
            }
            catch (BackupException fault) when (fault.IsLoss || fault.Fault == BackupFault.WrongKey)
            {
                check._findings.Add((id, [], [fault.Message]));
            }
        }

        await check.CheckLaterAsync(listed, token);
        return await check.ConcludeAsync(ids.Length, token);
    }

    /// <summary>Reads a hundredth of a backup's packs, and at least one. A hundred turns read every pack.</summary>
    /// <param name="turn">Rises by one with each call.</param>
    public static async Task<VerifyResult> CheckSomeAsync(
        BackupRepository repository, BackupManifest manifest, long turn, CancellationToken token)
    {
        var check = new Verification(repository);
        PackEntry[] due = [.. manifest.Packs.Where(pack => TurnOf(pack) == turn % Turns)];
        due = due is [] && manifest.Packs.Count > 0 ? [manifest.Packs[(int)(turn % manifest.Packs.Count)]] : due;
        await check.CheckPacksAsync(manifest, due, _ => { }, token);
        return await check.ConcludeAsync(1, token);
    }

    /// <summary>Returns the ids of the backups that are unreadable, or lack a pack. It reads no pack.</summary>
    /// <param name="damaged">The packs that count as missing.</param>
    internal static async Task<List<string>> FindBrokenAsync(
        BackupRepository repository, IReadOnlyList<string> damaged, CancellationToken token)
    {
        // The packs of a listed manifest were written before it.
        IReadOnlyList<string> ids = await repository.ListIdsAsync(token);
        HashSet<TargetFile> present =
        [
            .. (await repository.Target.ListAsync(BackupNames.Packs, token))
                .ExceptBy(damaged.Select(BackupNames.OfPack), file => file.Path),
        ];
        List<string> broken = [];
        foreach (string id in ids)
        {
            try
            {
                IReadOnlyList<PackEntry> packs = (await repository.ReadManifestAsync(id, token)).Packs;
                bool isWhole = packs.All(one => present.Contains(new(BackupNames.OfPack(one.Name), one.SizeBytes)));
                broken.AddRange(isWhole ? [] : [id]);
            }
            catch (BackupException fault) when (
                fault.IsLoss || fault.Fault is BackupFault.WrongKey or BackupFault.NewerFormat)
            {
                broken.Add(id);
            }
        }

        return broken;
    }

    /// <summary>By the random part of its name, so that other packs' coming and going does not move its turn.</summary>
    private static uint TurnOf(PackEntry pack) =>
        uint.Parse(pack.Name.AsSpan()[^8..], NumberStyles.HexNumber, CultureInfo.InvariantCulture) % Turns;

    private static async Task<BackupException?> FindLossAsync(PackCache cache, PackEntry pack, CancellationToken token)
    {
        try
        {
            await using var reader = new ExtentReader(cache, [new PackExtent(pack.Name, 0, pack.PlainBytes)], null);
            while (!(await reader.ReadAsync(token)).IsEmpty)
            {
                token.ThrowIfCancellationRequested();
            }

            return null;
        }
        catch (BackupException fault) when (fault.IsLoss)
        {
            return fault;
        }
    }

    private async Task CheckPacksAsync(
        BackupManifest manifest, IReadOnlyList<PackEntry> packs, Action<long> progress, CancellationToken token)
    {
        await using var cache = new PackCache(_repository, packs) { OutlivesReaders = true };
        foreach (PackEntry pack in packs.Where(pack => !_checked.ContainsKey(pack.Name)))
        {
            _checked[pack.Name] = await FindLossAsync(cache, pack, token);
            progress(_readBytes += pack.SizeBytes);
        }

        string[] damaged = [.. packs.Select(pack => pack.Name).Where(name => _checked[name] is not null)];
        if (damaged.Length > 0)
        {
            _findings.Add((manifest.Backup.Id, damaged, [.. damaged.Select(name => _checked[name]!.Message)]));
        }
    }

    /// <summary>A run that ended during the check may have taken up a pack that has proved damaged.</summary>
    private async Task CheckLaterAsync(IReadOnlyList<ListedBackup> earlier, CancellationToken token)
    {
        IEnumerable<string> later = _findings.Count == 0 ? [] : await _repository.ListIdsAsync(token);
        foreach (string id in later.Except(earlier.Select(one => one.Id)))
        {
            Task<BackupManifest> reading = _repository.ReadManifestAsync(id, token);
            if (await reading.CatchAsync() is not BackupException { IsLoss: true }
                && await reading is { Backup.IsPartial: false } manifest)
            {
                PackEntry[] known = [.. manifest.Packs.Where(pack => _checked.ContainsKey(pack.Name))];
                await CheckPacksAsync(manifest, known, _ => { }, token);
            }
        }
    }

    /// <summary>A page that an intact pack holds may still fail to decode. It throws then.</summary>
    private async Task CheckPagesAsync(BackupManifest manifest, CancellationToken token)
    {
        await using BackupReader reader = _repository.OpenReader(manifest);
        foreach (PageEntry page in manifest.Pages)
        {
            var place = (page.Sha256, page.Extents.Count > 0 ? page.Extents[0] : default);
            if (!_intactPages.Contains(place) && page.Extents.All(one => _checked.GetValueOrDefault(one.Pack) is null))
            {
                await reader.ReadPageAsync(page, token);
                _intactPages.Add(place);
            }
        }
    }

    private async Task<VerifyResult> ConcludeAsync(int backups, CancellationToken token)
    {
        if (_findings.Count > 0)
        {
            // A backup that was pruned meanwhile has lost nothing, and neither has a folder that was unmounted.
            IReadOnlyList<string> remaining = await _repository.ListIdsAsync(token);
            _findings.RemoveAll(one => !remaining.Contains(one.Id));
            if (remaining.Count == 0)
            {
                throw BackupNames.NoMarker(_repository.Target.Name);
            }
        }

        return new VerifyResult(
            backups,
            _checked.Count,
            _readBytes,
            [.. _findings.SelectMany(one => one.Packs).Distinct()],
            [.. _findings.Select(one => one.Id).Distinct()],
            [.. _findings.SelectMany(one => one.Notes).Distinct().Take(NotesMax)]);
    }
}
