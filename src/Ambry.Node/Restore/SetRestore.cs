using Ambry.Configuration;
using Ambry.Node.DiskSets;
using Ambry.Node.MetadataStore;
using Ambry.Protocol;

namespace Ambry.Node.Restore;

/// <summary>
/// Prepares a stopped disk set for a restore. The first disk with data becomes the only metadata replica, and the next
/// start adds the others.
/// </summary>
internal static class SetRestore
{
    /// <summary>Locks the disks with data, and changes nothing.</summary>
    /// <exception cref="StartupException">The folders are not all those of a set on one machine.</exception>
    public static async Task<RunningSet> LockAsync(NodeContext node)
    {
        SetFolders folders = node.Lifetime.Own(new SetFolders(node.Options.Folders, node.Time));
        const AcceptedLoss Any = AcceptedLoss.Metadata | AcceptedLoss.Content;
        SetPlan plan = SetPlan.Make(await folders.SurveyAsync(), Any, Guid.Empty)
            ?? throw new StartupException("the folders hold no store, and so no backups.");
        if (FindFault(plan) is { } fault)
        {
            throw new StartupException($"{fault}.");
        }

        // Only the next start replaces disks, so that the lost ones may still return if the restore fails.
        SetRoster roster = SetRoster.Merge(
            [.. plan.Folders.Where(disk => disk.Step == FolderStep.Keep).Select(disk => disk.Facts.Label!.Roster)]);
        SetSlot[] slots =
        [
            .. folders.All.Zip(plan.Folders, (folder, disk) => disk.Step == FolderStep.Keep
                ? new SetSlot(folder) { Entry = roster.Find(disk.Node!.Value) }
                : new SetSlot(folder) { Fault = disk.Facts.State }),
        ];
        await Task.WhenAll(slots.Where(slot => slot.Entry is not null).Select(slot => slot.Folder.LockAsync()));
        return new RunningSet(node, plan with { Roster = roster }, slots);
    }

    /// <summary>The disk that gets the metadata store.</summary>
    public static FolderPlan TargetOf(SetPlan plan) => plan.Folders.First(folder => folder.Step == FolderStep.Keep);

    /// <summary>
    /// Records the only replica on all disks, before it exists. A start in between refuses its missing folder, and
    /// works again if the former folders are put back.
    /// </summary>
    /// <exception cref="StartupException">A disk still has a metadata store.</exception>
    public static Task BeginAsync(RunningSet set)
    {
        string[] used =
        [
            .. set.Plan.Folders.Where(folder => folder.Facts.Entries.Contains(ProcessMetadata.Folder))
                .Select(folder => $"{folder.Facts.Folder}/{ProcessMetadata.Folder}"),
        ];
        if (used.Length > 0)
        {
            throw new StartupException($"move {string.Join(", ", used)} aside first. Nothing was restored.");
        }

        DataNodeId only = TargetOf(set.Plan).Node!.Value;
        return set.ChangeRosterAsync(roster => roster with
        {
            Shards = 0,
            Members = [only],
            Joining = [.. roster.Nodes.Except([only]).Take(SetRules.MembersFor(roster.Disks.Count) - 1)],
        });
    }

    /// <summary>A disk that is absent now could return with a replica of the former metadata store.</summary>
    private static string? FindFault(SetPlan plan) => plan.Files.Find(SharedFiles.ClusterSecret) is not null
            ? "these folders are one of several machines, which 'ambry restore' does not support"
        : plan.Folders.FirstOrDefault(folder => folder.Step == FolderStep.Wait) is { } waiting
            ? $"{waiting.Facts.Folder} {waiting.Fault}. A restore needs each disk, or an empty one in its place"
        : plan.Folders.Count != plan.Roster.Disks.Count || TargetOf(plan).Facts.Kind != FolderKind.Labelled
            ? "name exactly the folders that the server had"
        : null;
}
