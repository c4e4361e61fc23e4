using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Ambry.S3.Checksums;

/// <summary>Puts the words of eight messages into the lanes of AVX2 vectors. Pure.</summary>
internal static class LaneWords
{
    /// <summary>Takes eight words of each message, and writes one vector for each position.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Transpose(
        Span<Vector256<uint>> words,
        Vector256<uint> m0, Vector256<uint> m1, Vector256<uint> m2, Vector256<uint> m3,
        Vector256<uint> m4, Vector256<uint> m5, Vector256<uint> m6, Vector256<uint> m7)
    {
        var (a0, a1, a2, a3) = Transpose(m0, m1, m2, m3);
        var (b0, b1, b2, b3) = Transpose(m4, m5, m6, m7);
        (words[0], words[4]) = (Avx2.Permute2x128(a0, b0, 0x20), Avx2.Permute2x128(a0, b0, 0x31));
        (words[1], words[5]) = (Avx2.Permute2x128(a1, b1, 0x20), Avx2.Permute2x128(a1, b1, 0x31));
        (words[2], words[6]) = (Avx2.Permute2x128(a2, b2, 0x20), Avx2.Permute2x128(a2, b2, 0x31));
        (words[3], words[7]) = (Avx2.Permute2x128(a3, b3, 0x20), Avx2.Permute2x128(a3, b3, 0x31));
    }

    /// <summary>A lane's message in half blocks. An unused lane repeats the first.</summary>
    public static ReadOnlySpan<Vector256<uint>> Halves(ReadOnlySpan<ReadOnlyMemory<byte>> blocks, int lane) =>
        MemoryMarshal.Cast<byte, Vector256<uint>>(blocks[lane < blocks.Length ? lane : 0].Span);

    /// <summary>Transposes the lower and the upper four words of four rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Md5Words<Vector256<uint>> Transpose(
        Vector256<uint> a, Vector256<uint> b, Vector256<uint> c, Vector256<uint> d)
    {
        Vector256<ulong> lowAb = Avx2.UnpackLow(a, b).AsUInt64(), highAb = Avx2.UnpackHigh(a, b).AsUInt64();
        Vector256<ulong> lowCd = Avx2.UnpackLow(c, d).AsUInt64(), highCd = Avx2.UnpackHigh(c, d).AsUInt64();
        return new(
            Avx2.UnpackLow(lowAb, lowCd).AsUInt32(),
            Avx2.UnpackHigh(lowAb, lowCd).AsUInt32(),
            Avx2.UnpackLow(highAb, highCd).AsUInt32(),
            Avx2.UnpackHigh(highAb, highCd).AsUInt32());
    }
}
