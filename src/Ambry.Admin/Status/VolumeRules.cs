using Ambry.Admin.Api;
using Ambry.ClusterMap.Status;
using Ambry.Disks;
using static Ambry.Admin.Status.Findings;

namespace Ambry.Admin.Status;

/// <summary>The findings and notes about snapshots and btrfs mirrors. Pure.</summary>
internal static class VolumeRules
{
    public const string SnapshotPage = "space.md#snapshots";
    public const string SnapshotRemedy =
        "Delete snapshots or reflink copies of this file system, or add space. Deleting objects frees nothing while "
        + "they exist. Compaction then resumes by itself.";

    public static IEnumerable<StatusFinding> Check(IEnumerable<(string Folder, MirrorProgress Progress)> mirrors) =>
        from mirror in mirrors
        where mirror.Progress.Differing.Count > 0
        select Attention(
            "mirrorDiffers",
            $"The devices of the btrfs mirror differ in the {Name("file", mirror.Progress.Differing)}",
            "btrfs has no checksums to choose the good copy. Find the device that was absent, run `btrfs replace` on "
                + "it with `-r`, and restart the server.",
            "disks.md#btrfs");

    public static IEnumerable<string> Advise(
        IEnumerable<DiskStatus> disks, IEnumerable<(string Folder, MirrorProgress Progress)> mirrors) =>
    [
        .. disks.Where(disk => disk.IsHeldBySnapshots).Select(disk =>
            $"The disk {disk.MountPath} is filling up, and snapshots or reflink copies seem to hold its deleted "
            + "content. Compaction waits and undo is kept until they are deleted."),
        .. mirrors.Where(mirror => mirror.Progress.Files > 0).Select(mirror =>
            $"btrfs cannot yet repair {mirror.Progress.Files} of the files in {mirror.Folder} "
            + $"({(mirror.Progress.Bytes >> 20) + 1} MiB) from its mirror, because they have no checksums. The server "
            + (mirror.Progress.LacksRoom ? "will rewrite them when the disk has more room." : "is rewriting them.")),
    ];
}
