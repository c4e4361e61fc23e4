using System.Buffers.Binary;
using Ambry.Log;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// A command batch as a Raft log entry, prefixed with the proposer's id so that outcomes reach the waiting callers;
/// docs/formats.md, "Metadata: Raft".
/// </summary>
internal static class BatchEnvelope
{
    public const int HeaderBytes = 1 + GuidBytes + sizeof(long);

    private const int GuidBytes = 16;
    private const byte Version = 1;

    public static byte[] Encode(BatchId id, ReadOnlySpan<byte> batch)
    {
        byte[] bytes = new byte[HeaderBytes + batch.Length];
        bytes[0] = Version;
        id.Origin.TryWriteBytes(bytes.AsSpan(1), bigEndian: true, out _);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1 + GuidBytes), id.Number);
        batch.CopyTo(bytes.AsSpan(HeaderBytes));
        return bytes;
    }

    /// <exception cref="CorruptRecordException">The bytes are not a batch envelope.</exception>
    public static BatchId Decode(ReadOnlyMemory<byte> payload, out ReadOnlyMemory<byte> batch)
    {
        if (payload.Length < HeaderBytes || payload.Span[0] != Version)
        {
            throw new CorruptRecordException("An entry of a Raft group is not a batch of commands.");
        }

        batch = payload[HeaderBytes..];
        return new BatchId(
            new Guid(payload.Span.Slice(1, GuidBytes), bigEndian: true),
            BinaryPrimitives.ReadInt64LittleEndian(payload.Span[(1 + GuidBytes)..]));
    }
}

/// <param name="Origin">Unique to one opening of a shard on one member.</param>
/// <param name="Number">Unique to the origin.</param>
internal readonly record struct BatchId(Guid Origin, long Number);
