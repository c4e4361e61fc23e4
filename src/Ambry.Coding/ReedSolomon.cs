using Ambry.Protocol;

namespace Ambry.Coding;

/// <summary>
/// A systematic Reed-Solomon code with a Cauchy matrix, so that any k fragments determine the others. The code works
/// on columns: a range of a fragment follows from the same range of k others. Layout: docs/formats.md. Stateless.
/// </summary>
public static class ReedSolomon
{
    /// <summary>The kernel in use. The first access compares it with the scalar code.</summary>
    public static CodingKernel Kernel => MatrixProduct.Best;

    /// <summary>Overwrites the parity fragments. All fragments have one length.</summary>
    public static void Encode(
        ErasureCode code, ReadOnlySpan<ReadOnlyMemory<byte>> data, ReadOnlySpan<Memory<byte>> parity) =>
        Encode(Kernel, code, data, parity);

    /// <summary>Computes one fragment from k others.</summary>
    /// <param name="sources">Distinct fragments, each as long as <paramref name="target"/>.</param>
    public static void Decode(ErasureCode code, ReadOnlySpan<FragmentBytes> sources, int number, Memory<byte> target)
    {
        Invariant.Check(new FragmentId(code, number).IsValid && sources.Length == code.Data);
        Span<byte> factors = stackalloc byte[code.Data];
        Solve(code, sources, number, factors);
        var rows = new ReadOnlyMemory<byte>[sources.Length];
        for (int s = 0; s < rows.Length; s++)
        {
            rows[s] = sources[s].Bytes;
        }

        MatrixProduct.Compute(Kernel, factors, rows, [target]);
    }

    internal static void Encode(
        CodingKernel kernel,
        ErasureCode code,
        ReadOnlySpan<ReadOnlyMemory<byte>> data,
        ReadOnlySpan<Memory<byte>> parity)
    {
        Invariant.Check(code.IsValid && data.Length == code.Data && parity.Length == code.Parity);
        Span<byte> matrix = stackalloc byte[code.Data * code.Parity];
        for (int at = 0; at < matrix.Length; at++)
        {
            matrix[at] = FactorOf(code, code.Data + (at / code.Data), at % code.Data);
        }

        MatrixProduct.Compute(kernel, matrix, data, parity);
    }

    /// <summary>The share of a data fragment in any fragment.</summary>
    private static byte FactorOf(ErasureCode code, int number, int dataNumber) =>
        number >= code.Data ? GaloisField.Invert((byte)(number ^ dataNumber)) : (byte)(number == dataNumber ? 1 : 0);

    /// <summary>
    /// Finds the factors that combine the sources into the fragment, by Gauss-Jordan elimination. There is one equation
    /// for each data fragment.
    /// </summary>
    private static void Solve(ErasureCode code, ReadOnlySpan<FragmentBytes> sources, int number, Span<byte> factors)
    {
        int k = code.Data;
        int width = k + 1;
        Span<byte> system = stackalloc byte[k * width];
        for (int at = 0; at < system.Length; at++)
        {
            int fragment = at % width == k ? number : sources[at % width].Number;
            Invariant.Check(new FragmentId(code, fragment).IsValid);
            system[at] = FactorOf(code, fragment, at / width);
        }

        for (int column = 0; column < k; column++)
        {
            Span<byte> pivot = system.Slice(column * width, width);
            for (int row = column + 1; pivot[column] == 0; row++)
            {
                // Only a repeated source leaves a column without a pivot.
                Invariant.Check(row < k);
                AddTo(pivot, system.Slice(row * width, width), 1);
            }

            byte inverse = GaloisField.Invert(pivot[column]);
            foreach (ref byte value in pivot)
            {
                value = GaloisField.Multiply(value, inverse);
            }

            for (int row = 0; row < k; row++)
            {
                if (row != column)
                {
                    AddTo(system.Slice(row * width, width), pivot, system[(row * width) + column]);
                }
            }
        }

        for (int row = 0; row < k; row++)
        {
            factors[row] = system[(row * width) + k];
        }
    }

    private static void AddTo(Span<byte> target, ReadOnlySpan<byte> source, byte factor)
    {
        for (int i = 0; i < target.Length; i++)
        {
            target[i] ^= GaloisField.Multiply(source[i], factor);
        }
    }
}

/// <summary>A fragment of one blob, or a range of it.</summary>
public readonly record struct FragmentBytes(int Number, ReadOnlyMemory<byte> Bytes);
