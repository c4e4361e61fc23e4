namespace Ambry.Disks;

/// <summary>
/// Tells a missing name from one that cannot be examined. <see cref="File.Exists"/> and <see cref="Directory.Exists"/>
/// return false for both, and a caller would then replace or delete data that is still there.
/// </summary>
internal static class PathKinds
{
    /// <summary>The runtime returns these attributes for a missing name, and throws for any other error.</summary>
    private const FileAttributes Missing = (FileAttributes)(-1);

    /// <exception cref="IOException">The name cannot be examined.</exception>
    public static PathKind Of(string path)
    {
        try
        {
            FileAttributes attributes = new FileInfo(path).Attributes;
            return attributes == Missing ? PathKind.Missing
                : attributes.HasFlag(FileAttributes.Directory) ? PathKind.Folder
                : PathKind.File;
        }
        catch (PathTooLongException)
        {
            return PathKind.Missing;
        }
        catch (Exception fault) when (fault is UnauthorizedAccessException or IOException)
        {
            throw DiskErrors.Translate(fault, path);
        }
    }
}

internal enum PathKind
{
    Missing,
    File,
    Folder,
}
