using Ambry.Disks;

namespace Ambry.Import.Drives;

/// <summary>What one drive has of one key. Calls block. Thread safe.</summary>
internal sealed class KeyFile
{
    private readonly Lazy<Dictionary<string, (long Offset, long Length)>> _inline;
    private readonly string _folder;
    private readonly long _inlineOffset;

    /// <summary>Reads the versions. A fault becomes <see cref="Fault"/>.</summary>
    /// <param name="folder">The key's folder, with its bucket.</param>
    public KeyFile(Drive drive, string folder)
    {
        (Drive, _folder) = (drive, folder);
        _inline = new(LocateInline, LazyThreadSafetyMode.PublicationOnly);
        try
        {
            if (Files.Find(MetaPath, stopsAtLink: true) is not { Kind: not PlainKind.Folder } entry)
            {
                Fault = Files.Find($"{folder}/xl.json") is { Kind: PlainKind.File } ? XlVersion.UnknownFormat : null;
                IsGone = !drive.IsMounted;
                return;
            }

            using Stream file = Files.OpenRead(MetaPath);
            Versions = XlMeta.ReadEntries(file, entry.SizeBytes, needsBodies: true)
                .ConvertAll(version => XlVersion.Decode(version, drive.Position));
            _inlineOffset = file.Position;
        }
        catch (Exception fault) when (fault is NotSupportedException || Drive.IsFault(fault))
        {
            Fault = fault is PathTooLongException ? null
                : fault is NotSupportedException ? XlVersion.UnknownFormat
                : Packed.IsMalformed(fault) ? "its file xl.meta is damaged"
                : "its file xl.meta cannot be read";
        }
    }

    public Drive Drive { get; }

    public IReadOnlyList<XlVersion> Versions { get; } = [];

    /// <summary>Why the versions are unknown; null if they were read, or the drive has none.</summary>
    public string? Fault { get; }

    /// <summary>Whether the whole drive has vanished, so that the key's absence proves nothing.</summary>
    public bool IsGone { get; }

    private PlainFolder Files => Drive.Files;

    private string MetaPath => $"{_folder}/{XlMeta.FileName}";

    /// <summary>Opens this drive's fragment of a part at its start.</summary>
    /// <param name="length">The length that it must have, with its checksums.</param>
    public Stream OpenPart(XlVersion version, long number, long length)
    {
        string path = PathOf(version, number);

        // A copy inherits this mark from its source, also if MinIO stores the copy in a file of its own.
        bool isInline = version.System.ContainsKey(XlVersion.Internal + "inline-data") && FindInline().Length > 0;
        long? size = isInline ? null : Files.Find(path)?.SizeBytes;
        var (offset, stored) = size is { } bytes ? (0, bytes) : FindInline();
        Stream file = stored == length
            ? Files.OpenRead(size is null ? MetaPath : path)
            : throw new EndOfStreamException();
        file.Position = offset;
        return file;

        (long Offset, long Length) FindInline() =>
            version.Parts.Count == 1 ? _inline.Value.GetValueOrDefault(version.Entry.Id ?? "null") : default;
    }

    /// <summary>
    /// Removes only the files that the versions name, because other keys may lie in the same folders. Their
    /// description goes last, so that a repetition finds the rest. A file that was not understood stays.
    /// </summary>
    public void Remove()
    {
        foreach (XlVersion version in Versions.Where(version => version.DataFolder is not null))
        {
            foreach ((long number, _) in version.Parts)
            {
                Files.TryRemove(PathOf(version, number));
            }

            Files.TryRemove($"{_folder}/{version.DataFolder}");
        }

        if (Versions.Count > 0)
        {
            Files.TryRemove(MetaPath);
        }

        string folder = _folder;
        while (folder.LastIndexOf('/') is > 0 and var end && Files.Find(folder) is null or { Kind: PlainKind.Folder }
            && Files.TryRemove(folder))
        {
            folder = folder[..end];
        }
    }

    private string PathOf(XlVersion version, long part) => $"{_folder}/{version.DataFolder}/part.{part}";

    private Dictionary<string, (long, long)> LocateInline()
    {
        using Stream file = Files.OpenRead(MetaPath);
        return XlMeta.LocateInline(file, _inlineOffset);
    }
}
