using Ambry.Metadata;

namespace Ambry.Objects.Encryption;

/// <summary>The whole frames that hold a range of plaintext. Immutable.</summary>
/// <param name="Length">The plaintext bytes of the range.</param>
internal sealed record EncryptedRange(
    IReadOnlyList<PartSummary> Parts, FramePosition First, long Length, long StoredLength)
{
    public static EncryptedRange Of(ObjectVersion version, long offset, long length)
    {
        IReadOnlyList<PartSummary> parts = EncryptedContent.PartsOf(version);
        if (length == 0)
        {
            return new EncryptedRange(parts, default, 0, 0);
        }

        FramePosition first = Locate(parts, offset);
        FramePosition last = Locate(parts, offset + length - 1);
        long end = last.StoredOffset + BytesOf(parts[last.Part], last.Frame) + ContentCipher.TagBytes;
        return new EncryptedRange(parts, first, length, end - first.StoredOffset);
    }

    /// <summary>The plaintext bytes of a frame.</summary>
    public static int BytesOf(PartSummary part, long frame) =>
        (int)Math.Min(ContentCipher.FrameBytes, part.SizeBytes - (frame * ContentCipher.FrameBytes));

    private static FramePosition Locate(IReadOnlyList<PartSummary> parts, long offset)
    {
        int part = 0;
        long stored = 0;
        for (; offset >= parts[part].SizeBytes; part++)
        {
            offset -= parts[part].SizeBytes;
            stored += ContentCipher.StoredBytesOf(parts[part].SizeBytes);
        }

        (long frame, long within) = Math.DivRem(offset, ContentCipher.FrameBytes);
        stored += frame * (ContentCipher.FrameBytes + ContentCipher.TagBytes);
        return new FramePosition(part, frame, (int)within, stored);
    }
}

/// <summary>The frame that holds a plaintext byte.</summary>
/// <param name="StoredOffset">The start of the frame in the blob.</param>
internal readonly record struct FramePosition(int Part, long Frame, int OffsetInFrame, long StoredOffset);
