using Ambry.Protocol;

namespace Ambry.Log;

/// <summary>
/// The prefix of a record that one read returned: the verified header and the parts it fully contains, each verified on
/// access. A view of the read buffer.
/// </summary>
public readonly record struct LogRecordStart(
    LogRecordHeader Header, LogPosition Position, ReadOnlyMemory<byte> Bytes)
{
    public bool Holds(int part) => RecordCodec.OffsetOf(Header.Lengths, part + 1) <= Bytes.Length;

    /// <summary>Returns a part that the prefix contains.</summary>
    /// <exception cref="CorruptRecordException">The bytes fail the checksum.</exception>
    public ReadOnlyMemory<byte> Part(int part)
    {
        int length = RecordCodec.LengthOf(Header.Lengths, part);
        ReadOnlyMemory<byte> bytes = Bytes.Slice((int)RecordCodec.OffsetOf(Header.Lengths, part), length);
        return Crc32C.Compute(bytes.Span) == RecordCodec.ChecksumOf(Header.Checksums, part)
            ? bytes
            : throw new CorruptRecordException(
                $"Segment {Position.Segment}, offset {Position.Offset}: part {part} of record {Header.Lsn} fails its "
                + "checksum.");
    }
}
