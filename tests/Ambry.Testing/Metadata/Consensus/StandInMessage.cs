using System.Buffers.Binary;
using Ambry.Protocol;

namespace Ambry.Testing.Metadata.Consensus;

internal enum StandInKind : byte
{
    PreVote,
    Vote,
    Entries,
    Snapshot,
    Accepted,
    Refused,
}

/// <summary>A request or an answer between two members of the stand-in. Immutable.</summary>
/// <param name="Index">
/// The sender's last entry; for entries, the one before them; for a snapshot, the last one that it covers.
/// </param>
/// <param name="IndexTerm">The term of that entry.</param>
internal sealed record StandInMessage(StandInKind Kind, DataNodeId From, long Term, long Index, long IndexTerm)
{
    public long Committed { get; init; }

    public IReadOnlyList<(long Term, byte Kind, byte[] Payload)> Entries { get; init; } = [];

    /// <summary>Returns null when the connection has ended.</summary>
    public static async ValueTask<StandInMessage?> TryReadAsync(Stream stream, CancellationToken token)
    {
        byte[] length = new byte[sizeof(int)];
        if (await stream.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false, token) < length.Length)
        {
            return null;
        }

        byte[] body = new byte[BinaryPrimitives.ReadInt32LittleEndian(length)];
        await stream.ReadExactlyAsync(body, token);
        using var reader = new BinaryReader(new MemoryStream(body));
        return new StandInMessage(
            (StandInKind)reader.ReadByte(),
            new DataNodeId(reader.ReadString(), reader.ReadInt32()),
            reader.ReadInt64(),
            reader.ReadInt64(),
            reader.ReadInt64())
        {
            Committed = reader.ReadInt64(),
            Entries = [.. Enumerable.Range(0, reader.ReadInt32())
                .Select(_ => (reader.ReadInt64(), reader.ReadByte(), reader.ReadBytes(reader.ReadInt32())))],
        };
    }

    public ValueTask WriteAsync(Stream stream, CancellationToken token)
    {
        var frame = new MemoryStream();
        using var writer = new BinaryWriter(frame);
        writer.Write(0);
        writer.Write((byte)Kind);
        writer.Write(From.Host);
        writer.Write(From.Port);
        Array.ForEach([Term, Index, IndexTerm, Committed], writer.Write);
        writer.Write(Entries.Count);
        foreach ((long term, byte kind, byte[] payload) in Entries)
        {
            writer.Write(term);
            writer.Write(kind);
            writer.Write(payload.Length);
            writer.Write(payload);
        }

        Memory<byte> bytes = frame.GetBuffer().AsMemory(0, (int)frame.Length);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.Span, bytes.Length - sizeof(int));
        return stream.WriteAsync(bytes, token);
    }
}
