using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Ambry.S3.Checksums;

/// <summary>Advances the MD5 states of up to eight messages at once, one in each lane of a vector. Pure.</summary>
internal static class Md5Vectors
{
    public const int Lanes = 8;

    public static bool IsSupported => Avx2.IsSupported;

    /// <param name="blocks">Whole blocks for each state, the same number for all.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Compress(Span<Md5Words<uint>> states, ReadOnlySpan<ReadOnlyMemory<byte>> blocks)
    {
        var vector = Gather(states);
        Span<Vector256<uint>> words = stackalloc Vector256<uint>[2 * Lanes];
        ReadOnlySpan<Vector256<uint>> m0 = Halves(blocks, 0), m1 = Halves(blocks, 1), m2 = Halves(blocks, 2),
            m3 = Halves(blocks, 3), m4 = Halves(blocks, 4), m5 = Halves(blocks, 5), m6 = Halves(blocks, 6),
            m7 = Halves(blocks, 7);
        for (int at = 0; at < m0.Length; at++)
        {
            Span<Vector256<uint>> half = words.Slice(at % 2 * Lanes, Lanes);
            var (a0, a1, a2, a3) = Transpose(m0[at], m1[at], m2[at], m3[at]);
            var (b0, b1, b2, b3) = Transpose(m4[at], m5[at], m6[at], m7[at]);
            (half[0], half[4]) = (Avx2.Permute2x128(a0, b0, 0x20), Avx2.Permute2x128(a0, b0, 0x31));
            (half[1], half[5]) = (Avx2.Permute2x128(a1, b1, 0x20), Avx2.Permute2x128(a1, b1, 0x31));
            (half[2], half[6]) = (Avx2.Permute2x128(a2, b2, 0x20), Avx2.Permute2x128(a2, b2, 0x31));
            (half[3], half[7]) = (Avx2.Permute2x128(a3, b3, 0x20), Avx2.Permute2x128(a3, b3, 0x31));
            if (at % 2 == 1)
            {
                Md5Rounds.Compress(ref vector, words);
            }
        }

        for (int lane = 0; lane < states.Length; lane++)
        {
            states[lane] = new(vector.A[lane], vector.B[lane], vector.C[lane], vector.D[lane]);
        }
    }

    private static Md5Words<Vector256<uint>> Gather(ReadOnlySpan<Md5Words<uint>> states)
    {
        Md5Words<Vector256<uint>> vector = default;
        for (int lane = 0; lane < states.Length; lane++)
        {
            vector = new(
                vector.A.WithElement(lane, states[lane].A),
                vector.B.WithElement(lane, states[lane].B),
                vector.C.WithElement(lane, states[lane].C),
                vector.D.WithElement(lane, states[lane].D));
        }

        return vector;
    }

    /// <summary>A lane's message in half blocks. An unused lane repeats the first.</summary>
    private static ReadOnlySpan<Vector256<uint>> Halves(ReadOnlySpan<ReadOnlyMemory<byte>> blocks, int lane) =>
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
