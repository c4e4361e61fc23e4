using Ambry.Coding;
using Ambry.Protocol;

namespace Ambry.Tests.Coding;

internal static class CodingKit
{
    public static byte[] Bytes(Random random, int length)
    {
        byte[] bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }

    /// <summary>Encodes into used memory, as a pool supplies it.</summary>
    public static EncodedBlob Encode(ErasureCode code, byte[] content)
    {
        byte[] scratch = new byte[EncodedBlob.ScratchBytes(code, content.Length)];
        Array.Fill(scratch, (byte)0xEE);
        return new EncodedBlob(code, content, scratch);
    }

    /// <param name="lost">One bit for each fragment.</param>
    public static FragmentBytes[] Without(EncodedBlob blob, int lost) =>
    [
        .. Enumerable.Range(0, blob.Header.Code.Width).Where(number => (lost & (1 << number)) == 0)
            .Select(number => new FragmentBytes(number, blob.ContentOf(number))),
    ];
}
