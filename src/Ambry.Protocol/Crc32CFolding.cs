using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Ambry.Protocol;

/// <summary>
/// CRC-32C of long data with the widest carry-less multiplication: 256 bytes a step. A remainder of 128 bits stands for
/// all data so far; folding multiplies it by x^distance modulo the polynomial, so that it can be added to data that
/// much further on. Measured: three times as fast as the package, which has 128-bit registers only.
/// </summary>
internal static class Crc32CFolding
{
    private const int VectorBytes = 64;

    private static readonly Vector512<ulong> OverFourVectors = Constants512(4 * 512);
    private static readonly Vector512<ulong> OverOneVector = Constants512(512);
    private static readonly Vector128<ulong> OverOneLane = Constants(128);

    public static bool IsSupported => Pclmulqdq.V512.IsSupported && Avx512F.IsSupported && Sse42.X64.IsSupported;

    /// <summary>
    /// Continues a state (the complement of a checksum) over the first <paramref name="taken"/> bytes, all that make
    /// whole vectors. There must be at least 256.
    /// </summary>
    public static uint Update(uint state, ReadOnlySpan<byte> data, out int taken)
    {
        ReadOnlySpan<Vector512<ulong>> vectors = MemoryMarshal.Cast<byte, Vector512<ulong>>(data);
        taken = vectors.Length * VectorBytes;
        Vector512<ulong> far = OverFourVectors;
        Vector512<ulong> a = vectors[0] ^ Vector512.CreateScalar((ulong)state);
        Vector512<ulong> b = vectors[1];
        Vector512<ulong> c = vectors[2];
        Vector512<ulong> d = vectors[3];
        for (vectors = vectors[4..]; vectors.Length >= 4; vectors = vectors[4..])
        {
            a = Fold(a, far) ^ vectors[0];
            b = Fold(b, far) ^ vectors[1];
            c = Fold(c, far) ^ vectors[2];
            d = Fold(d, far) ^ vectors[3];
        }

        Vector512<ulong> near = OverOneVector;
        a = Fold(a, near) ^ b;
        a = Fold(a, near) ^ c;
        a = Fold(a, near) ^ d;
        foreach (Vector512<ulong> vector in vectors)
        {
            a = Fold(a, near) ^ vector;
        }

        return Reduce(a);
    }

    private static uint Reduce(Vector512<ulong> vector)
    {
        Vector128<ulong> lane = vector.GetLower().GetLower();
        lane = Fold(lane, OverOneLane) ^ vector.GetLower().GetUpper();
        lane = Fold(lane, OverOneLane) ^ vector.GetUpper().GetLower();
        lane = Fold(lane, OverOneLane) ^ vector.GetUpper().GetUpper();
        return (uint)Sse42.X64.Crc32(Sse42.X64.Crc32(0, lane[0]), lane[1]);
    }

    private static Vector512<ulong> Fold(Vector512<ulong> vector, Vector512<ulong> by) =>
        Pclmulqdq.V512.CarrylessMultiply(vector, by, 0x00) ^ Pclmulqdq.V512.CarrylessMultiply(vector, by, 0x11);

    private static Vector128<ulong> Fold(Vector128<ulong> lane, Vector128<ulong> by) =>
        Pclmulqdq.CarrylessMultiply(lane, by, 0x00) ^ Pclmulqdq.CarrylessMultiply(lane, by, 0x11);

    private static Vector512<ulong> Constants512(uint bits)
    {
        Vector128<ulong> lane = Constants(bits);
        Vector256<ulong> two = Vector256.Create(lane, lane);
        return Vector512.Create(two, two);
    }

    /// <summary>
    /// The multipliers for the low and high half of a lane. The low half stands 64 powers higher; a reflected product
    /// comes out one power too high.
    /// </summary>
    private static Vector128<ulong> Constants(uint bits) => Vector128.Create(
        (ulong)Crc32C.PowerOfX(bits + 64 - 1) << 32,
        (ulong)Crc32C.PowerOfX(bits - 1) << 32);
}
