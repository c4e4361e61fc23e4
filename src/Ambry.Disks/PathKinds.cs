namespace Ambry.Disks;

/// <summary>
/// Tells a missing name from one that cannot be examined. <see cref="File.Exists"/> and <see cref="Directory.Exists"/>
/// return false for both, and a caller would then replace or delete data that is still there.
/// </summary>
public static class PathKinds
{
    /// <summary>The runtime returns these attributes for a missing name, and throws for any other error.</summary>
    private const FileAttributes Missing = (FileAttributes)(-1);

    /// <summary>ERROR_INVALID_NAME as an HRESULT.</summary>
    private const int InvalidNameOnWindows = unchecked((int)0x8007007B);

    /// <exception cref="IOException">The name cannot be examined.</exception>
    public static bool IsFile(string path) => Of(path) == PathKind.File;

    /// <summary>Whether its folder lists the name, also with a bad inode. False if the folder is unreadable.</summary>
    public static bool IsListed(string path)
    {
        try
        {
            return Of(path) != PathKind.Missing;
        }
        catch (IOException)
        {
            return IsInListing(path);
        }
    }

    /// <exception cref="IOException">The name cannot be examined.</exception>
    internal static PathKind Of(string path)
    {
        try
        {
            FileAttributes attributes = new FileInfo(path).Attributes;
            return attributes == Missing ? PathKind.Missing
                : attributes.HasFlag(FileAttributes.Directory) ? PathKind.Folder
                : PathKind.File;
        }
        catch (IOException fault) when (fault is PathTooLongException || fault.HResult == InvalidNameOnWindows)
        {
            return PathKind.Missing;
        }
        catch (UnauthorizedAccessException fault)
        {
            throw DiskErrors.Translate(fault, path);
        }
        catch (IOException fault)
        {
            throw DiskErrors.Translate(fault, $"Cannot examine {path}; check its disk and file system");
        }
    }

    private static bool IsInListing(string path)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries(Path.GetDirectoryName(path)!)
                .Any(entry => Path.GetFileName(entry) == Path.GetFileName(path));
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

internal enum PathKind
{
    Missing,
    File,
    Folder,
}
