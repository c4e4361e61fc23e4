using System.Globalization;
using Ambry.Disks;

namespace Ambry.Store.Inspection;

/// <summary>The kind of an inspected folder.</summary>
public enum StorePlaceKind
{
    Store,

    /// <summary>A log outside any store: the metadata store's.</summary>
    Log,
}

/// <summary>A store or standalone log below the inspected folder.</summary>
/// <param name="Folder">The path on the disk.</param>
/// <param name="Name">The path relative to the inspected folder; "." for that folder.</param>
public sealed record StorePlace(StorePlaceKind Kind, string Folder, string Name)
{
    // A data folder: disk, "partitions", partition.
    private const int MaxDepth = 4;

    private const string SegmentSuffix = ".log";
    private const int SegmentDigits = 10;

    /// <summary>The folder of the log.</summary>
    public string LogFolder => Kind == StorePlaceKind.Store ? $"{Folder}/{BlobStore.LogFolderName}" : Folder;

    /// <summary>The folder of the index; null for a standalone log.</summary>
    public string? IndexFolder => Kind == StorePlaceKind.Store ? $"{Folder}/{BlobStore.IndexFolderName}" : null;

    /// <summary>
    /// Returns the folder itself if it is a store or log, and otherwise all stores and logs below it, if any. A data
    /// folder yields every partition and the metadata store's log. A store's log is not listed separately.
    /// </summary>
    public static IReadOnlyList<StorePlace> Find(IDisk disk, string folder)
    {
        var found = new List<StorePlace>();
        Collect(disk, folder, ".", MaxDepth, found);
        return found;
    }

    private static void Collect(IDisk disk, string folder, string name, int depth, List<StorePlace> found)
    {
        IReadOnlyList<string> below = disk.ListDirectories(folder);
        if (IsStore(disk, folder, below))
        {
            found.Add(new StorePlace(StorePlaceKind.Store, folder, name));
        }
        else if (IsLog(disk, folder))
        {
            found.Add(new StorePlace(StorePlaceKind.Log, folder, name));
        }
        else if (depth > 0)
        {
            foreach (string child in below)
            {
                Collect(disk, $"{folder}/{child}", name == "." ? child : $"{name}/{child}", depth - 1, found);
            }
        }
    }

    // Also recognizes a store without a descriptor, so that the loss is reported.
    private static bool IsStore(IDisk disk, string folder, IReadOnlyList<string> below) =>
        disk.FileExists($"{folder}/{StoreDescriptor.FileName}")
        || (below.Contains(BlobStore.LogFolderName) && below.Contains(BlobStore.IndexFolderName));

    private static bool IsLog(IDisk disk, string folder) => disk.ListFiles(folder).Any(name =>
        name.Length == SegmentDigits + SegmentSuffix.Length
        && name.EndsWith(SegmentSuffix, StringComparison.Ordinal)
        && uint.TryParse(
            name.AsSpan(0, SegmentDigits), NumberStyles.None, CultureInfo.InvariantCulture, out _));
}
