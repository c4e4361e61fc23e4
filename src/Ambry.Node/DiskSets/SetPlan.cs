using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Node.Credentials;
using Ambry.Protocol;

namespace Ambry.Node.DiskSets;

/// <summary>What a start does with the folders of an existing store. Immutable; making it changes nothing.</summary>
/// <param name="Roster">Includes the planned replacements and additions.</param>
/// <param name="Layout">The newest copy of the cluster map.</param>
internal sealed record SetPlan(
    SetRoster Roster, ClusterLayout Layout, SharedFiles Files, IReadOnlyList<FolderPlan> Folders)
{
    /// <summary>Returns null if all folders are empty, so that they may become a new store.</summary>
    /// <param name="newStoreId">The id that a single store gets when it becomes a set.</param>
    /// <exception cref="StartupException">The folders are no usable store.</exception>
    public static SetPlan? Make(IReadOnlyList<FolderFacts> folders, AcceptedLoss accepted, Guid newStoreId)
    {
        if (folders.All(folder => folder.IsBlank))
        {
            return null;
        }

        FolderFacts[] labelled = [.. folders.Where(folder => folder.Kind == FolderKind.Labelled)];
        SetRoster roster = labelled.Length > 0 ? RosterOf(labelled, folders) : RosterOfSingle(folders, newStoreId);
        List<FolderPlan> plans = [.. folders.Select(folder => Recognise(folder, roster, labelled.Length == 0))];
        FolderFacts[] kept = [.. plans.Where(plan => plan.Step == FolderStep.Keep).Select(plan => plan.Facts)];
        if (plans.Where(plan => plan.Node is not null).GroupBy(plan => plan.Node, plan => plan.Facts.Folder)
            .FirstOrDefault(twins => twins.Count() > 1) is { } same)
        {
            throw new StartupException(
                $"{string.Join(" and ", same)} are both the disk of node {same.Key}. Empty the one that is a copy.");
        }

        SharedFiles files = SharedFiles.None.Update(kept, roster);
        ClusterLayout layout = FindMap(kept.Where(disk => disk.Label?.Node == roster.Survivor?.Node), roster)
            ?? FindMap(kept, roster)
            ?? throw new StartupException(
                $"no disk has an intact cluster-map.json ({Describe(folders)}). Put it back from a copy.");
        SetGenerations.Check(layout, kept, roster.Nodes);
        FileSum read = kept.First(folder => ReferenceEquals(folder.Layout, layout)).MapSum!;
        roster = roster.WithSums([.. files.ToSums().Union([read, FileSum.OfMap(layout)])]);
        foreach (FolderPlan plan in plans.Where(plan => plan.Step == FolderStep.Keep))
        {
            roster = roster.With(roster.Find(plan.Node!.Value)! with { Place = plan.Facts.Place });
        }

        roster = Reshape(Add(Replace(roster, layout, plans), plans), files, isGrowing: labelled.Length == 0);
        var made = new SetPlan(roster with { Sequence = roster.Sequence + 1 }, layout, files, plans);
        made.Check(accepted);
        return made;
    }

    /// <summary>
    /// The newest intact map of the present epoch; null if there is none. A copy is intact if a label has its checksum
    /// or a second disk has the same. Earlier releases wrote no checksums, so their single copies are the last choice.
    /// </summary>
    public static ClusterLayout? FindMap(IEnumerable<FolderFacts> disks, SetRoster roster)
    {
        FolderFacts[] current = [.. disks.Where(disk => (disk.Label?.Roster.Epoch ?? 0) == roster.Epoch)];
        HashSet<FileSum?> sums = [.. current.SelectMany(disk => disk.Label?.Roster.Sums ?? [])];
        return (from copies in current.Where(disk => disk.Layout is not null).GroupBy(disk => disk.MapSum)
                let isProven = sums.Contains(copies.Key) || copies.Count() > 1
                where isProven || sums.Count == 0
                orderby isProven, copies.First().Layout!.Version, copies.Count()
                select copies.First().Layout).LastOrDefault();
    }

    private static string Describe(IEnumerable<FolderFacts> folders) =>
        string.Join("; ", folders.Select(folder => $"{folder.Folder} {folder.State}"));

    /// <summary>Most disks decide which store this is, so that a message names the odd one.</summary>
    public static SetRoster RosterOf(FolderFacts[] labelled, IReadOnlyList<FolderFacts> folders)
    {
        SetRoster[] copies =
        [
            .. labelled.Select(folder => folder.Label!.Roster)
                .GroupBy(copy => (copy.StoreId, copy.UsedNodes.MinBy(node => node.Port)))
                .MaxBy(store => store.Count())!,
        ];
        SetRoster roster = MirrorRules.Choose(SetRoster.Merge(copies), folders);
        if (Array.Find(labelled, SetRules.IsHalfForked) is { } half)
        {
            throw new StartupException($"'ambry fork' was interrupted in {half.Folder}. Run it again.");
        }

        foreach (FolderFacts folder in folders)
        {
            string? fault = folder.Kind switch
            {
                FolderKind.Labelled => SetRules.FindStranger(roster, folder.Label!),
                FolderKind.SingleStore => $"holds another store, or has lost its {DiskLabel.FileName}",
                _ => null,
            };
            if (fault is not (null or SetRules.Retired))
            {
                throw new StartupException($"{folder.Folder} {fault}. Nothing was changed.");
            }
        }

        return roster;
    }

    private static SetRoster RosterOfSingle(IReadOnlyList<FolderFacts> folders, Guid storeId)
    {
        FolderFacts[] used = [.. folders.Where(folder => !folder.IsBlank)];
        if (used is not [{ Kind: FolderKind.SingleStore } single])
        {
            throw new StartupException(
                $"{Describe(used)}. A new store needs all folders empty, and a store of one disk grows only into empty "
                + "folders. Nothing was changed.");
        }

        DataNodeId node = ModeSettings.SingleNode;
        bool isOwn = single.Layout?.HardwareLayout
                is { ClusterName: "embedded", Datacenters: [{ DataNodes: [var only] }] }
            && only.Hostname == node.Host && only.Port == node.Port;
        return isOwn
            ? new SetRoster(storeId, 0, 0, [node], [new RosterEntry(node, 1, single.Place)])
            : throw new StartupException(
                $"{single.Folder} has a damaged cluster-map.json, or one of several nodes but no {DiskLabel.FileName}. "
                + "Only the folder of a single server can grow into a set of disks.");
    }

    /// <summary>A single store becomes a mirror whose second half is stale, and a mirror may become more.</summary>
    private static SetRoster Reshape(SetRoster roster, SharedFiles files, bool isGrowing)
    {
        bool fits = roster.Disks.Count == DiskSetLayout.MirrorDisks && files.Find(SharedFiles.ClusterSecret) is null;
        return fits && isGrowing ? roster.LeftTo(new(ModeSettings.SingleNode))
            : !fits && roster.IsMirror ? MirrorRules.Outgrow(roster)
            : roster;
    }

    private static FolderPlan Recognise(FolderFacts folder, SetRoster roster, bool isGrowing) => folder switch
    {
        _ when SetRules.FindRetirement(folder, roster) == SetRules.Retired =>
            new(folder, FolderStep.Wait, null) { Fault = SetRules.Retired },
        { Kind: FolderKind.SingleStore } when isGrowing => new(folder, FolderStep.Keep, ModeSettings.SingleNode),
        { Kind: FolderKind.Labelled } => new(folder, FolderStep.Keep, folder.Label!.Node),

        // The creation wrote the files of all disks before it completed the first label.
        { Label: { State: LabelState.Creating } label } when SetRules.FindStranger(roster, label) is null =>
            new(folder, FolderStep.Keep, label.Node),
        _ => new(folder, FolderStep.Wait, null) { Fault = folder.State },
    };

    /// <summary>Gives empty folders the names of absent nodes, first those that were last seen in them.</summary>
    private static SetRoster Replace(SetRoster roster, ClusterLayout layout, List<FolderPlan> plans)
    {
        List<RosterEntry> absent = [.. roster.Disks.Where(disk => !plans.Exists(plan => plan.Node == disk.Node))];
        FolderPlan[] empty =
        [
            .. plans.Where(plan => plan.Fault != SetRules.Retired && plan is
                { Node: null, Facts.Kind: FolderKind.Empty or FolderKind.Unfinished or FolderKind.Remains })
                .OrderBy(plan => !absent.Exists(entry => entry.Place.Folder == plan.Facts.Folder)),
        ];
        string[] waiting =
        [
            .. plans.Except(empty).Where(plan => plan.Node is null).Select(plan => plan.Facts.Folder),
        ];
        foreach (FolderPlan plan in empty)
        {
            if (SetRules.ChooseNode(plan.Facts.Folder, absent, waiting) is not { } entry)
            {
                continue;
            }

            absent.Remove(entry);
            string? fault = SetRules.FindUnmounted(entry, plan.Facts.Place)
                ?? SetRules.FindTooSmall(plan.Facts, layout, entry.Node)
                ?? (roster.Survivor is { IsReadOnly: true } ? MirrorRules.WaitsForPromotion : null);
            plans[plans.IndexOf(plan)] = fault is null
                ? new FolderPlan(plan.Facts, FolderStep.Fill, entry.Node)
                : plan with { Fault = fault };
            roster = fault is null
                ? roster.With(entry with { Generation = entry.Generation + 1, Place = plan.Facts.Place })
                : roster;
        }

        return roster;
    }

    /// <summary>Makes new nodes of the folders beyond the roster.</summary>
    private static SetRoster Add(SetRoster roster, List<FolderPlan> plans)
    {
        // A set that lacks a disk cannot grow, and must start although a retired disk has been swapped.
        bool lacksDisk = plans.Count(plan => plan.Node is not null) < roster.Disks.Count;
        FolderPlan[] used =
        [
            .. plans.Where(plan => plan.Fault != SetRules.Retired
                && !(lacksDisk && plan.Node is null && SetRules.FindRetirement(plan.Facts, roster) is not null)),
        ];
        int count = used.Length;
        if (count <= roster.Disks.Count)
        {
            return roster;
        }

        FolderPlan[] added = [.. used.Where(plan => plan.Node is null)];
        string states = string.Join("; ", added.Select(plan => $"{plan.Facts.Folder} {plan.Fault}"));
        if (count - added.Length < roster.Disks.Count || !Array.TrueForAll(added, plan => plan.Facts.IsBlank))
        {
            throw new StartupException(
                $"the store has {roster.Disks.Count} disks here, and more can be added only if these work and the new "
                + $"folders are empty: {states}.");
        }

        if (SetRules.FindOnRoot(added.Select(plan => plan.Facts.Place), plans.Select(p => p.Facts.Place)) is { } fault)
        {
            throw new StartupException($"{fault}.");
        }

        foreach (FolderPlan plan in added)
        {
            DataNodeId node = SetRules.NextNode(roster.UsedNodes);
            roster = roster.With(new RosterEntry(node, 1, plan.Facts.Place) { IsAdded = true });
            plans[plans.IndexOf(plan)] = new FolderPlan(plan.Facts, FolderStep.Fill, node);
        }

        return roster;
    }

    private void Check(AcceptedLoss accepted)
    {
        DataNodeId[] NodesOf(FolderStep step) =>
            [.. Folders.Where(plan => plan.Step == step).Select(plan => plan.Node!.Value)];
        DataNodeId[] lost = [.. Roster.Nodes.Except(NodesOf(FolderStep.Keep))];
        string states = string.Join(
            "; ",
            Folders.Where(plan => plan.Step != FolderStep.Keep)
                .Select(plan => $"{plan.Facts.Folder} {plan.Fault ?? plan.Facts.State}")
                .DefaultIfEmpty($"the store has {Roster.Disks.Count} disks here, and {Folders.Count} are named"));
        string[] fast = [.. Roster.Disks.IntersectBy(SetTiers.FastNodes(Layout).Intersect(lost), disk => disk.Node)
            .Select(disk => disk.Place.Folder).Except(Folders.Select(plan => plan.Facts.Folder))];
        states += fast is [] ? "" : $"; the command line lacks --fast {string.Join(' ', fast)}";
        (AcceptedLoss Part, string? Loss)[] losses =
        [
            (AcceptedLoss.Metadata, SetRules.FindMetadataLoss(Roster, lost)),
            (AcceptedLoss.Content, SetRules.FindContentLoss(Layout, NodesOf(FolderStep.Fill), lost)),
        ];
        if (Array.Find(losses, row => row.Loss is not null && !accepted.HasFlag(row.Part)) is (var part, { } loss))
        {
            throw new StartupException(
                $"{loss}: {states}. Nothing was changed. Mount the disks again. If they are gone for good, "
                + (part == AcceptedLoss.Metadata
                    ? $"run 'ambry restore{string.Concat(Folders.Select(plan => $" --data {plan.Facts.Folder}"))}'"
                    : $"start once with {AcceptLossFlag.For(part)}")
                + "; see docs/operations/disk-sets.md.");
        }

        if (Files.RingFault is { } fault && Files.Find(KeyRingFile.FileName) is null)
        {
            throw new StartupException($"{fault}.");
        }
    }
}

/// <param name="Node">Null for a folder that waits.</param>
internal sealed record FolderPlan(FolderFacts Facts, FolderStep Step, DataNodeId? Node)
{
    /// <summary>Why the folder waits, as the predicate of a sentence.</summary>
    public string? Fault { get; init; }
}

internal enum FolderStep
{
    /// <summary>The folder has its node's data.</summary>
    Keep,

    /// <summary>The folder becomes the new disk of its node.</summary>
    Fill,

    /// <summary>The folder stays out of service and untouched.</summary>
    Wait,
}
