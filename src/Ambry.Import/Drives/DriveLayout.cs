using System.Text;
using Ambry.Import.Sources;
using Ambry.Metadata;

namespace Ambry.Import.Drives;

/// <summary>The erasure sets of all pools of one MinIO, and its keys in them. Calls block. Thread safe.</summary>
internal sealed class DriveLayout
{
    private const int SystemFileBytesMax = 4 << 20;

    /// <exception cref="SourceException">The folders would show only a part of the keys.</exception>
    public DriveLayout(IEnumerable<string> paths)
    {
        foreach (string path in paths)
        {
            if (Drive.TryOpen(path, out string fault) is { } drive)
            {
                Drives.Add(drive);
            }
            else
            {
                Notes.Add($"{path} {fault}");
            }
        }

        Require(Drives.Count > 0, "no drive of MinIO is usable");
        Require(Drives.DistinctBy(drive => drive.Deployment).Count() == 1, "the drives are from several MinIOs");
        Require(Drives.DistinctBy(drive => drive.Id).Count() == Drives.Count, "one drive is a copy of another");
        Drive[] pools = [.. Drives.DistinctBy(drive => drive.Sets[0][0])];
        foreach (string[] ids in pools.SelectMany(pool => pool.Sets))
        {
            var set = new ErasureSet(ids.Length, Drives.FindAll(drive => ids.Contains(drive.Id)));
            string line = $"{set.Drives.Count} of the {set.Width} drives of an erasure set are here";
            Require(set.Drives.Count >= set.Half, $"only {line}; the others are missing, or on other machines");
            Notes.AddRange(set.Drives.Count < set.Width ? [line] : []);
            Sets.Add(set);
        }

        int wanted = CountPools();
        Require(wanted <= pools.Length, $"MinIO has {wanted} pools, and these are the drives of {pools.Length}");
    }

    public List<Drive> Drives { get; } = [];

    public List<ErasureSet> Sets { get; } = [];

    /// <summary>The drives that are missing.</summary>
    public List<string> Notes { get; } = [];

    public static ObjectKey ToKey(string key) => new(Encoding.UTF8.GetBytes(key));

    /// <summary>All versions of a key, newest first. Several pools may each have some.</summary>
    public IReadOnlyList<SourceVersion> ListKey(string bucket, string key)
    {
        List<StoredVersion> found = [];
        foreach (ErasureSet set in key.EndsWith(XlMeta.FolderSuffix, StringComparison.Ordinal) ? [] : Sets)
        {
            var (versions, fault) = set.Read($"{bucket}/{XlMeta.FolderOf(key)}");
            if (fault is not null)
            {
                return [new SourceVersion(ToKey(key), null, 0, "", DateTimeOffset.UnixEpoch) { Obstacle = fault }];
            }

            found.AddRange(versions);
        }

        return
        [
            .. found.OrderByDescending(one => one.Record.Entry.Nanoseconds).ThenBy(one => one.Obstacle is not null)
                .DistinctBy(one => one.Record.Entry.Id).Select((one, at) => ToListed(key, one, isLatest: at == 0)),
        ];
    }

    /// <summary>Reads one of the objects in which MinIO keeps its settings; null if there is none.</summary>
    public byte[]? ReadSystem(string key)
    {
        if (ListKey(Drive.System, key) is not [{ IsMarker: false } version, ..])
        {
            return null;
        }

        if ((version.Obstacle ?? (version.SizeBytes > SystemFileBytesMax ? "it is too large" : null)) is { } cause)
        {
            throw SourceException.Refused($"{Drive.System}/{key}: {cause}");
        }

        using var reader = new FragmentReader(version.Stored!, offset: 0);
        using var content = new MemoryStream();
        while (reader.ReadBlock() is { IsEmpty: false } block)
        {
            content.Write(block.Span);
        }

        return content.ToArray();
    }

    /// <summary>The same for a map of MessagePack behind two format numbers; empty if there is none.</summary>
    public Dictionary<string, Packed> ReadSystemMap(string key) => ReadSystem(key) switch
    {
        null => [],
        [1, 0, 1, 0, .. var map] => new Packed(map).ToMap(),
        _ => throw SourceException.Refused($"{Drive.System}/{key}: {XlVersion.UnknownFormat}"),
    };

    private static SourceVersion ToListed(string key, StoredVersion stored, bool isLatest)
    {
        XlVersion record = stored.Record;

        // An encrypted object has an encrypted ETag, which is longer.
        string etag = record.Headers.GetValueOrDefault("etag") is { Length: <= 38 } plain ? plain : "";
        return new SourceVersion(ToKey(key), record.Entry.Id, record.SizeBytes, etag, record.Entry.Time)
        {
            IsMarker = record.Entry.IsMarker && stored.Obstacle is null,
            IsLatest = isLatest,
            StorageClass = record.Headers.GetValueOrDefault("x-amz-storage-class"),
            Obstacle = stored.Obstacle,
            Stored = stored,
        };
    }

    /// <summary>A drive knows only its own pool. The keys of a forgotten one would look absent.</summary>
    private int CountPools()
    {
        try
        {
            return Sets is [{ Width: 1 }] ? 1 : ReadSystemMap("pool.bin").GetValueOrDefault("pls").ToList()
                .Count(pool => !pool.ToMap().GetValueOrDefault("dec").ToMap().GetValueOrDefault("cmp").IsTrue);
        }
        catch (Exception fault) when (Packed.IsMalformed(fault))
        {
            throw SourceException.Refused($"{Drive.System}/pool.bin: {XlVersion.UnknownFormat}");
        }
    }

    private void Require(bool condition, string fault)
    {
        if (!condition)
        {
            throw SourceException.Refused(string.Join("; ", [fault, .. Notes.Take(4)]));
        }
    }
}
