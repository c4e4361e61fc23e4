using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Encodes single-blob requests and responses; layouts: docs/formats.md, "Network frame". Pure. Decoding returns false
/// or null unless the input is exactly one valid body.
/// </summary>
internal static class BlobCodec
{
    private const int NoLength = -1;
    private const byte IncludeDeleted = 1;
    private const byte IncludeExpired = 2;

    public static EncodedFrame EncodePut(PutBlobRequest request)
    {
        var writer = new FrameWriter(64 + request.UserMetadata.Length);
        WriteFragment(ref writer, request.Fragment);
        writer.WriteCount(request.Content.Length);
        writer.Write(Crc32C.Compute(request.Content.Span));
        writer.Write(request.Id);
        writer.Write(request.Properties);
        writer.WriteCount(request.UserMetadata.Length);
        writer.Write(request.UserMetadata.Span);
        return writer.End(request.Fragment is null ? MessageType.Put : MessageType.PutFragment);
    }

    public static PutHead? TryReadPut(ReadOnlySpan<byte> body) => TryReadPut(body, isFragment: false);

    public static PutHead? TryReadPut(ReadOnlySpan<byte> body, bool isFragment)
    {
        var reader = new FieldReader(body);
        FragmentId? fragment = isFragment ? ReadFragment(ref reader) : null;
        int contentLength = reader.ReadCount(BlobLimits.MaxContentBytes);
        uint checksum = reader.ReadUInt32();
        BlobId id = reader.ReadId();
        BlobProperties properties = reader.ReadProperties();
        int metadataLength = reader.ReadCount(BlobLimits.MaxStoredMetadataBytes(isFragment));
        ReadOnlySpan<byte> userMetadata = reader.ReadBytes(metadataLength);
        return reader.IsComplete
            ? new PutHead(contentLength, checksum, id, properties, userMetadata.ToArray()) { Fragment = fragment }
            : null;
    }

    public static EncodedFrame EncodeGet(GetBlobRequest request)
    {
        var writer = new FrameWriter(44);
        WriteFragment(ref writer, request.Fragment);
        writer.Write(request.Id);
        writer.Write(request.Offset);
        writer.Write((uint)(request.Length ?? NoLength));
        writer.Write((byte)((request.IncludeDeleted ? IncludeDeleted : 0)
            | (request.IncludeExpired ? IncludeExpired : 0)));
        return writer.End(request.Fragment is null ? MessageType.Get : MessageType.GetFragment);
    }

    public static GetBlobRequest? TryReadGet(ReadOnlySpan<byte> body) => TryReadGet(body, isFragment: false);

    public static GetBlobRequest? TryReadGet(ReadOnlySpan<byte> body, bool isFragment)
    {
        var reader = new FieldReader(body);
        FragmentId? fragment = isFragment ? ReadFragment(ref reader) : null;
        BlobId id = reader.ReadId();
        long offset = reader.ReadNumber();
        int length = (int)reader.ReadUInt32();
        byte flags = reader.ReadByte();
        reader.Require(length >= NoLength && flags <= (IncludeDeleted | IncludeExpired));
        return reader.IsComplete
            ? new GetBlobRequest(
                id,
                offset,
                length == NoLength ? null : length,
                (flags & IncludeDeleted) != 0,
                (flags & IncludeExpired) != 0)
            {
                Fragment = fragment,
            }
            : null;
    }

    public static EncodedFrame EncodeDelete(DeleteBlobRequest request) =>
        EncodeChange(MessageType.Delete, request.Id, request.DeletedAt);

    public static DeleteBlobRequest? TryReadDelete(ReadOnlySpan<byte> body) =>
        TryReadChange(body, out BlobId id, out DateTimeOffset at) ? new DeleteBlobRequest(id, at) : null;

    public static EncodedFrame EncodeUndelete(UndeleteBlobRequest request) =>
        EncodeChange(MessageType.Undelete, request.Id, request.UndeletedAt);

    public static UndeleteBlobRequest? TryReadUndelete(ReadOnlySpan<byte> body) =>
        TryReadChange(body, out BlobId id, out DateTimeOffset at) ? new UndeleteBlobRequest(id, at) : null;

    public static EncodedFrame EncodeUpdateTtl(UpdateTtlRequest request)
    {
        var writer = new FrameWriter(44);
        writer.Write(request.Id);
        writer.Write(request.ExpiresAt);
        writer.Write(request.UpdatedAt);
        return writer.End(MessageType.UpdateTtl);
    }

    public static UpdateTtlRequest? TryReadUpdateTtl(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        var request = new UpdateTtlRequest(reader.ReadId(), reader.ReadOptionalTime(), reader.ReadTime());
        return reader.IsComplete ? request : null;
    }

    public static EncodedFrame EncodeOutcome(PeerError error)
    {
        var writer = new FrameWriter(1);
        writer.Write((byte)error);
        return writer.End(MessageType.Outcome);
    }

    public static PeerError? TryReadOutcome(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        PeerError error = reader.ReadError();
        return reader.IsComplete ? error : null;
    }

    /// <summary>Encodes the response for a blob in memory, and computes its checksums.</summary>
    public static EncodedFrame EncodeGetAnswer(GetBlobResponse response)
    {
        ReadOnlySpan<byte> content = response.Content.Span;
        var writer = new FrameWriter(64 + response.UserMetadata.Length + BlockChecksums.LengthFor(content.Length));
        WriteGetAnswer(ref writer, content.Length, 0, content.Length, response.Properties!, response.UserMetadata.Span);
        while (!content.IsEmpty)
        {
            ReadOnlySpan<byte> block = content[..Math.Min(content.Length, PeerContent.BlockSizeBytes)];
            writer.Write(Crc32C.Compute(block));
            content = content[block.Length..];
        }

        return writer.End(MessageType.GetAnswer);
    }

    /// <summary>Encodes the response for a blob in a file, with its stored checksums.</summary>
    public static EncodedFrame EncodeGetAnswer(PeerContent content)
    {
        Invariant.Check(content.BlockChecksums.Length == BlockChecksums.LengthFor(content.Length));
        var writer = new FrameWriter(64 + content.UserMetadata.Length + content.BlockChecksums.Length);
        WriteGetAnswer(
            ref writer,
            content.Length,
            content.RangeOffset,
            content.RangeLength,
            content.Properties,
            content.UserMetadata.Span);
        writer.Write(content.BlockChecksums.Span);
        return writer.End(MessageType.GetAnswer);
    }

    public static GetAnswerHead? TryReadGetAnswer(ReadOnlySpan<byte> body)
    {
        var reader = new FieldReader(body);
        int contentLength = reader.ReadCount(BlobLimits.MaxContentBytes);
        int rangeOffset = reader.ReadCount(contentLength);
        int rangeLength = reader.ReadCount(contentLength - rangeOffset);
        BlobProperties properties = reader.ReadProperties();
        int metadataLength = reader.ReadCount(BlobLimits.MaxStoredMetadataBytes(isFragment: true));
        ReadOnlySpan<byte> userMetadata = reader.ReadBytes(metadataLength);
        ReadOnlySpan<byte> checksums = reader.ReadBytes(BlockChecksums.LengthFor(contentLength));
        return reader.IsComplete
            ? new GetAnswerHead(
                contentLength, rangeOffset, rangeLength, properties, userMetadata.ToArray(), checksums.ToArray())
            : null;
    }

    public static void WriteFragment(ref FrameWriter writer, FragmentId? fragment)
    {
        if (fragment is { } named)
        {
            writer.Write((byte)named.Code.Data);
            writer.Write((byte)named.Code.Parity);
            writer.Write((byte)named.Number);
        }
    }

    public static FragmentId ReadFragment(ref FieldReader reader)
    {
        var fragment = new FragmentId(new ErasureCode(reader.ReadByte(), reader.ReadByte()), reader.ReadByte());
        reader.Require(fragment.IsValid);
        return fragment;
    }

    private static void WriteGetAnswer(
        ref FrameWriter writer,
        int contentLength,
        int rangeOffset,
        int rangeLength,
        BlobProperties properties,
        ReadOnlySpan<byte> userMetadata)
    {
        writer.WriteCount(contentLength);
        writer.WriteCount(rangeOffset);
        writer.WriteCount(rangeLength);
        writer.Write(properties);
        writer.WriteCount(userMetadata.Length);
        writer.Write(userMetadata);
    }

    private static EncodedFrame EncodeChange(MessageType type, BlobId id, DateTimeOffset at)
    {
        var writer = new FrameWriter(36);
        writer.Write(id);
        writer.Write(at);
        return writer.End(type);
    }

    private static bool TryReadChange(ReadOnlySpan<byte> body, out BlobId id, out DateTimeOffset at)
    {
        var reader = new FieldReader(body);
        id = reader.ReadId();
        at = reader.ReadTime();
        return reader.IsComplete;
    }
}

/// <summary>A PUT before its content, which follows the frame.</summary>
internal sealed record PutHead(
    int ContentLength, uint Checksum, BlobId Id, BlobProperties Properties, byte[] UserMetadata)
{
    public FragmentId? Fragment { get; init; }
}

/// <summary>An answer to a GET before its content, which follows the frame.</summary>
/// <param name="Checksums">CRC-32C of each block of the content, little-endian.</param>
internal sealed record GetAnswerHead(
    int ContentLength,
    int RangeOffset,
    int RangeLength,
    BlobProperties Properties,
    byte[] UserMetadata,
    byte[] Checksums);
