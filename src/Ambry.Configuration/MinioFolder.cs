namespace Ambry.Configuration;

/// <summary>Checks the drives of a MinIO command line. Changes nothing on disk.</summary>
internal static class MinioFolder
{
    /// <summary>A disk that hangs must not stop the start here. The survey of the disks reports it.</summary>
    private static readonly TimeSpan LookLimit = TimeSpan.FromSeconds(2);

    private const string HowToMove =
        "Start Ambry on an empty folder beside MinIO and move the data with 'ambryctl import'; see docs/minio.md.";

    /// <summary>Expands the ranges. Returns one folder, or at least three.</summary>
    /// <exception cref="StartupException">The list or one of its folders is not usable.</exception>
    public static async Task<string[]> ChooseAsync(string[] drives)
    {
        string[] folders = [.. drives.SelectMany(Ellipsis.Expand)];
        await CheckAsync(folders);
        return folders.Length == 2
            ? throw new StartupException(
                "two folders are not supported: after the loss of one, the other is no majority for the metadata "
                + "store. Name one folder, or at least three.")
            : folders;
    }

    /// <exception cref="StartupException">A folder is not usable, or overlaps with another.</exception>
    public static async Task CheckAsync(IReadOnlyList<string> folders)
    {
        TimeSpan limit = folders.Count == 1 ? Timeout.InfiniteTimeSpan : LookLimit;
        Task[] checks = [.. folders.Select(folder => Task.Factory.StartNew(
            () => Check(folder), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))];
        await Task.WhenAll(checks).WaitAsync(limit, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(checks.Where(check => check.IsCompleted));
        string[] paths = [.. folders.Select(folder => ToFullPath(folder) + '/').Order(StringComparer.Ordinal)];
        foreach ((string outer, string inner) in paths.Zip(paths.Skip(1)))
        {
            if (inner.StartsWith(outer, StringComparison.Ordinal))
            {
                throw new StartupException(
                    $"{inner[..^1]} {(inner == outer ? "is named twice" : $"lies inside {outer[..^1]}")}: each disk "
                    + "needs a folder of its own.");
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

    private static void Check(string folder)
    {
        if (string.IsNullOrWhiteSpace(folder) || (Path.Exists(folder) && !Directory.Exists(folder)))
        {
            throw new StartupException($"'{folder}' is not a folder. A configuration file goes after --config.");
        }

        if (Path.Exists(Path.Combine(folder, ".minio.sys")))
        {
            throw new StartupException(
                $"{folder} holds MinIO's data (.minio.sys), which Ambry cannot read; nothing was changed. {HowToMove}");
        }
    }
}
