namespace Ambry.Disks;

/// <summary>
/// Tells a missing name from one that cannot be examined. <see cref="File.Exists"/> and <see cref="Directory.Exists"/>
/// return false for both, and a caller would then replace or delete data that is still there.
/// </summary>
internal static class PathKinds
{
    /// <summary>The runtime returns these attributes for a missing name, and throws for any other error.</summary>
    private const FileAttributes Missing = (FileAttributes)(-1);

    /// <summary>ERROR_INVALID_NAME as an HRESULT.</summary>
    private const int InvalidNameOnWindows = unchecked((int)0x8007007B);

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
}

internal enum PathKind
{
    Missing,
    File,
    Folder,
}
