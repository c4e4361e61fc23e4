#pragma warning disable RS0030 // The real disk: this makes the files and folders of a FileDisk.
namespace Ambry.Disks;

/// <summary>
/// Who may open what a disk makes: the owner; a group that was let into the disk's folder on purpose; never others.
/// Immutable.
/// </summary>
/// <remarks>
/// On purpose is a group when others cannot enter the folder, or when it hands its group down (setgid), as volumes of
/// Kubernetes with an fsGroup do. A plain 0755 is only what folders get unless somebody thinks of it.
/// </remarks>
internal sealed class DiskPermissions
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Group = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;
    private const UnixFileMode Others = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
    private const UnixFileMode Execute = UnixFileMode.UserExecute | UnixFileMode.GroupExecute;

    private readonly UnixFileMode _group;

    private DiskPermissions(UnixFileMode group) => _group = group;

    /// <summary>For the owner alone, whatever the folder allows.</summary>
    public static DiskPermissions Secret { get; } = new(UnixFileMode.None);

    /// <summary>As a disk's folder says.</summary>
    public static DiskPermissions Of(string root)
    {
        if (OperatingSystem.IsWindows())
        {
            return Secret;
        }

        UnixFileMode mode = File.GetUnixFileMode(root);
        bool isOnPurpose = (mode & Others) == 0 || (mode & UnixFileMode.SetGroup) != 0;
        return isOnPurpose ? new DiskPermissions(mode & Group) : Secret;
    }

    /// <summary>Makes a disk's own folder when it is missing. Those above it are not the disk's to close.</summary>
    public static void MakeRoot(string root)
    {
        if (Directory.Exists(root))
        {
            return;
        }

        if (Path.GetDirectoryName(root) is { } parent)
        {
            Directory.CreateDirectory(parent);
        }

        Secret.MakeFolder(root);
    }

    /// <summary>Makes a folder and its parents where they are missing.</summary>
    public void MakeFolder(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
        }
        else
        {
            Directory.CreateDirectory(path, Owner | _group);
        }
    }

    /// <summary>Makes an empty file when it is missing: never open to others, not for a moment.</summary>
    public void MakeFile(string path)
    {
        if (File.Exists(path))
        {
            return;
        }

        var options = new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = (Owner | _group) & ~Execute;
        }

        new FileStream(path, options).Dispose();
    }

    /// <summary>Closes a file or folder that others can open, as older versions made them.</summary>
    public void Close(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        try
        {
            UnixFileMode mode = File.GetUnixFileMode(path);
            if ((mode & Others) != 0)
            {
                File.SetUnixFileMode(path, mode & (~(Group | Others) | _group));
            }
        }
        catch (Exception refused) when (refused is UnauthorizedAccessException or IOException)
        {
            // It belongs to somebody else, or the disk is to be read alone: its data is worth more than its mode.
            return;
        }
    }
}
