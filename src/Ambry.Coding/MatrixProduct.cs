using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Ambry.Protocol;

namespace Ambry.Coding;

/// <summary>Multiplies a matrix over GF(2^8) with rows of bytes, with a chosen kernel. Stateless.</summary>
internal static class MatrixProduct
{
    /// <summary>The widest kernel of this processor that agrees with the scalar code.</summary>
    public static CodingKernel Best { get; } =
        Enum.GetValues<CodingKernel>().Last(kernel => IsSupported(kernel) && AgreesWithScalar(kernel));

    public static bool IsSupported(CodingKernel kernel) => kernel switch
    {
        CodingKernel.Avx2 => Avx2.IsSupported,
        CodingKernel.Vector128 => Vector128.IsHardwareAccelerated,
        _ => true,
    };

    /// <summary>Overwrites the targets. All rows have one length, and no target overlaps another row.</summary>
    /// <param name="matrix">One row for each target, with one factor for each source.</param>
    public static void Compute(
        CodingKernel kernel,
        ReadOnlySpan<byte> matrix,
        ReadOnlySpan<ReadOnlyMemory<byte>> sources,
        ReadOnlySpan<Memory<byte>> targets)
    {
        Invariant.Check(matrix.Length == sources.Length * targets.Length);
        foreach (ReadOnlyMemory<byte> source in sources)
        {
            Invariant.Check(source.Length == targets[0].Length);
        }

        int done = kernel switch
        {
            CodingKernel.Avx2 => VectorKernel<Avx2Vector, Vector256<byte>>.Multiply(matrix, sources, targets),
            CodingKernel.Vector128 => VectorKernel<NarrowVector, Vector128<byte>>.Multiply(matrix, sources, targets),
            _ => 0,
        };
        for (int t = 0; t < targets.Length; t++)
        {
            Invariant.Check(targets[t].Length == targets[0].Length);
            Span<byte> target = targets[t].Span[done..];
            target.Clear();
            for (int s = 0; s < sources.Length; s++)
            {
                ReadOnlySpan<byte> products = GaloisField.ProductsOf(matrix[(t * sources.Length) + s]);
                ReadOnlySpan<byte> source = sources[s].Span[done..];
                for (int i = 0; i < target.Length; i++)
                {
                    target[i] ^= products[source[i]];
                }
            }
        }
    }

    /// <summary>
    /// A fault of the compiler or the processor would write wrong parity with matching checksums. Three sources and
    /// three targets take every path of a kernel, and each source has every byte value.
    /// </summary>
    private static bool AgreesWithScalar(CodingKernel kernel)
    {
        const int Rows = 3;
        const int Length = 256;
        ReadOnlySpan<byte> matrix = [0x01, 0x8E, 0xF4, 0x47, 0xA7, 0x7A, 0xBA, 0xAD, 0x9D];
        var sources = new ReadOnlyMemory<byte>[Rows];
        for (int s = 0; s < Rows; s++)
        {
            sources[s] = Enumerable.Range(0, Length).Select(i => (byte)((i * ((2 * s) + 1)) + s)).ToArray();
        }

        byte[] expected = new byte[Rows * Length];
        byte[] actual = new byte[Rows * Length];
        Compute(CodingKernel.Scalar, matrix, sources, RowsOf(expected));
        Compute(kernel, matrix, sources, RowsOf(actual));
        return actual.AsSpan().SequenceEqual(expected);

        static Memory<byte>[] RowsOf(byte[] bytes) =>
            [.. Enumerable.Range(0, Rows).Select(row => bytes.AsMemory(row * Length, Length))];
    }
}
