using System.Buffers;
using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Cuts;

/// <summary>
/// Keeps what a backup needs of the shards' snapshots: versions in a file, buckets and settings in memory. The file is
/// a row of extents, each with versions of one bucket and shard. Only this object knows their places and checksums, so
/// the file has no use after the process. It is open only during a call, so that its disk can be unmounted. One
/// caller at a time.
/// </summary>
internal sealed class CutSpool(IDisk disk, string path)
{
    private const int HeadBytes = 2 * sizeof(int);

    private readonly Dictionary<BucketId, SortedDictionary<int, List<Extent>>> _extents = [];
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private long _end;

    public List<BucketRecord> Buckets { get; } = [];

    public List<Setting> Settings { get; } = [];

    public long VersionCount { get; private set; }

    /// <summary>The key after which a shard's wanted items begin.</summary>
    public static ReadOnlyMemory<byte> StartOf(int shard) =>
        StateKeys.Table(shard == 0 ? StateKeys.BucketTable : StateKeys.ObjectTable);

    /// <summary>Adds the next page of a shard. Returns false if no later item of the shard is wanted.</summary>
    public async ValueTask<bool> AddAsync(int shard, IReadOnlyList<ShardItem> page, CancellationToken token)
    {
        _buffer.ResetWrittenCount();
        int begun = 0;
        for (int i = 0; i < page.Count; i++)
        {
            var key = page[i].Key;
            if (key.Span[0] != StateKeys.ObjectTable)
            {
                AddSystemItem(page[i]);
                continue;
            }

            Append(page[i]);
            var bucket = StateKeys.BucketOf(key.Span);
            if (i + 1 == page.Count || page[i + 1].Key.Span[0] != StateKeys.ObjectTable
                || StateKeys.BucketOf(page[i + 1].Key.Span) != bucket)
            {
                var bytes = _buffer.WrittenSpan[begun..];
                ExtentsOf(bucket, shard).Add(new Extent(_end + begun, bytes.Length, Crc32C.Compute(bytes)));
                begun = _buffer.WrittenCount;
            }
        }

        if (begun > 0)
        {
            using IDiskFile file = await OpenAsync(create: _end == 0);
            await file.WriteAsync(_end, [_buffer.WrittenMemory], token);
            _end += begun;
        }

        return page.Count > 0 && page[^1].Key.Span[0] <= StateKeys.ObjectTable;
    }

    /// <summary>Returns a bucket's items in key order, for each shard that has any.</summary>
    public IEnumerable<IAsyncEnumerator<ShardItem>> Open(BucketId bucket, CancellationToken token) =>
        _extents.GetValueOrDefault(bucket)?.Values.Select(extents => ReadAsync(extents, token)) ?? [];

    private void AddSystemItem(ShardItem item)
    {
        if (item.Key.Span[0] == StateKeys.BucketTable)
        {
            // A deletion that has begun fails if the bucket has a version, so the bucket still counts.
            Buckets.Add(StoredValues.Bucket(item.Value.ToArray()).Record);
        }
        else if (item.Key.Span[0] == StateKeys.SettingTable)
        {
            Settings.Add(StoredValues.Setting(StateKeys.SettingName(item.Key.Span), item.Value));
        }
    }

    private void Append(ShardItem item)
    {
        Span<byte> head = _buffer.GetSpan(HeadBytes);
        BinaryPrimitives.WriteInt32LittleEndian(head, item.Key.Length);
        BinaryPrimitives.WriteInt32LittleEndian(head[sizeof(int)..], item.Value.Length);
        _buffer.Advance(HeadBytes);
        _buffer.Write(item.Key.Span);
        _buffer.Write(item.Value.Span);
        VersionCount++;
    }

    private List<Extent> ExtentsOf(BucketId bucket, int shard)
    {
        var shards = _extents.TryGetValue(bucket, out var known) ? known : _extents[bucket] = [];
        return shards.TryGetValue(shard, out var extents) ? extents : shards[shard] = [];
    }

    private async IAsyncEnumerator<ShardItem> ReadAsync(List<Extent> extents, CancellationToken token)
    {
        foreach (var extent in extents)
        {
            for (Memory<byte> rest = await ReadAsync(extent, token); !rest.IsEmpty;)
            {
                int key = BinaryPrimitives.ReadInt32LittleEndian(rest.Span);
                int value = BinaryPrimitives.ReadInt32LittleEndian(rest.Span[sizeof(int)..]);
                yield return new ShardItem(rest.Slice(HeadBytes, key), rest.Slice(HeadBytes + key, value));
                rest = rest[(HeadBytes + key + value)..];
            }
        }
    }

    private async ValueTask<byte[]> ReadAsync(Extent extent, CancellationToken token)
    {
        byte[] bytes = GC.AllocateUninitializedArray<byte>(extent.Length);
        using IDiskFile file = await OpenAsync(create: false);
        int count = await file.ReadAsync(extent.Offset, bytes, token);
        return count == extent.Length && Crc32C.Compute(bytes) == extent.Checksum
            ? bytes
            : throw new IOException("The local copy of the metadata has changed on its disk.");
    }

    private async ValueTask<IDiskFile> OpenAsync(bool create)
    {
        IDiskFile file = null!;
        await disk.CallAsync(own => file = own.Open(path, create));
        return file;
    }

    private readonly record struct Extent(long Offset, int Length, uint Checksum);
}
