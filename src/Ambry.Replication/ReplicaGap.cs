using System.Buffers.Binary;
using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// A peer's blob that could not be replicated, although the peer's later records were. The gap stays open until the
/// blob arrives, is deleted or expires, or an operator gives it up. Immutable; layout: docs/formats.md, "Find token".
/// </summary>
/// <param name="Source">The peer whose copy could not be used.</param>
/// <param name="At">The record in that peer's store.</param>
/// <param name="SizeBytes">The content size; 0 if the record has none.</param>
/// <param name="LifeVersion">The record's life version.</param>
/// <param name="ExpiresAt">When the blob expires; null for never.</param>
/// <param name="Error"> Corrupt: the peer's bytes fail their checksum. DiskUnavailable: its device does not read them.
/// AlreadyExists: the id has other bytes here. BadRequest: the record breaks a limit.</param>
public sealed record ReplicaGap(
    BlobId Id,
    DataNodeId Source,
    FindToken At,
    int SizeBytes,
    ushort LifeVersion,
    DateTimeOffset? ExpiresAt,
    PeerError Error,
    DateTimeOffset FoundAt)
{
    /// <summary>Whether the blob is missing here, as opposed to present with different bytes.</summary>
    public bool IsMissing => Error is PeerError.Corrupt or PeerError.DiskUnavailable;

    private const int FixedBytes = 92;
    private const long Never = long.MaxValue;

    internal const int MaxEncodedLength = FixedBytes + ReplicaTokens.MaxHostBytes;

    /// <summary>The order in the file, which makes the encoding of a set of gaps canonical.</summary>
    internal static int Compare(ReplicaGap left, ReplicaGap right)
    {
        Span<byte> ids = stackalloc byte[2 * BlobId.EncodedLength];
        left.Id.Write(ids);
        right.Id.Write(ids[BlobId.EncodedLength..]);
        int byId = ids[..BlobId.EncodedLength].SequenceCompareTo(ids[BlobId.EncodedLength..]);
        int byHost = byId != 0 ? byId : string.CompareOrdinal(left.Source.Host, right.Source.Host);
        return byHost != 0 ? byHost : left.Source.Port.CompareTo(right.Source.Port);
    }

    internal static ReplicaGap? TryRead(ref ReadOnlySpan<byte> rest)
    {
        if (rest.Length < FixedBytes || !BlobId.TryRead(rest, out BlobId id)
            || !FindToken.TryRead(rest[28..], out FindToken at) || rest[87] == 0 || rest.Length < FixedBytes + rest[87]
            || BinaryPrimitives.ReadUInt16LittleEndian(rest[90..]) != 0)
        {
            return null;
        }

        long size = BinaryPrimitives.ReadInt64LittleEndian(rest[60..]);
        long expires = BinaryPrimitives.ReadInt64LittleEndian(rest[68..]);
        long found = BinaryPrimitives.ReadInt64LittleEndian(rest[76..]);
        var error = (PeerError)rest[86];
        int port = BinaryPrimitives.ReadUInt16LittleEndian(rest[88..]);
        ReadOnlySpan<byte> host = rest.Slice(FixedBytes, rest[87]);
        if (size is < 0 or > BlobLimits.MaxContentBytes || !IsTime(found) || (expires != Never && !IsTime(expires))
            || port == 0 || !System.Text.Unicode.Utf8.IsValid(host) || !IsReason(error))
        {
            return null;
        }

        var gap = new ReplicaGap(
            id,
            new DataNodeId(System.Text.Encoding.UTF8.GetString(host), port),
            at,
            (int)size,
            BinaryPrimitives.ReadUInt16LittleEndian(rest[84..]),
            expires == Never ? null : DateTimeOffset.FromUnixTimeMilliseconds(expires),
            error,
            DateTimeOffset.FromUnixTimeMilliseconds(found));
        rest = rest[(FixedBytes + host.Length)..];
        return gap;
    }

    /// <param name="host">The source's encoded host name.</param>
    internal void Write(ref Span<byte> rest, byte[] host)
    {
        rest[..FixedBytes].Clear();
        Id.Write(rest);
        At.Write(rest[28..]);
        BinaryPrimitives.WriteInt64LittleEndian(rest[60..], SizeBytes);
        BinaryPrimitives.WriteInt64LittleEndian(rest[68..], ExpiresAt?.ToUnixTimeMilliseconds() ?? Never);
        BinaryPrimitives.WriteInt64LittleEndian(rest[76..], FoundAt.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteUInt16LittleEndian(rest[84..], LifeVersion);
        rest[86] = (byte)Error;
        rest[87] = (byte)host.Length;
        BinaryPrimitives.WriteUInt16LittleEndian(rest[88..], (ushort)Source.Port);
        host.CopyTo(rest[FixedBytes..]);
        rest = rest[(FixedBytes + host.Length)..];
    }

    internal static int EncodedLength(byte[] host) => FixedBytes + host.Length;

    private static bool IsReason(PeerError error) =>
        error is PeerError.Corrupt or PeerError.DiskUnavailable or PeerError.AlreadyExists or PeerError.BadRequest;

    private static bool IsTime(long millis) =>
        millis >= DateTimeOffset.MinValue.ToUnixTimeMilliseconds()
        && millis <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
}
