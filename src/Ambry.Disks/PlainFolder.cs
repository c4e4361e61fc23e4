using System.IO.Enumeration;
using System.Runtime.InteropServices;
#pragma warning disable RS0030 // These are not the store's files, and the simulator never reads them.

namespace Ambry.Disks;

/// <summary>
/// A tree of other programs' files. It finds them only by their stored names, and never follows a symbolic link below
/// its root, so it cannot be led out of the tree. Paths are relative and separated by '/'. A fault is an
/// <see cref="IOException"/> or an <see cref="UnauthorizedAccessException"/>. Calls block. Thread safe.
/// </summary>
public sealed class PlainFolder(string root)
{
    private static readonly EnumerationOptions Everything = new() { AttributesToSkip = 0, IgnoreInaccessible = false };

    private static readonly EnumerationOptions NoLinks =
        new() { AttributesToSkip = FileAttributes.ReparsePoint, IgnoreInaccessible = false };

    /// <summary>On Windows these include the backslash and the colon.</summary>
    private static readonly char[] NotInNames = Path.GetInvalidFileNameChars();

    private readonly StoredNames _names = new();

    /// <summary>The absolute path without symbolic links.</summary>
    public string Root { get; } = Resolve(Path.TrimEndingDirectorySeparator(Path.GetFullPath(root)));

    /// <summary>Whether this is the other folder or lies below it.</summary>
    public bool IsWithin(PlainFolder other) => (Root + Path.DirectorySeparatorChar).StartsWith(
        other.Root.TrimEnd(Path.DirectorySeparatorChar) + Path.DirectorySeparatorChar,
        OperatingSystem.IsWindows() ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);

    /// <summary>In no order.</summary>
    public IEnumerable<PlainEntry> List(string folder) =>
        new DirectoryInfo(Path.Join(Root, folder)).EnumerateFileSystemInfos("*", Everything).Select(ToEntry);

    /// <summary>The names of the subfolders, without a call for each; null if the path names no folder.</summary>
    public string[]? ListFolders(string folder, bool withLinks) =>
        (folder is "" ? PlainKind.Folder : Find(folder, stopsAtLink: true)?.Kind) switch
        {
            PlainKind.Folder => TryListFolders(Path.Join(Root, folder), withLinks ? Everything : NoLinks),
            PlainKind.Link => throw new IOException($"{folder} is a symbolic link."),
            _ => null,
        };

    /// <summary>Removes a file or an empty folder, and returns whether nothing is left at the path.</summary>
    public bool TryRemove(string path)
    {
        string full = Path.Join(Root, path);
        switch (Find(path)?.Kind)
        {
            case PlainKind.File:
                File.Delete(full);
                return true;
            case PlainKind.Folder when !Directory.EnumerateFileSystemEntries(full, "*", Everything).Any():
                Directory.Delete(full);
                return true;
            case var kind:
                return kind is null;
        }
    }

    /// <summary>Makes the removals durable, with one sync of the file system instead of one for each folder.</summary>
    public void Sync()
    {
        if (OperatingSystem.IsLinux() && LibC.SyncDirectory(Root, isWholeSystem: true) is not 0 and var error)
        {
            throw new IOException($"{Root} cannot be synced: {Marshal.GetPInvokeErrorMessage(error)}");
        }
    }

    /// <summary>Null if the path names nothing, or leads through anything but folders.</summary>
    /// <param name="stopsAtLink">Returns a symbolic link on the way instead.</param>
    public PlainEntry? Find(string path, bool stopsAtLink = false)
    {
        PlainEntry? found = new("", PlainKind.Folder, 0, default);
        string at = Root;
        foreach (string name in path.Split('/'))
        {
            if (found?.Kind != PlainKind.Folder || name is "" or "." or ".." or { Length: > 255 }
                || name.AsSpan().ContainsAny(NotInNames))
            {
                return stopsAtLink && found?.Kind == PlainKind.Link ? found : null;
            }

            // Windows makes another path of a name such as NUL, or of one that ends in a dot.
            string folder = at;
            var file = new FileInfo(at = Path.Join(folder, name));
            bool exists = file.FullName == at && (int)file.Attributes != -1 && _names.IsStored(folder, name);
            found = exists ? ToEntry(file) : null;
        }

        return found;
    }

    public Stream OpenRead(string path)
    {
        // A pipe or a device has no size, and opening it could block for ever.
        if (Find(path) is not { Kind: PlainKind.File } entry)
        {
            throw new FileNotFoundException("The file is gone.");
        }

        if (entry.SizeBytes == 0)
        {
            return Stream.Null;
        }

        string full = Path.Join(Root, path);
        var file = new FileStream(full, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 0);

        // A folder may have been replaced by a link since it was looked at.
        if (new FileInfo($"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}").LinkTarget is { } opened
            && opened != full)
        {
            file.Dispose();
            throw new FileNotFoundException("The file was moved.");
        }

        return file;
    }

    private static string[]? TryListFolders(string path, EnumerationOptions options)
    {
        try
        {
            return
            [
                .. new FileSystemEnumerable<string>(path, (ref entry) => entry.FileName.ToString(), options)
                {
                    ShouldIncludePredicate = (ref entry) => entry.IsDirectory,
                },
            ];
        }
        catch (DirectoryNotFoundException)
        {
            return null;
        }
    }

    private static string Resolve(string path)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
        {
            return path;
        }

        var folder = new DirectoryInfo(Path.Join(Resolve(parent), Path.GetFileName(path)));
        return folder.LinkTarget is null
            ? folder.FullName
            : Resolve(Path.TrimEndingDirectorySeparator(folder.ResolveLinkTarget(returnFinalTarget: true)!.FullName));
    }

    private static PlainEntry ToEntry(FileSystemInfo entry)
    {
        // A name that is not UTF-8 is listed, but cannot be looked up.
        PlainKind kind = (int)entry.Attributes == -1 ? PlainKind.Unreadable
            : entry.Attributes.HasFlag(FileAttributes.ReparsePoint) ? PlainKind.Link
            : entry.Attributes.HasFlag(FileAttributes.Directory) ? PlainKind.Folder
            : PlainKind.File;
        return new(entry.Name, kind, kind == PlainKind.File ? ((FileInfo)entry).Length : 0, entry.LastWriteTimeUtc);
    }
}

public sealed record PlainEntry(string Name, PlainKind Kind, long SizeBytes, DateTimeOffset ModifiedAt);

public enum PlainKind
{
    File,
    Folder,
    Link,
    Unreadable,
}
