using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using static Ambry.S3.Checksums.LaneWords;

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
            Transpose(half, m0[at], m1[at], m2[at], m3[at], m4[at], m5[at], m6[at], m7[at]);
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
}
