using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Ambry.Coding;

/// <summary>The instructions that <see cref="VectorKernel{TOps, T}"/> needs, for one vector width.</summary>
internal interface IByteVector<T>
    where T : struct
{
    /// <summary>Repeats 16 bytes in each lane.</summary>
    static abstract T Table(ReadOnlySpan<byte> entries);

    static abstract T LowNibbles(T value);

    static abstract T HighNibbles(T value);

    /// <summary>Replaces each nibble with its entry in the table.</summary>
    static abstract T Look(T table, T nibbles);

    static abstract T Xor(T left, T right);
}

internal readonly struct Avx2Vector : IByteVector<Vector256<byte>>
{
    public static Vector256<byte> Table(ReadOnlySpan<byte> entries) => Vector256.Create(Vector128.Create(entries));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> LowNibbles(Vector256<byte> value) => value & Vector256.Create((byte)0x0F);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> HighNibbles(Vector256<byte> value) => LowNibbles((value.AsUInt16() >> 4).AsByte());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> Look(Vector256<byte> table, Vector256<byte> nibbles) => Avx2.Shuffle(table, nibbles);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<byte> Xor(Vector256<byte> left, Vector256<byte> right) => left ^ right;
}

/// <summary>NEON on Arm, and SSSE3 on x64 without AVX2.</summary>
internal readonly struct NarrowVector : IByteVector<Vector128<byte>>
{
    public static Vector128<byte> Table(ReadOnlySpan<byte> entries) => Vector128.Create(entries);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> LowNibbles(Vector128<byte> value) => value & Vector128.Create((byte)0x0F);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> HighNibbles(Vector128<byte> value) => value >> 4;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Look(Vector128<byte> table, Vector128<byte> nibbles) =>
        Vector128.ShuffleNative(table, nibbles);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> Xor(Vector128<byte> left, Vector128<byte> right) => left ^ right;
}
