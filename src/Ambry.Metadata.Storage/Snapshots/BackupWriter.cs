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
        writer.Byte(header.HasManySettings ? BackupFormat.ManySettingsVersion : BackupFormat.Version);
        writer.Time(header.CreatedAt);
        writer.Count(header.ShardCount, ushort.MaxValue);
        writer.OptionalText(header.Name);
        writer.OptionalId(header.StoreId);
        await FrameAsync(BackupFrame.Header, writer, token).ConfigureAwait(false);
    }

    /// <summary>A shard's items follow. Said again before its end, what came before does not count.</summary>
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

    /// <summary>Some of what a shard's holder sets had when all shards had been written.</summary>
    public ValueTask ReferencesAsync(int shard, IReadOnlyList<ShardItem> items, CancellationToken token)
    {
        var writer = new RecordWriter();
        writer.Count(shard, ushort.MaxValue);
        SnapshotItems.Write(writer, items);
        return FrameAsync(BackupFrame.ReferenceIds, writer, token);
    }

    /// <summary>Ends the backup with what all of it has to come to.</summary>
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
