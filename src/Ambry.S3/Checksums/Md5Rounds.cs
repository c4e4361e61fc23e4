using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Ambry.S3.Checksums;

/// <summary>The four words of an MD5 state (RFC 1321), for one message or for a vector of messages.</summary>
internal readonly record struct Md5Words<T>(T A, T B, T C, T D);

/// <summary>
/// The compression function of MD5. Each step needs the result of the one before, so one message leaves most of a core
/// idle, and eight messages in a vector take 1.5 times as long as one. For little-endian processors. Pure.
/// </summary>
internal static class Md5Rounds
{
    public const int BlockBytes = 64;

    private const int BlockWords = 16;

    /// <summary>RFC 1321, section 3.4: the integer part of 2^32 × |sin(step + 1)|.</summary>
    private static readonly uint[] Sines =
        [.. Enumerable.Range(1, 64).Select(step => (uint)(Math.Abs(Math.Sin(step)) * 4294967296.0))];

    /// <summary>The operations on a word, or on a vector of words.</summary>
    private interface IOperations<T>
    {
        static abstract T Add(T left, T right);

        static abstract T Add(T left, uint right);

        static abstract T Rotate(T value, byte bits);

        /// <summary>The bits of <paramref name="set"/> where the mask has ones, else those of the other.</summary>
        static abstract T Select(T mask, T set, T clear);

        /// <summary>The sum plus <see cref="Select"/>, arranged to need <paramref name="set"/> last.</summary>
        static abstract T AddSelected(T sum, T mask, T set, T clear);

        static abstract T Parity(T newest, T second, T third);

        /// <summary>The function of the fourth round: second XOR (newest OR NOT third).</summary>
        static abstract T Mix(T newest, T second, T third);
    }

    public static Md5Words<uint> Initial => new(0x67452301, 0xEFCDAB89, 0x98BADCFE, 0x10325476);

    /// <param name="blocks">Whole blocks.</param>
    public static void Compress(ref Md5Words<uint> state, ReadOnlySpan<byte> blocks)
    {
        for (; !blocks.IsEmpty; blocks = blocks[BlockBytes..])
        {
            Compress<uint, Scalars>(ref state, MemoryMarshal.Cast<byte, uint>(blocks[..BlockBytes]));
        }
    }

    /// <param name="words">The sixteen words of one block of each message.</param>
    public static void Compress(ref Md5Words<Vector256<uint>> state, ReadOnlySpan<Vector256<uint>> words) =>
        Compress<Vector256<uint>, Vectors>(ref state, words);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Compress<T, TOps>(ref Md5Words<T> state, ReadOnlySpan<T> block)
        where TOps : struct, IOperations<T>
    {
        ReadOnlySpan<T> x = block[..BlockWords];
        ReadOnlySpan<uint> k = Sines.AsSpan(0, 64);
        (T a, T b, T c, T d) = (state.A, state.B, state.C, state.D);
        for (int i = 0; i < 16; i += 4)
        {
            a = End(TOps.Add(Sum(a, x[i & 15], k[i & 63]), TOps.Select(b, c, d)), 7, b);
            d = End(TOps.Add(Sum(d, x[(i + 1) & 15], k[(i + 1) & 63]), TOps.Select(a, b, c)), 12, a);
            c = End(TOps.Add(Sum(c, x[(i + 2) & 15], k[(i + 2) & 63]), TOps.Select(d, a, b)), 17, d);
            b = End(TOps.Add(Sum(b, x[(i + 3) & 15], k[(i + 3) & 63]), TOps.Select(c, d, a)), 22, c);
        }

        for (int i = 16; i < 32; i += 4)
        {
            a = End(TOps.AddSelected(Sum(a, x[((5 * i) + 1) & 15], k[i & 63]), d, b, c), 5, b);
            d = End(TOps.AddSelected(Sum(d, x[((5 * i) + 6) & 15], k[(i + 1) & 63]), c, a, b), 9, a);
            c = End(TOps.AddSelected(Sum(c, x[((5 * i) + 11) & 15], k[(i + 2) & 63]), b, d, a), 14, d);
            b = End(TOps.AddSelected(Sum(b, x[(5 * i) & 15], k[(i + 3) & 63]), a, c, d), 20, c);
        }

        for (int i = 32; i < 48; i += 4)
        {
            a = End(TOps.Add(Sum(a, x[((3 * i) + 5) & 15], k[i & 63]), TOps.Parity(b, c, d)), 4, b);
            d = End(TOps.Add(Sum(d, x[((3 * i) + 8) & 15], k[(i + 1) & 63]), TOps.Parity(a, b, c)), 11, a);
            c = End(TOps.Add(Sum(c, x[((3 * i) + 11) & 15], k[(i + 2) & 63]), TOps.Parity(d, a, b)), 16, d);
            b = End(TOps.Add(Sum(b, x[((3 * i) + 14) & 15], k[(i + 3) & 63]), TOps.Parity(c, d, a)), 23, c);
        }

        for (int i = 48; i < 64; i += 4)
        {
            a = End(TOps.Add(Sum(a, x[(7 * i) & 15], k[i & 63]), TOps.Mix(b, c, d)), 6, b);
            d = End(TOps.Add(Sum(d, x[((7 * i) + 7) & 15], k[(i + 1) & 63]), TOps.Mix(a, b, c)), 10, a);
            c = End(TOps.Add(Sum(c, x[((7 * i) + 14) & 15], k[(i + 2) & 63]), TOps.Mix(d, a, b)), 15, d);
            b = End(TOps.Add(Sum(b, x[((7 * i) + 5) & 15], k[(i + 3) & 63]), TOps.Mix(c, d, a)), 21, c);
        }

        state = new(TOps.Add(state.A, a), TOps.Add(state.B, b), TOps.Add(state.C, c), TOps.Add(state.D, d));

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static T Sum(T oldest, T word, uint sine) => TOps.Add(oldest, TOps.Add(word, sine));

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        static T End(T sum, byte bits, T newest) => TOps.Add(TOps.Rotate(sum, bits), newest);
    }

    private readonly struct Scalars : IOperations<uint>
    {
        public static uint Add(uint left, uint right) => left + right;

        public static uint Rotate(uint value, byte bits) => BitOperations.RotateLeft(value, bits);

        public static uint Select(uint mask, uint set, uint clear) => ((set ^ clear) & mask) ^ clear;

        public static uint AddSelected(uint sum, uint mask, uint set, uint clear) =>
            sum + (clear & ~mask) + (set & mask);

        public static uint Parity(uint newest, uint second, uint third) => second ^ third ^ newest;

        public static uint Mix(uint newest, uint second, uint third) => (~third | newest) ^ second;
    }

    private readonly struct Vectors : IOperations<Vector256<uint>>
    {
        public static Vector256<uint> Add(Vector256<uint> left, Vector256<uint> right) => left + right;

        public static Vector256<uint> Add(Vector256<uint> left, uint right) => left + Vector256.Create(right);

#pragma warning disable CA1857 // The count is a constant once this is inlined.
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector256<uint> Rotate(Vector256<uint> value, byte bits) => Avx512F.VL.IsSupported
            ? Avx512F.VL.RotateLeft(value, bits)
            : (value << bits) | (value >>> (32 - bits));
#pragma warning restore CA1857 // End of the rotation.

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector256<uint> Select(Vector256<uint> mask, Vector256<uint> set, Vector256<uint> clear) =>
            Vector256.ConditionalSelect(mask, set, clear);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector256<uint> AddSelected(
            Vector256<uint> sum, Vector256<uint> mask, Vector256<uint> set, Vector256<uint> clear) =>
            sum + Vector256.ConditionalSelect(mask, set, clear);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector256<uint> Parity(Vector256<uint> newest, Vector256<uint> second, Vector256<uint> third) =>
            second ^ third ^ newest;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public static Vector256<uint> Mix(Vector256<uint> newest, Vector256<uint> second, Vector256<uint> third) =>
            (~third | newest) ^ second;
    }
}
