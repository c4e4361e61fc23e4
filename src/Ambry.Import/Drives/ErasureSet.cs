using Ambry.Import.Sources;

namespace Ambry.Import.Drives;

/// <summary>A version with the drives that have it. Immutable.</summary>
/// <param name="Record">With the attributes that most drives have.</param>
/// <param name="Obstacle">Why it cannot be read; null if it can.</param>
internal sealed record StoredVersion(
    XlVersion Record, IReadOnlyList<(KeyFile File, XlVersion Record)> Copies, string? Obstacle);

/// <summary>
/// Decides what the drives of one set hold. MinIO acknowledges a write or a deletion only when a majority has it. So a
/// version that a majority may have is never absent, even if too few drives can supply it. Calls block. Thread safe.
/// </summary>
/// <param name="Width">The number of its drives, with the missing ones.</param>
internal sealed record ErasureSet(int Width, IReadOnlyList<Drive> Drives)
{
    /// <summary>So many drives include one of every majority.</summary>
    public int Half => Width - (Width / 2);

    /// <summary>Returns the versions of a key in no order, or why they are unknown.</summary>
    public (IEnumerable<StoredVersion> Versions, string? Fault) Read(string folder)
    {
        KeyFile[] files = [.. Drives.Select(drive => new KeyFile(drive, folder))];
        KeyFile[] known = Array.FindAll(files, file => file is { Fault: null, IsGone: false });
        if (known.Length < Half)
        {
            return ([], files.Max(file => file.Fault) ?? throw Unmounted());
        }

        var versions = known.SelectMany(file => file.Versions, (file, record) => (File: file, Record: record))
            .GroupBy(copy => IdentityOf(copy.Record))
            .Select(copies => Judge([.. copies.DistinctBy(copy => copy.File)], known));
        return (versions.OfType<StoredVersion>(), null);
    }

    /// <summary>Returns the subfolders of each drive that can be read.</summary>
    public List<string[]> ListFolders(string folder)
    {
        List<string[]> lists = [];
        string? cause = null;
        foreach (Drive drive in Drives)
        {
            try
            {
                string[]? names = drive.Files.ListFolders(folder, withLinks: folder is "");
                lists.AddRange((names is not null && folder is not "") || drive.IsMounted ? [names ?? []] : []);
            }
            catch (Exception fault) when (Drive.IsFault(fault))
            {
                cause = fault.Message.TrimEnd('.');
            }
        }

        return lists.Count >= Half ? lists : throw (cause is null ? Unmounted() : SourceException.Refused(cause));
    }

    public IEnumerable<string> ListBuckets()
    {
        List<string[]> lists = ListFolders("");
        int unknown = Width - lists.Count + Drives.Count(drive => drive.IsHealing);
        return lists.SelectMany(names => names).CountBy(name => name)
            .Where(votes => votes.Value >= Half || votes.Value + unknown > Width / 2).Select(votes => votes.Key);
    }

    private static SourceException Unmounted() =>
        new(SourceFault.Unavailable, "most drives of an erasure set have vanished; are they mounted?");

    private static (string?, long, bool, string?, int, int, long) IdentityOf(XlVersion one) => (
        one.Entry.Id, one.Entry.Nanoseconds, one.Entry.IsMarker, one.DataFolder, one.DataCount, one.BlockBytes,
        one.SizeBytes);

    /// <summary>Returns null for the remains of a deleted version, or of a write that has failed.</summary>
    private StoredVersion? Judge((KeyFile File, XlVersion Record)[] copies, KeyFile[] known)
    {
        (XlVersion best, int agreeing) = copies
            .Select(copy => (copy.Record, Count: copies.Count(other => other.Record.HasAttributesOf(copy.Record))))
            .MaxBy(one => one.Count);
        if (copies.Length >= best.DataCount && agreeing >= Half)
        {
            return new StoredVersion(best, copies, best.Obstacle);
        }

        int lacking = known.Except(copies.Select(copy => copy.File)).Count(file => !file.Drive.IsHealing);
        return lacking >= Half && copies.Length < Half
            ? null
            : new StoredVersion(best, copies, best.Obstacle ?? $"only {agreeing} of {Width} drives agree on it");
    }
}
