namespace Ambry.Configuration;

/// <summary>Checks the drives of a MinIO command line. Changes nothing on disk.</summary>
internal static class MinioFolder
{
    private const string HowToMove =
        "Start Ambry on an empty folder beside MinIO and copy each bucket with 'mc mirror'; see docs/minio.md.";

    /// <summary>Returns the only folder.</summary>
    /// <exception cref="StartupException">There are several drives, or the folder is not usable.</exception>
    public static string Choose(string[] drives)
    {
        if (drives is not [var folder] || IsPattern(folder) || folder.Contains("://", StringComparison.Ordinal))
        {
            throw new StartupException(
                "several drives or servers are not supported in this form: name one folder, or set up a cluster as "
                + $"docs/operations/cluster.md describes. MinIO's drives cannot be opened. {HowToMove}");
        }

        if (string.IsNullOrWhiteSpace(folder) || (Path.Exists(folder) && !Directory.Exists(folder)))
        {
            throw new StartupException($"'{folder}' is not a folder. A configuration file goes after --config.");
        }

        return Path.Exists(Path.Combine(folder, ".minio.sys"))
            ? throw new StartupException(
                $"{folder} holds MinIO's data (.minio.sys), which Ambry cannot read; nothing was changed. {HowToMove}")
            : folder;
    }

    /// <summary>MinIO's notation for a range of drives: /data{1...4}.</summary>
    private static bool IsPattern(string drive) =>
        drive.Contains('{', StringComparison.Ordinal) && drive.Contains("..", StringComparison.Ordinal);
}
