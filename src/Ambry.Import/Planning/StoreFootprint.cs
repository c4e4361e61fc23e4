using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Import.Planning;

/// <summary>
/// Estimates the space of a store on all its disks, by packing its blobs into segments as the logs do. The sizes of
/// its records are measured averages. Not thread safe.
/// </summary>
internal sealed class StoreFootprint(StoreShape shape)
{
    /// <summary>The headers and the description in a blob's record, without the key.</summary>
    private const int RecordBytes = 330;

    private const int IndexEntryBytes = 80;

    /// <summary>A version, its receipt and its mark in one metadata replica, without the key.</summary>
    private const int RowsBytes = 700;

    private const long EmptyMetadataBytes = MetadataOptions.FirstLogSegmentBytes + (5 << 20);

    private readonly Logs _replicated = new(shape.Replicated, shape.SegmentBytes);
    private readonly Logs? _coded = shape.Coded is { } coded ? new(coded, shape.SegmentBytes) : null;
    private long _metadataBytes = EmptyMetadataBytes;

    public long Bytes => _replicated.Bytes + (_coded?.Bytes ?? 0) + (_metadataBytes * shape.MetadataReplicas);

    /// <summary>The bytes that the fullest disk has above its even share.</summary>
    public long SkewBytes => _replicated.SkewBytes + (_coded?.SkewBytes ?? 0);

    /// <summary>The part of <see cref="Bytes"/> at the ends of full segments, which a compaction returns.</summary>
    public long UnusedBytes => _replicated.UnusedBytes + (_coded?.UnusedBytes ?? 0);

    /// <summary>The replicas on all disks, each of which keeps a segment free for deletes.</summary>
    public int Replicas => _replicated.Replicas + (_coded?.Replicas ?? 0);

    /// <summary>Returns the bytes of the version's records.</summary>
    /// <param name="sizeBytes">Null for a delete marker.</param>
    /// <param name="attributeBytes">Of its headers and tags.</param>
    public long Add(long? sizeBytes, int keyBytes, int attributeBytes)
    {
        _metadataBytes += RowsBytes + (3 * keyBytes) + attributeBytes;
        if (sizeBytes is not { } left)
        {
            return 0;
        }

        int header = RecordBytes + keyBytes + attributeBytes;
        long stored = 0;
        do
        {
            long chunk = Math.Min(left, BlobLimits.MaxContentBytes);
            stored += (_coded is not null && chunk >= shape.CodeFromBytes ? _coded : _replicated).Add(chunk, header);
            left -= chunk;
        }
        while (left > 0);
        return stored;
    }

    /// <summary>One log stands for all of a kind. A record that does not fit leaves the rest of its segment.</summary>
    private sealed class Logs(PartitionShape shape, long segmentBytes)
    {
        private long _sealedBytes;
        private long _tailBytes;
        private long _records;

        public long UnusedBytes { get; private set; }

        public int Replicas => shape.Count * shape.Width;

        /// <summary>The other disks get further partitions once these are about half full.</summary>
        public long SkewBytes => (long)(shape.ExtraReplicas * Math.Min(Bytes / Replicas, shape.ReplicaBytes * 0.55));

        /// <summary>Segments are allocated whole and double in size. The last one is half full on average.</summary>
        public long Bytes
        {
            get
            {
                long each = (_sealedBytes + _tailBytes) / shape.Count;
                (long allocated, long next) = (BlobLimits.SmallestSegmentBytes, 2 * BlobLimits.SmallestSegmentBytes);
                for (; allocated < each && next < segmentBytes; next *= 2)
                {
                    allocated += next;
                }

                return ((allocated < each ? each + (segmentBytes / 2) : allocated) * Replicas)
                    + (_records * IndexEntryBytes * shape.Width);
            }
        }

        public long Add(long contentBytes, int headerBytes)
        {
            long record = (contentBytes / shape.Data) + headerBytes;
            if (_tailBytes + record > segmentBytes)
            {
                UnusedBytes += (segmentBytes - _tailBytes) * shape.Width;
                (_sealedBytes, _tailBytes) = (_sealedBytes + segmentBytes, 0);
            }

            _tailBytes += record;
            _records++;
            return record * shape.Width;
        }
    }
}
