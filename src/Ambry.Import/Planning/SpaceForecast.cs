using Ambry.Disks;
using Ambry.Import.Drives;
using Ambry.Import.Sources;

namespace Ambry.Import.Planning;

/// <summary>
/// Adds up the space that the copies of MinIO's keys will take, and the space that their files will give back. Any
/// disk may become the fullest, so each is judged as that one. Not thread safe.
/// </summary>
internal sealed class SpaceForecast(StoreShape shape, DriveRoom room)
{
    /// <summary>A version's entry in xl.meta, without its headers.</summary>
    private const int EntryBytes = 350;

    /// <summary>Uploads leave these free on each disk, beside one for each replica.</summary>
    private const int SpareSegments = 4;

    private readonly StoreFootprint _now = new(shape);
    private readonly StoreFootprint _atEnd = new(shape);
    private readonly Dictionary<string, long> _fileBytes = [];
    private readonly Dictionary<string, (int BlockBytes, int FolderBytes)> _allocations = [];
    private (long Bytes, long Freed) _largest;

    /// <summary>The files of the keys that need no copy, on all drives.</summary>
    private long _readyBytes;

    /// <summary>On all disks together.</summary>
    public long NeededBytes => _atEnd.Bytes - (shape.Exists ? _now.Bytes : 0);

    public void Add(KeyPlan key)
    {
        foreach (SourceVersion version in key.Arrived)
        {
            Add(_now, version);
            Add(_atEnd, version);
        }

        long bytes = key.Pending.Sum(version => Add(_atEnd, version));
        long freed = key.Refusals is [] ? AddFiles(key.Versions) : 0;
        _largest = bytes > _largest.Bytes ? (bytes, freed) : _largest;
        _readyBytes += key.Pending is [] ? freed : 0;
    }

    /// <summary>Judges by the present free space. Blocks.</summary>
    public SpaceVerdict Judge()
    {
        DiskRoom[] disks = room.Look();
        int drives = disks.Sum(disk => disk.Drives.Count);
        long skew = disks.Length > 1 ? _atEnd.SkewBytes - (shape.Exists ? _now.SkewBytes : 0) : 0;
        var verdict = new SpaceVerdict(NeededBytes);
        foreach (DiskRoom disk in disks)
        {
            double share = (double)disk.Drives.Count / drives;
            long headroom = (long)(((_atEnd.Replicas * share) + SpareSegments) * shape.SegmentBytes);
            long copied = disk.FreeBytes - (long)(NeededBytes * share) - skew;

            // A file system that compresses gives back less than the files' lengths.
            long freed = copied
                + Math.Min(disk.Drives.Sum(_fileBytes.GetValueOrDefault), disk.SizeBytes - disk.FreeBytes);

            // A freeing that runs out of room compacts.
            long floor = Math.Max(disk.ReserveBytes / DriveRoom.FreeingDivisor, headroom);
            freed += freed < floor ? (long)((_atEnd.UnusedBytes - _now.UnusedBytes) * share) : 0;

            // The largest key lies twice on the disk for a moment. The freeing may take it first or last.
            long lowest = (long)Math.Max(disk.FreeBytes - (_largest.Bytes * share), freed - (_largest.Freed * share));

            // Only the keys that need no copy, and a compaction, make room for the first one.
            lowest = Math.Min(lowest, disk.FreeBytes + (long)((_readyBytes + _now.UnusedBytes) * share));
            verdict = verdict with
            {
                Copy = Worse(verdict.Copy, copied, Math.Max(disk.ReserveBytes, headroom) - copied),
                Freeing = Worse(verdict.Freeing, freed, floor - Math.Min(freed, lowest)),
            };

            FinalFill Worse(FinalFill other, long free, long lacking) => new(
                Math.Max(other.Percent, (int)Math.Round(100.0 * (disk.SizeBytes - free) / disk.SizeBytes)),
                NeededBytes > 0 ? Math.Max(other.LackingBytes, lacking) : 0);
        }

        return verdict;
    }

    private static long Add(StoreFootprint store, SourceVersion version) => store.Add(
        version.IsMarker ? null : version.SizeBytes, version.Key.Span.Length, AttributeBytesOf(version.Stored?.Record));

    private static int AttributeBytesOf(XlVersion? record) =>
        record?.Headers.Sum(header => header.Key.Length + header.Value.Length) ?? 0;

    /// <summary>Returns the bytes of a key's files on all drives.</summary>
    private long AddFiles(IEnumerable<SourceVersion> versions)
    {
        long total = 0;
        foreach (var records in versions.SelectMany(version => version.Stored?.Copies ?? [])
            .GroupBy(copy => copy.File.Drive.Files.Root, copy => copy.Record))
        {
            if (!_allocations.TryGetValue(records.Key, out var unit))
            {
                _allocations[records.Key] = unit = FolderDevice.AllocationOf(records.Key);
            }

            (long described, long parts, long folders) = (0, 0, 1);
            foreach (XlVersion record in records)
            {
                var fragments =
                    record.Parts.Select(part => HighwayHash.Bytes + (part.Bytes / Math.Max(record.DataCount, 1)));
                bool isInline = record.Parts is [] || record.System.ContainsKey(XlVersion.Internal + "inline-data");
                described += EntryBytes + AttributeBytesOf(record) + (isInline ? fragments.Sum() : 0);
                parts += isInline ? 0 : fragments.Sum(InBlocks);
                folders += isInline ? 0 : 1;
            }

            long taken = InBlocks(described) + parts + (folders * unit.FolderBytes);
            _fileBytes[records.Key] = _fileBytes.GetValueOrDefault(records.Key) + taken;
            total += taken;

            long InBlocks(long bytes) => (bytes + unit.BlockBytes - 1) / unit.BlockBytes * unit.BlockBytes;
        }

        return total;
    }
}
