using System.Buffers.Binary;
using System.Security.Cryptography;
using Ambry.Log;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>One checked frame of a backup.</summary>
internal readonly record struct BackupPart(BackupFrame Kind, byte[] Payload);

/// <summary>Reads the frames of a backup and checks them and their digest. One caller at a time.</summary>
internal sealed class BackupReader(Stream source) : IDisposable
{
    private readonly IncrementalHash _digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly byte[] _head = new byte[BackupFormat.HeadBytes];
    private byte[] _expected = [];

    /// <exception cref="CorruptRecordException">It is not a backup, or damaged.</exception>
    public async ValueTask<BackupHeader> ReadHeaderAsync(CancellationToken token)
    {
        byte[] magic = new byte[BackupFormat.Magic.Length];
        await FillAsync(magic, token).ConfigureAwait(false);
        if (!magic.AsSpan().SequenceEqual(BackupFormat.Magic))
        {
            throw new CorruptRecordException("It is not a backup of a metadata store.");
        }

        _digest.AppendData(magic);
        var frame = await ReadAsync(token).ConfigureAwait(false);
        Require(frame.Kind == BackupFrame.Header, "does not begin with its header");
        if (frame.Payload.Length > 0 && frame.Payload[0] is 0 or > BackupFormat.NewestVersion)
        {
            throw new CorruptRecordException(
                $"The backup has format {frame.Payload[0]}, which this program does not know.");
        }

        return DecodeHeader(frame.Payload);
    }

    /// <summary>Reads the next frame and verifies its checksum.</summary>
    public async ValueTask<BackupPart> ReadAsync(CancellationToken token)
    {
        await FillAsync(_head, token).ConfigureAwait(false);
        int length = BinaryPrimitives.ReadInt32LittleEndian(_head);
        bool isSound = length is >= 0 and <= BackupFormat.PayloadBytesMax && _head[5] == 0 && _head[6] == 0
            && _head[7] == 0;
        Require(isSound, "has a damaged frame");
        byte[] rest = new byte[length + sizeof(uint)];
        await FillAsync(rest, token).ConfigureAwait(false);
        byte[] payload = rest[..length];
        Require(
            BinaryPrimitives.ReadUInt32LittleEndian(rest.AsSpan(length)) == BackupFormat.ChecksumOf(_head, payload),
            "has a frame that fails its checksum");
        var kind = (BackupFrame)_head[4];
        if (kind == BackupFrame.Trailer)
        {
            _expected = _digest.GetHashAndReset();
        }
        else
        {
            _digest.AppendData(_head);
            _digest.AppendData(rest);
        }

        return new BackupPart(kind, payload);
    }

    /// <summary>Checks the trailer against what was read, and that nothing follows.</summary>
    public async ValueTask CheckEndAsync(byte[] trailer, int shards, long items, CancellationToken token)
    {
        CheckTrailer(trailer, shards, items);
        byte[] more = new byte[1];
        Require(await source.ReadAsync(more, token).ConfigureAwait(false) == 0, "goes on behind its end");
    }

    public void Dispose() => _digest.Dispose();

    public static (int Shard, long Number) DecodeShard(byte[] payload)
    {
        var reader = new RecordReader(payload);
        int shard = reader.Count(ushort.MaxValue);
        long number = reader.NumberUpTo(long.MaxValue);
        Require(reader.AtEnd, "has a frame of a shard that does not decode");
        return (shard, number);
    }

    public static List<ShardItem> DecodeItems(byte[] payload)
    {
        var reader = new RecordReader(payload);
        var items = SnapshotItems.Read(ref reader);
        Require(reader.AtEnd, "has a frame of items that does not decode");
        return items;
    }

    public static (int Shard, List<ShardItem> Items) DecodeReferences(byte[] payload)
    {
        var reader = new RecordReader(payload);
        int shard = reader.Count(ushort.MaxValue);
        var items = SnapshotItems.Read(ref reader);
        Require(reader.AtEnd, "has a frame of references that does not decode");
        return (shard, items);
    }

    private static BackupHeader DecodeHeader(byte[] payload)
    {
        var reader = new RecordReader(payload);
        byte version = reader.VersionUpTo(BackupFormat.NewestVersion);
        var header = new BackupHeader(
            reader.Time(),
            reader.Count(ushort.MaxValue),
            reader.OptionalText(),
            reader.OptionalId(),
            HasReferences: version >= BackupFormat.Version)
        {
            Level = Math.Max(version, BackupFormat.Version) - 1,
        };
        Require(reader.AtEnd && header.ShardCount > 0, "has a header that does not decode");
        return header;
    }

    private void CheckTrailer(byte[] trailer, int shards, long items)
    {
        var reader = new RecordReader(trailer);
        int statedShards = reader.Count(ushort.MaxValue);
        long statedItems = reader.NumberUpTo(long.MaxValue);
        var digest = reader.Bytes(SHA256.HashSizeInBytes);
        bool isRight = digest.SequenceEqual(_expected) && reader.AtEnd;
        Require(isRight && statedShards == shards && statedItems == items, "does not match its trailer");
    }

    private async ValueTask FillAsync(byte[] buffer, CancellationToken token)
    {
        int read = await source.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, token)
            .ConfigureAwait(false);
        Require(read == buffer.Length, "is cut off");
    }

    private static void Require(bool condition, string what)
    {
        if (!condition)
        {
            throw new CorruptRecordException($"The backup {what}.");
        }
    }
}
