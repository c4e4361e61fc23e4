using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using static Ambry.S3.Checksums.LaneWords;

namespace Ambry.S3.Checksums;

/// <summary>
/// SHA-256 (FIPS 180-4) of up to eight messages of one length, one in each lane of a vector; see ADR 0109. It hashes
/// only content, never a key. Pure.
/// </summary>
internal static class Sha256Vectors
{
    public const int Lanes = 8;
    public const int BlockBytes = 64;

    private const int Rounds = 64;

    private static readonly int[] Primes =
        [.. Enumerable.Range(2, 310).Where(number => Enumerable.Range(2, number - 2).All(by => number % by != 0))];

    /// <summary>Section 4.2.2: the first 32 bits of the fractions of the primes' cube roots.</summary>
    private static readonly uint[] Constants = Array.ConvertAll(Primes, prime => FractionOf(Math.Cbrt(prime)));

    public static bool IsSupported => Avx2.IsSupported;

    /// <summary>With SHA instructions (CPUID leaf 7, bit 29 of EBX), the system's hash is as fast.</summary>
    public static bool IsFaster { get; } = IsSupported && (X86Base.CpuId(7, 0).Ebx & (1 << 29)) == 0;

    /// <param name="messages">Whole blocks, the same number in each.</param>
    /// <param name="digests">Receives 32 bytes for each message.</param>
    public static void Hash(ReadOnlySpan<ReadOnlyMemory<byte>> messages, Span<byte> digests)
    {
        Span<Vector256<uint>> state = stackalloc Vector256<uint>[8];
        Span<Vector256<uint>> words = stackalloc Vector256<uint>[Rounds];
        for (int word = 0; word < state.Length; word++)
        {
            state[word] = Vector256.Create(FractionOf(Math.Sqrt(Primes[word])));
        }

        Absorb(state, words, messages);

        // The padding is a block of its own.
        long bits = messages[0].Length * 8L;
        words.Clear();
        words[0] = Vector256.Create(1u << 31);
        (words[14], words[15]) = (Vector256.Create((uint)(bits >> 32)), Vector256.Create((uint)bits));
        Compress(state, words);
        for (int word = 0; word < messages.Length * state.Length; word++)
        {
            BinaryPrimitives.WriteUInt32BigEndian(digests[(word * sizeof(uint))..], state[word % 8][word / 8]);
        }
    }

    private static uint FractionOf(double root) => (uint)(root % 1 * 4294967296.0);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Absorb(
        Span<Vector256<uint>> state, Span<Vector256<uint>> words, ReadOnlySpan<ReadOnlyMemory<byte>> messages)
    {
        var bigEndian = Vector256.Create(Vector128.Create((byte)3, 2, 1, 0, 7, 6, 5, 4, 11, 10, 9, 8, 15, 14, 13, 12));
        ReadOnlySpan<Vector256<uint>> m0 = Halves(messages, 0), m1 = Halves(messages, 1), m2 = Halves(messages, 2),
            m3 = Halves(messages, 3), m4 = Halves(messages, 4), m5 = Halves(messages, 5), m6 = Halves(messages, 6),
            m7 = Halves(messages, 7);
        for (int at = 0; at < m0.Length; at++)
        {
            Span<Vector256<uint>> half = words.Slice(at % 2 * Lanes, Lanes);
            Transpose(half, m0[at], m1[at], m2[at], m3[at], m4[at], m5[at], m6[at], m7[at]);
            foreach (ref Vector256<uint> word in half)
            {
                word = Avx2.Shuffle(word.AsByte(), bigEndian).AsUInt32();
            }

            if (at % 2 == 1)
            {
                Compress(state, words);
            }
        }
    }

    /// <param name="words">A block's sixteen words, and room for the rest of the schedule.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Compress(Span<Vector256<uint>> state, Span<Vector256<uint>> words)
    {
        for (Span<Vector256<uint>> w = words; w.Length > 16; w = w[1..])
        {
            Vector256<uint> early = w[1], late = w[14];
            w[16] = w[0] + w[9] + (Rotate(early, 7) ^ Rotate(early, 18) ^ (early >>> 3))
                + (Rotate(late, 17) ^ Rotate(late, 19) ^ (late >>> 10));
        }

        var (a, b, c, d) = (state[0], state[1], state[2], state[3]);
        var (e, f, g, h) = (state[4], state[5], state[6], state[7]);
        for (int round = 0; round < Rounds; round += 8)
        {
            Span<Vector256<uint>> next = words.Slice(round, 8);
            Span<uint> k = Constants.AsSpan(round, 8);
            Round(a, b, c, ref d, e, f, g, ref h, next[0] + Vector256.Create(k[0]));
            Round(h, a, b, ref c, d, e, f, ref g, next[1] + Vector256.Create(k[1]));
            Round(g, h, a, ref b, c, d, e, ref f, next[2] + Vector256.Create(k[2]));
            Round(f, g, h, ref a, b, c, d, ref e, next[3] + Vector256.Create(k[3]));
            Round(e, f, g, ref h, a, b, c, ref d, next[4] + Vector256.Create(k[4]));
            Round(d, e, f, ref g, h, a, b, ref c, next[5] + Vector256.Create(k[5]));
            Round(c, d, e, ref f, g, h, a, ref b, next[6] + Vector256.Create(k[6]));
            Round(b, c, d, ref e, f, g, h, ref a, next[7] + Vector256.Create(k[7]));
        }

        (state[0], state[1], state[2], state[3]) = (state[0] + a, state[1] + b, state[2] + c, state[3] + d);
        (state[4], state[5], state[6], state[7]) = (state[4] + e, state[5] + f, state[6] + g, state[7] + h);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Round(
        Vector256<uint> a, Vector256<uint> b, Vector256<uint> c, ref Vector256<uint> d,
        Vector256<uint> e, Vector256<uint> f, Vector256<uint> g, ref Vector256<uint> h,
        Vector256<uint> word)
    {
        var sum = h + word + Vector256.ConditionalSelect(e, f, g) + (Rotate(e, 6) ^ Rotate(e, 11) ^ Rotate(e, 25));
        d += sum;
        h = sum + Vector256.ConditionalSelect(b ^ c, a, b) + (Rotate(a, 2) ^ Rotate(a, 13) ^ Rotate(a, 22));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<uint> Rotate(Vector256<uint> value, [ConstantExpected] byte bits) =>
        Avx512F.VL.IsSupported ? Avx512F.VL.RotateRight(value, bits) : (value >>> bits) | (value << (32 - bits));
}
