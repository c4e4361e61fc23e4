namespace Ambry.Disks;

#pragma warning disable RS0030 // The mount table and the list of block devices lie outside any disk.

/// <summary>The storage behind a folder, as far as Linux shows it. Immutable.</summary>
/// <param name="Space">Equal for folders that share their free space.</param>
/// <param name="Devices">The disks, pools or servers whose failure takes the folder along.</param>
public sealed record FolderDevice(string Space, IReadOnlyList<string> Devices)
{
    private const string Mounts = "/proc/self/mountinfo";

    /// <summary>Whether the kernel calls a disk rotational. Virtual disks often misreport it.</summary>
    public bool? FindRotation()
    {
        try
        {
            return Devices.Any(disk => File.ReadAllText($"/sys/block/{disk}/queue/rotational").StartsWith('1'));
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>The unit of a file's space, and the space of a small folder, which only ext4 gives a block.</summary>
    public static (int BlockBytes, int FolderBytes) AllocationOf(string folder) =>
        OperatingSystem.IsLinux() && LibC.FindExtBlockBytes(folder) is { } bytes ? (bytes, bytes) : (4096, 0);

    /// <summary>Where the system gives no answer, the folder's drive stands for its device.</summary>
    public static FolderDevice Of(string folder)
    {
        if (!OperatingSystem.IsLinux() || LibC.DeviceOf(folder) is not { } number)
        {
            string drive = DriveInfo.GetDrives().Select(one => one.Name)
                .Where(name => folder.StartsWith(name, StringComparison.Ordinal)).MaxBy(name => name.Length) ?? "";
            return new FolderDevice(drive, [drive]);
        }

        string id = $"{number >> 32}:{(uint)number}";
        try
        {
            return Of(Resolve(folder), id, File.ReadLines(Mounts), "/sys");
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return new FolderDevice(id, [id]);
        }
    }

    /// <param name="id">MAJOR:MINOR. Each btrfs subvolume and ZFS dataset has one of its own.</param>
    /// <param name="mounts">Lines as in proc_pid_mountinfo(5).</param>
    /// <param name="system">The root of sysfs.</param>
    public static FolderDevice Of(string folder, string id, IEnumerable<string> mounts, string system)
    {
        string[]? mount = (
            from line in mounts
            let fields = line.Split(' ')
            let point = fields[4].Replace(@"\040", " ", StringComparison.Ordinal).TrimEnd('/')
            where fields[2] == id || $"{folder}/".StartsWith($"{point}/", StringComparison.Ordinal)
            orderby fields[2] == id, point.Length
            select fields[(Array.IndexOf(fields, "-", 6) + 1)..]).LastOrDefault();
        return mount switch
        {
            ["zfs", var dataset, ..] when $"pool {dataset.Split('/')[0]}" is var pool => new(pool, [pool]),
            ["nfs" or "nfs4", var export, ..] => new(id, [$"server {export.Split(":/")[0]}"]),
            ["btrfs", var source, ..] => new(source, [.. DisksOf($"{system}/class/block/{Path.GetFileName(source)}")]),
            _ => new(id, [.. DisksOf($"{system}/dev/block/{id}")]),
        };
    }

    /// <summary>Follows a partition to its disk, and a logical volume or an array to its members.</summary>
    internal static IEnumerable<string> DisksOf(string link)
    {
        string device = Resolve(link);
        if (File.Exists($"{device}/partition"))
        {
            device = Path.GetDirectoryName(device)!;
        }

        string[] members = Directory.Exists($"{device}/slaves") ? Directory.GetDirectories($"{device}/slaves") : [];
        return members.SelectMany(DisksOf).DefaultIfEmpty(Path.GetFileName(device));
    }

    private static string Resolve(string path) =>
        (Directory.Exists(path) ? Directory.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName : null) ?? path;
}
