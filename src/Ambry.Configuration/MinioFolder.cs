using Ambry.Disks;

namespace Ambry.Configuration;

/// <summary>Checks the drives of a MinIO command line. Changes nothing on disk.</summary>
internal static class MinioFolder
{
    /// <summary>The store's folder on one of MinIO's drives. MinIO takes no such name for a bucket.</summary>
    public const string Nested = ".ambry.sys";

    public const string OfMinio = ".minio.sys";

    /// <summary>A disk that hangs must not stop the start here. The survey of the disks reports it.</summary>
    private static readonly TimeSpan LookLimit = TimeSpan.FromSeconds(2);

    private const string HowToMove =
        "Start Ambry on an empty folder beside MinIO and move the data with 'ambryctl import'; see docs/minio.md.";

    /// <summary>Expands the ranges. Returns the store's folders.</summary>
    /// <exception cref="StartupException">The list or one of its folders is not usable.</exception>
    public static async Task<string[]> ChooseAsync(string[] drives)
    {
        string[] folders = [.. drives.SelectMany(Ellipsis.Expand)];
        folders = await NestAsync(folders);
        await CheckAsync(folders);
        return folders;
    }

    /// <summary>Returns the store's folders, which lie one level down on drives that are or were MinIO's.</summary>
    public static async Task<string[]> NestAsync(string[] folders)
    {
        var seen = await LookAsync(folders, folder => (
            IsShared: Has(folder, OfMinio) || Has(folder, Nested),
            IsOwn: Has(folder, "cluster-map.json") || Has(folder, "ambry.node") || string.IsNullOrWhiteSpace(folder)));
        return seen.Any(one => one.IsShared) && !seen.Any(one => one.IsOwn)
            ? Array.ConvertAll(folders, folder => Path.Join(folder, Nested))
            : folders;
    }

    /// <summary>The drive around a nested store's folder; null for any other folder.</summary>
    public static string? DriveOf(string folder) => Path.GetFileName(ToFullPath(folder)) == Nested
        ? Path.GetDirectoryName(ToFullPath(folder))
        : null;

    /// <summary>Passes over a disk that hangs.</summary>
    public static async Task<bool> AnyHasAsync(IReadOnlyList<string> folders, string name) =>
        (await LookAsync(folders, folder => PathKinds.IsListed(Path.Join(folder, name)))).Contains(true);

    /// <exception cref="StartupException">A folder is not usable, or overlaps with another.</exception>
    public static async Task CheckAsync(IReadOnlyList<string> folders)
    {
        if ((await LookAsync(folders, FindFault)).FirstOrDefault(one => one is not null) is { } fault)
        {
            throw new StartupException(fault)
            {
                RefusedDrives = fault.EndsWith(HowToMove, StringComparison.Ordinal) ? [] : null,
            };
        }

        char slash = Path.DirectorySeparatorChar;
        var spelling = OperatingSystem.IsWindows() ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        string[] paths = [.. folders.Select(folder => ToFullPath(folder).TrimEnd(slash) + slash)
            .Order(StringComparer.FromComparison(spelling))];
        foreach ((string outer, string inner) in paths.Zip(paths.Skip(1)))
        {
            if (inner.StartsWith(outer, spelling))
            {
                string clash = inner.Length == outer.Length ? "is named twice" : $"lies inside {outer[..^1]}";
                throw new StartupException($"{inner[..^1]} {clash}: each disk needs a folder of its own.");
            }
        }
    }

    /// <summary>
    /// Only a shell removes comments and quotes, and expands variables. Their words would become disks, which cannot be
    /// undone. A folder that exists passes, so that a store with such a name still opens.
    /// </summary>
    /// <param name="source">Names the list in the message.</param>
    public static void RefuseStrayWords(string[] drives, string source)
    {
        if (Array.Find(drives, word => IsStray(word) && !Exists(word)) is { } stray)
        {
            throw new StartupException(
                $"{source}: '{stray}' looks like a comment, a quote, a variable or a flag, and would become a data "
                + "folder. A comment needs a line of its own. If it is meant as a folder, create it first.");
        }

        static bool IsStray(string word) => word is ['#' or ';' or '"' or '\'' or '$', ..] or ['-', '-', ..]
            || word.Contains("\t#", StringComparison.Ordinal);

        static bool Exists(string word) => word.Contains("...", StringComparison.Ordinal)
            ? Ellipsis.Expand(word).Any(Directory.Exists)
            : Directory.Exists(word);
    }

    public static string ToFullPath(string folder) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));

    private static bool Has(string folder, string name) => PathKinds.IsListed(Path.Combine(folder, name));

    private static async Task<T[]> LookAsync<T>(IReadOnlyList<string> folders, Func<string, T> look)
    {
        TimeSpan limit = folders.Count == 1 ? Timeout.InfiniteTimeSpan : LookLimit;
        Task<T>[] looks = [.. folders.Select(folder => Task.Factory.StartNew(
            () => look(folder), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
        await ((Task)Task.WhenAll(looks)).WaitAsync(limit, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await Task.WhenAll(looks.Where(one => one.IsCompleted));
    }

    private static string? FindFault(string folder) =>
        string.IsNullOrWhiteSpace(folder) || (Path.Exists(folder) && !Directory.Exists(folder))
            ? $"'{folder}' is not a folder. A configuration file goes after --config."
        : Has(folder, Nested) ? $"{folder} has its store in {Nested}. Name that folder instead."
        : Has(folder, OfMinio)
            ? $"{folder} holds MinIO's data ({OfMinio}). Ambry starts on it only if all drives are on one machine, "
                + $"and none has another store; nothing was changed. {HowToMove}"
        : null;
}
