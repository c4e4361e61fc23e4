#pragma warning disable RS0030 // The kernel's tables are not on a disk.
using System.Globalization;
using Microsoft.Win32.SafeHandles;

namespace Ambry.Disks.Processes;

/// <summary>A process as /proc shows it. All reads block.</summary>
/// <param name="Name">The first 15 bytes of its program's name.</param>
/// <param name="User">Its effective user.</param>
public sealed record LinuxProcess(int Id, int ParentId, string Name, uint User)
{
    /// <summary>Null on another system.</summary>
    public static LinuxProcess? FindOwn() => Find("/proc/self");

    /// <summary>Returns the running processes that this one can see.</summary>
    public static List<LinuxProcess> List() => [.. Directory.EnumerateDirectories("/proc")
        .Where(folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]))
        .Select(Find)
        .OfType<LinuxProcess>()];

    /// <summary>Returns the name of a local account; null if it has none.</summary>
    public static string? FindUserName(uint user) => TryRead("/etc/passwd")?.Split('\n')
        .Select(line => line.Split(':'))
        .FirstOrDefault(fields => fields.Length > 2 && fields[2] == $"{user}")?[0];

    /// <summary>Returns the user who owns an open file; null if the system does not show it.</summary>
    public static uint? FindOwner(SafeFileHandle file) => LibC.OwnerOf(file);

    public string[] ReadArguments() => TryRead($"/proc/{Id}/cmdline")?.Split('\0') ?? [];

    /// <summary>Null if it is not set, or hidden.</summary>
    public string? ReadVariable(string name) => TryRead($"/proc/{Id}/environ")?.Split('\0')
        .FirstOrDefault(line => line.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..];

    /// <summary>Whether one of its paths is one of the caller's, and it runs as root or as that file's owner.</summary>
    public bool Shares(string path, string ownPath) => LibC.Describe(ownPath) is { } own
        && (User == 0 || User == own.User)
        && LibC.Describe($"/proc/{Id}/{(path.StartsWith('/') ? "root" : "cwd")}/{path}") == own;

    /// <summary>This process's counters of I/O by the kernel's names, such as "rchar"; empty elsewhere.</summary>
    public static Dictionary<string, long> ReadOwnIo() => (TryRead("/proc/self/io") ?? "").Split('\n')
        .Select(line => line.Split(':'))
        .Where(fields => fields.Length == 2)
        .ToDictionary(fields => fields[0], fields => long.Parse(fields[1], CultureInfo.InvariantCulture));

    /// <summary>How many files this process may open; null on another system.</summary>
    public static long? FindOwnFileLimit() => (TryRead("/proc/self/limits") ?? "").Split('\n')
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Max(words => words is ["Max", "open", "files", var soft, ..] && long.TryParse(soft, out long limit)
            ? limit
            : (long?)null);

    /// <summary>How long all cores together have been idle or waited for a disk; null on another system.</summary>
    public static TimeSpan? FindMachineIdle() =>
        TryRead("/proc/stat")?.Split('\n', 2)[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)
            is ["cpu", _, _, _, var idle, var waiting, ..]
        && long.TryParse(idle, out long idleTicks) && long.TryParse(waiting, out long waitingTicks)
        && idleTicks > 0
            ? TimeSpan.FromMilliseconds(10 * (idleTicks + waitingTicks))
            : null;

    /// <summary>Returns the paths of its open files and the <see cref="NameOf"/> its sockets; null if denied.</summary>
    public List<string>? ListOpenFiles()
    {
        try
        {
            List<string> files = [.. new DirectoryInfo($"/proc/{Id}/fd").EnumerateFileSystemInfos()
                .Select(entry => entry.LinkTarget)
                .OfType<string>()];

            // A caller without the right to trace the process may list the folder, but can read no link.
            return files is [] ? null : files;
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
        catch (Exception fault) when (fault is UnauthorizedAccessException or IOException)
        {
            return null;
        }
    }

    public static string NameOf(TcpSocket socket) => $"socket:[{socket.Inode}]";

    private static LinuxProcess? Find(string folder)
    {
        if (TryRead($"{folder}/status") is not { Length: > 0 } status)
        {
            return null;
        }

        string[] lines = status.Split('\n');
        return Fields("State:")[1].StartsWith('Z') ? null : new LinuxProcess(
            int.Parse(Fields("Pid:")[1], CultureInfo.InvariantCulture),
            int.Parse(Fields("PPid:")[1], CultureInfo.InvariantCulture),
            Fields("Name:")[1],
            uint.Parse(Fields("Uid:")[2], CultureInfo.InvariantCulture));

        string[] Fields(string name) =>
            lines.First(line => line.StartsWith(name, StringComparison.Ordinal)).Split('\t');
    }

    private static string? TryRead(string path)
    {
        try
        {
            return OperatingSystem.IsLinux() ? File.ReadAllText(path) : null;
        }
        catch (Exception fault) when (fault is UnauthorizedAccessException
            || (fault is IOException && !File.Exists(path)))
        {
            // The process has ended or is hidden. Any other fault, such as too many open files, must not look so.
            return null;
        }
    }
}
