namespace Ambry.Disks;

/// <summary>A disk on which a deleted file may keep its space, because a snapshot or a copy has its blocks.</summary>
public interface ISnapshotView
{
    BlockSharing Sharing { get; }

    /// <summary>Whether deleting a file would return less than half of its space. False if unknown. Blocks.</summary>
    bool IsShared(string path);
}

/// <summary>Whether a file system has snapshots, and shows their blocks.</summary>
public enum BlockSharing
{
    /// <summary>A deleted file returns its space, as on ext4.</summary>
    None,

    /// <summary><see cref="ISnapshotView.IsShared"/> answers, as on btrfs and XFS.</summary>
    Visible,

    /// <summary>Only the free space shows a snapshot, as on ZFS and on shares.</summary>
    Hidden,
}
