using System.Buffers.Binary;
using System.Security.Cryptography;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Writes the frames of a backup to a stream and digests them. One caller at a time.</summary>
internal sealed class BackupWriter(Stream target) : IDisposable
{
    private readonly IncrementalHash _digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    public long BytesWritten { get; private set; }

    public async ValueTask BeginAsync(BackupHeader header, CancellationToken token)
    {
        await PutAsync(BackupFormat.Magic.ToArray(), token).ConfigureAwait(false);
        var writer = new RecordWriter();
        writer.Byte(checked((byte)(header.Level + 1)));
        writer.Time(header.CreatedAt);
        writer.Count(header.ShardCount, ushort.MaxValue);
        writer.OptionalText(header.Name);
        writer.OptionalId(header.StoreId);
        await FrameAsync(BackupFrame.Header, writer, token).ConfigureAwait(false);
    }

    /// <summary>Starts a shard's items. Calling it again before the shard's end voids the items so far.</summary>
    public ValueTask BeginShardAsync(int shard, long index, CancellationToken token)
    {
        var writer = new RecordWriter();
        writer.Count(shard, ushort.MaxValue);
        writer.Number(index);
        return FrameAsync(BackupFrame.ShardBegin, writer, token);
    }

    public ValueTask ItemsAsync(IReadOnlyList<ShardItem> items, CancellationToken token)
    {
        var writer = new RecordWriter();
        SnapshotItems.Write(writer, items);
        return FrameAsync(BackupFrame.Items, writer, token);
    }

    public ValueTask EndShardAsync(int shard, long items, CancellationToken token)
    {
        var writer = new RecordWriter();
        writer.Count(shard, ushort.MaxValue);
        writer.Number(items);
        return FrameAsync(BackupFrame.ShardEnd, writer, token);
    }

    /// <summary>Writes a page of a shard's reference sets, as read after all shards were written.</summary>
    public ValueTask ReferencesAsync(int shard, IReadOnlyList<ShardItem> items, CancellationToken token)
    {
        var writer = new RecordWriter();
        writer.Count(shard, ushort.MaxValue);
        SnapshotItems.Write(writer, items);
        return FrameAsync(BackupFrame.ReferenceIds, writer, token);
    }

    /// <summary>Ends the backup with the trailer that a reader verifies it against.</summary>
    public async ValueTask EndAsync(int shards, long items, CancellationToken token)
    {
        var writer = new RecordWriter();
        writer.Count(shards, ushort.MaxValue);
        writer.Number(items);
        writer.Bytes(_digest.GetHashAndReset(), SHA256.HashSizeInBytes);
        await FrameAsync(BackupFrame.Trailer, writer, token).ConfigureAwait(false);
        await target.FlushAsync(token).ConfigureAwait(false);
    }

    public void Dispose() => _digest.Dispose();

    private ValueTask FrameAsync(BackupFrame kind, RecordWriter writer, CancellationToken token)
    {
        var payload = writer.Written;
        ArgumentOutOfRangeException.ThrowIfGreaterThan(payload.Length, BackupFormat.PayloadBytesMax);
        byte[] frame = new byte[BackupFormat.HeadBytes + payload.Length + sizeof(uint)];
        var head = frame.AsSpan(0, BackupFormat.HeadBytes);
        BinaryPrimitives.WriteInt32LittleEndian(head, payload.Length);
        head[4] = (byte)kind;
        payload.CopyTo(frame.AsSpan(BackupFormat.HeadBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(
            frame.AsSpan(frame.Length - sizeof(uint)), BackupFormat.ChecksumOf(head, payload));
        return PutAsync(frame, token);
    }

    private ValueTask PutAsync(byte[] bytes, CancellationToken token)
    {
        _digest.AppendData(bytes);
        BytesWritten += bytes.Length;
        return target.WriteAsync(bytes, token);
    }
}
