using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Node.Cluster;
using Ambry.Node.Credentials;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Ambry.Node.Restore;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Formation;

/// <summary>
/// Brings the folders of a machine up to what the other machines know, before its nodes open: a restore, disks that
/// took their place meanwhile, and shared files of which no local copy is intact. Used once.
/// </summary>
/// <param name="isOutdated">Whether another machine has just reported such a change.</param>
internal sealed class MachineUpdate(SetFolders folders, Neighbours neighbours, bool isOutdated, ILogger logger)
{
    private static readonly TimeSpan AskPause = TimeSpan.FromSeconds(2);

    /// <summary>Waits only while the machine has no usable map.</summary>
    /// <exception cref="StartupException">The folders are in use elsewhere, or cannot be written.</exception>
    public async Task RunAsync(CancellationToken token)
    {
        try
        {
            for (int attempt = 0; !await TryAsync(token); attempt++)
            {
                if (attempt % 15 == 0)
                {
                    Log.WaitsForMap(logger);
                }

                await Task.Delay(AskPause, TimeProvider.System, token);
            }
        }
        catch (IOException fault)
        {
            throw new StartupException($"the folders cannot be brought up to date: {fault.Message}", fault);
        }
    }

    private async Task<bool> TryAsync(CancellationToken token)
    {
        FolderFacts[] all = await folders.SurveyAsync();
        FolderFacts[] disks = Array.FindAll(all, disk => disk.Kind == FolderKind.Labelled);
        if (disks is [])
        {
            return true;
        }

        SetRoster roster = SetPlan.RosterOf(disks, all);
        disks = Array.FindAll(disks, disk => !roster.IsRetired(disk.Label!.Node));
        ClusterLayout? layout = SetPlan.FindMap(disks, roster);
        SharedFiles files = SharedFiles.None.Update(disks, roster);
        neighbours.FindMap = () => layout;
        neighbours.Shun(files.Find(StoreFork.FileName) is { } fork ? [.. StoreFork.Parse(fork).OriginalHosts] : []);
        IEnumerable<string> former = layout is null ? [] : ClusterSeeds.MachinesOf(layout, roster.Nodes);
        Neighbour[] others = await neighbours.AskAllAsync(roster, former, isOutdated || layout is null, token);
        if (Array.Find(others, other => other.IsTwinOf(roster)) is { } twin)
        {
            throw new StartupException(
                $"the folders are a copy of those of {twin.Machine.Name}, which runs. Give them an identity of their "
                + "own with 'ambry fork', empty them, or stop it.");
        }

        Neighbour? newest = others.Where(other => other.State.Epoch >= roster.Epoch)
            .MaxBy(other => (other.State.Epoch, other.State.MapVersion));
        string[] doubtful =
        [
            .. roster.Sums.Where(sum => sum.Name is KeyRingFile.FileName or SharedFiles.ClusterSecret
                && !files.ToSums().Any(own => own.Name == sum.Name && own.Crc == sum.Crc)).Select(sum => sum.Name),
        ];
        if (disks is [] || newest is null)
        {
            return disks is [] || layout is not null;
        }

        if (newest.State.Epoch > roster.Epoch || layout is null || doubtful.Length > 0)
        {
            if (await neighbours.FetchSeedAsync(newest.Machine, token) is not { } seed)
            {
                return false;
            }

            await MendAsync(disks, doubtful, seed);
            if (seed.Epoch > roster.Epoch)
            {
                await FollowRestoreAsync(disks, roster, seed);
                Log.FollowsRestore(logger, newest.Machine.Name);
                return true;
            }

            roster = layout is null ? await TakeMapAsync(disks, roster, seed.Layout) : roster;
        }

        await SucceedAsync(disks, roster, [.. others.SelectMany(other => other.SuccessorsOf(roster))]);
        return true;
    }

    private async Task<SetFolder> LockAsync(FolderFacts disk)
    {
        SetFolder folder = folders.All.First(one => one.Path == disk.Folder);
        await folder.LockAsync();
        if (disk.IsLabelLost)
        {
            await folder.WriteLabelAsync(disk.Label!, isFirst: true);
        }

        return folder;
    }

    /// <summary>One disk commits the epoch, and the start then moves the others to it.</summary>
    private async Task FollowRestoreAsync(FolderFacts[] disks, SetRoster roster, StoreSeed seed)
    {
        try
        {
            DiskLabel label = disks[0].Label! with { Roster = roster };
            SetFolder folder = await LockAsync(disks[0]);
            await folder.WriteAsync(Reunion.MarkAsync);
            await SetEpochs.CommitAsync(folder, label, seed, restored: null);
        }
        catch (IOException) when (disks.Length > 1)
        {
            await FollowRestoreAsync(disks[1..], roster, seed);
        }
    }

    /// <summary>An operator's edit stays.</summary>
    private async Task MendAsync(FolderFacts[] disks, string[] names, StoreSeed seed)
    {
        foreach (string name in names)
        {
            string? intact = SharedFiles.Of(seed).Find(name);
            if (intact is null || disks.Any(disk => disk.Files.GetValueOrDefault(name) is { } copy
                && !SharedFiles.IsDamaged(name, copy.Text, intact)))
            {
                continue;
            }

            foreach (FolderFacts disk in disks)
            {
                await (await LockAsync(disk)).MendAsync(disk, SharedFiles.None.With(name, intact));
                Node.Log.FileMended(logger, disk.Folder, name);
            }
        }
    }

    private async Task<SetRoster> TakeMapAsync(FolderFacts[] disks, SetRoster roster, ClusterLayout layout)
    {
        FolderFacts disk = disks.First(one => one.Label!.Roster.Epoch == roster.Epoch);
        SetFolder folder = await LockAsync(disk);
        roster = roster.WithSums([FileSum.OfMap(layout)]);
        await folder.WriteLabelAsync(disk.Label! with { Roster = roster });
        await folder.WriteMapAsync(layout.ToJson());
        Node.Log.FileMended(logger, disk.Folder, DevLayout.FileName);
        return roster;
    }

    /// <summary>The replica of a former disk has forgotten the votes and the entries of its successor.</summary>
    private async Task SucceedAsync(FolderFacts[] disks, SetRoster roster, KnownDisk[] successors)
    {
        foreach (FolderFacts disk in disks)
        {
            DiskLabel label = disk.Label!;
            if (successors.Where(one => one.Node == label.Node).MaxBy(one => one.Generation) is { } newest)
            {
                SetFolder folder = await LockAsync(disk);
                await folder.WriteAsync(SetEpochs.SetReplicaAsideAsync);
                RosterEntry entry = roster.Find(label.Node)! with { Generation = newest.Generation + 1 };
                SetRoster own = (label.Roster.Epoch == roster.Epoch ? roster : label.Roster).With(entry);
                await folder.WriteLabelAsync(label with { Generation = entry.Generation, Roster = own });
                Log.FormerDisk(logger, disk.Folder);
            }
        }
    }
}
