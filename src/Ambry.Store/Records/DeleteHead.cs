using System.Buffers.Binary;
using Ambry.Protocol;

namespace Ambry.Store.Records;

/// <summary>
/// Part 0 of a DELETE record, its only part. Layout: docs/formats.md, "Store: record parts". Immutable.
/// </summary>
/// <param name="ExpiresAtMillis">Encoded by <see cref="TombstoneExpiry"/>; a client's DELETE has none.</param>
internal readonly record struct DeleteHead(
    BlobId Id, ushort LifeVersion, long DeletedAtMillis, long ExpiresAtMillis = TombstoneExpiry.Unsaid)
{
    /// <summary>The length of a DELETE without an expiry.</summary>
    public const int EncodedLength = 40;

    private const int LengthWithExpiry = EncodedLength + sizeof(long);
    private const byte Version = 1;
    private const byte VersionWithExpiry = 2;

    /// <summary>Bytes that <see cref="Write"/> fills.</summary>
    public int Length => HasExpiry ? LengthWithExpiry : EncodedLength;

    private bool HasExpiry => ExpiresAtMillis != TombstoneExpiry.Unsaid;

    /// <summary>False when the bytes are not exactly one valid head of a known version.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, out DeleteHead head)
    {
        head = default;
        bool hasExpiry = source.Length == LengthWithExpiry;
        if ((!hasExpiry && source.Length != EncodedLength) || source[0] != (hasExpiry ? VersionWithExpiry : Version)
            || source[1] != 0 || !BlobId.TryRead(source[4..], out BlobId id))
        {
            return false;
        }

        long deleted = BinaryPrimitives.ReadInt64LittleEndian(source[32..]);
        long expires = hasExpiry ? BinaryPrimitives.ReadInt64LittleEndian(source[40..]) : TombstoneExpiry.Unsaid;
        if (!UnixMillis.IsTime(deleted) || (hasExpiry && !UnixMillis.IsTime(expires)))
        {
            return false;
        }

        head = new DeleteHead(id, BinaryPrimitives.ReadUInt16LittleEndian(source[2..]), deleted, expires);
        return true;
    }

    public void Write(Span<byte> destination)
    {
        destination[0] = HasExpiry ? VersionWithExpiry : Version;
        destination[1] = 0;
        BinaryPrimitives.WriteUInt16LittleEndian(destination[2..], LifeVersion);
        Id.Write(destination[4..]);
        BinaryPrimitives.WriteInt64LittleEndian(destination[32..], DeletedAtMillis);
        if (HasExpiry)
        {
            BinaryPrimitives.WriteInt64LittleEndian(destination[40..], ExpiresAtMillis);
        }
    }
}
