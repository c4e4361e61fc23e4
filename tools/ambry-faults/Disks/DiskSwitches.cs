using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Ambry.Faults.Disks;

/// <summary>A switch for each folder of this process. The parent sends lines "DISK STATE". Thread safe.</summary>
internal sealed partial class DiskSwitches
{
    /// <summary>Stands for all disks of a process whose command line names no folder.</summary>
    public const string Unnamed = "-";

    private readonly ConcurrentDictionary<string, DiskSwitch> _switches = [];

    /// <summary>The name of a disk, and of its folder.</summary>
    public static string NameOf(int number) => $"drive{number}";

    /// <summary>Returns the switch of the disk that holds a path.</summary>
    public DiskSwitch For(string path) => Get(Folder().Match(path) is { Success: true } name ? name.Value : Unnamed);

    /// <summary>Applies commands until the input ends, which means that the parent is gone.</summary>
    public async Task FollowAsync(TextReader lines)
    {
        while ((await lines.ReadLineAsync())?.Split(' ', 2) is [var disk, var state])
        {
            Get(disk).Set(state);
        }
    }

    [GeneratedRegex(@"(?<=/data/)drive\d(?=(/[^/]*)?$)")]
    private static partial Regex Folder();

    private DiskSwitch Get(string disk) => _switches.GetOrAdd(disk, _ => new DiskSwitch());
}
