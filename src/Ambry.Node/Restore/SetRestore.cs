using Ambry.Configuration;
using Ambry.Node.DiskSets;
using Ambry.Node.MetadataStore;
using Ambry.Protocol;

namespace Ambry.Node.Restore;

/// <summary>
/// Holds the folders of a stopped disk set for a restore. The first disk with data becomes the only metadata replica,
/// and the next start adds the others. Dispose releases the locks. One caller at a time.
/// </summary>
internal sealed class SetRestore(IReadOnlyList<string> paths, TimeProvider time) : IDisposable
{
    private readonly SetFolders _folders = new(paths, time);

    public SetPlan Plan { get; private set; } = null!;

    /// <summary>The disk that gets the metadata store.</summary>
    public FolderPlan Target => Plan.Folders.First(folder => folder.Step == FolderStep.Keep);

    private IEnumerable<(SetFolder Folder, FolderPlan Plan)> Kept =>
        _folders.All.Zip(Plan.Folders).Where(disk => disk.Second.Step == FolderStep.Keep);

    /// <summary>Locks the disks with data, and changes nothing.</summary>
    /// <exception cref="StartupException">The folders are not all those of a set on one machine.</exception>
    public async Task OpenAsync()
    {
        Plan = SetPlan.Make(await _folders.SurveyAsync(), AcceptedLoss.Metadata | AcceptedLoss.Content, Guid.Empty)
            ?? throw new StartupException("the folders hold no store, and so no backups.");

        // A disk that is absent now could return with a replica of the former metadata store.
        string? fault = Plan.Files.Find(SharedFiles.ClusterSecret) is not null
                ? "these folders are one of several machines, which 'ambry restore' does not support"
            : Plan.Folders.FirstOrDefault(folder => folder.Step == FolderStep.Wait) is { } waiting
                ? $"{waiting.Facts.Folder} {waiting.Fault}. A restore needs each disk, or an empty one in its place"
            : Plan.Folders.Count != Plan.Roster.Disks.Count || Target.Facts.Kind != FolderKind.Labelled
                ? "name exactly the folders that the server had"
            : null;
        await (fault is null
            ? Task.WhenAll(Kept.Select(disk => disk.Folder.LockAsync()))
            : throw new StartupException($"{fault}."));
    }

    /// <summary>
    /// Records the only replica on all disks, before it exists. A start in between refuses its missing folder, and
    /// works again if the former folders are put back.
    /// </summary>
    /// <exception cref="StartupException">A disk still has a metadata store.</exception>
    public async Task BeginAsync()
    {
        string[] used =
        [
            .. Plan.Folders.Where(folder => folder.Facts.Entries.Contains(ProcessMetadata.Folder))
                .Select(folder => $"{folder.Facts.Folder}/{ProcessMetadata.Folder}"),
        ];
        if (used.Length > 0)
        {
            throw new StartupException($"move {string.Join(", ", used)} aside first. Nothing was restored.");
        }

        DataNodeId only = Target.Node!.Value;
        int members = SetRules.MembersFor(Plan.Roster.Disks.Count);
        SetRoster roster = Plan.Roster with
        {
            // Only the next start replaces disks, so that the lost ones may still return if the restore fails.
            Disks = SetRoster.Merge([.. Kept.Select(disk => disk.Plan.Facts.Label!.Roster)]).Disks,
            Shards = 0,
            Members = [only],
            Joining = [.. Plan.Roster.Nodes.Except([only]).Take(members - 1)],
        };
        await Task.WhenAll(Kept.Select(
            disk => disk.Folder.WriteLabelAsync(disk.Plan.Facts.Label! with { Roster = roster })));
    }

    public void Dispose() => _folders.Dispose();
}
