using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Ambry.Coding;

/// <summary>
/// Multiplies a matrix with rows of bytes. A product is the XOR of two table look-ups, one for each nibble. A pass adds
/// two sources to two targets, because their eight tables fit into the sixteen registers of AVX2. Stateless.
/// </summary>
internal static class VectorKernel<TOps, T>
    where TOps : struct, IByteVector<T>
    where T : struct
{
    /// <summary>The targets of a tile stay in the first-level cache between the passes.</summary>
    private const int TileBytes = 4096;

    /// <summary>Computes the whole vectors at the start of the rows, and returns their length in bytes.</summary>
    /// <param name="matrix">One row for each target, with one factor for each source.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int Multiply(
        ReadOnlySpan<byte> matrix, ReadOnlySpan<ReadOnlyMemory<byte>> sources, ReadOnlySpan<Memory<byte>> targets)
    {
        int length = targets[0].Length - (targets[0].Length % Unsafe.SizeOf<T>());
        for (int start = 0; start < length; start += TileBytes)
        {
            int bytes = Math.Min(TileBytes, length - start);
            for (int s = 0; s < sources.Length; s += 2)
            {
                // An odd source is paired with itself, under the factor 0.
                bool isPair = s + 1 < sources.Length;
                ReadOnlySpan<T> a = MemoryMarshal.Cast<byte, T>(sources[s].Span.Slice(start, bytes));
                ReadOnlySpan<T> b = isPair ? MemoryMarshal.Cast<byte, T>(sources[s + 1].Span.Slice(start, bytes)) : a;
                for (int t = 0; t < targets.Length; t += 2)
                {
                    ReadOnlySpan<byte> row = matrix[((t * sources.Length) + s)..];
                    Span<T> x = MemoryMarshal.Cast<byte, T>(targets[t].Span.Slice(start, bytes));
                    var forX = new Factors(row[0], isPair ? row[1] : default);
                    if (t + 1 == targets.Length)
                    {
                        AddToOne(a, b, x, forX, isFirst: s == 0);
                        continue;
                    }

                    row = row[sources.Length..];
                    Span<T> y = MemoryMarshal.Cast<byte, T>(targets[t + 1].Span.Slice(start, bytes));
                    AddToTwo(a, b, x, y, forX, new Factors(row[0], isPair ? row[1] : default), isFirst: s == 0);
                }
            }
        }

        return length;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void AddToOne(ReadOnlySpan<T> a, ReadOnlySpan<T> b, Span<T> x, Factors forX, bool isFirst)
    {
        (T lowA, T highA, T lowB, T highB) = (Low(forX.A), High(forX.A), Low(forX.B), High(forX.B));
        b = b[..a.Length];
        x = x[..a.Length];
        for (int i = 0; i < a.Length; i++)
        {
            T sum = TOps.Xor(
                Product(lowA, highA, TOps.LowNibbles(a[i]), TOps.HighNibbles(a[i])),
                Product(lowB, highB, TOps.LowNibbles(b[i]), TOps.HighNibbles(b[i])));
            x[i] = isFirst ? sum : TOps.Xor(sum, x[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void AddToTwo(
        ReadOnlySpan<T> a, ReadOnlySpan<T> b, Span<T> x, Span<T> y, Factors forX, Factors forY, bool isFirst)
    {
        (T lowXa, T highXa, T lowXb, T highXb) = (Low(forX.A), High(forX.A), Low(forX.B), High(forX.B));
        (T lowYa, T highYa, T lowYb, T highYb) = (Low(forY.A), High(forY.A), Low(forY.B), High(forY.B));
        b = b[..a.Length];
        x = x[..a.Length];
        y = y[..a.Length];
        for (int i = 0; i < a.Length; i++)
        {
            T value = a[i];
            T low = TOps.LowNibbles(value);
            T high = TOps.HighNibbles(value);
            T sumX = Product(lowXa, highXa, low, high);
            T sumY = Product(lowYa, highYa, low, high);
            value = b[i];
            low = TOps.LowNibbles(value);
            high = TOps.HighNibbles(value);
            sumX = TOps.Xor(sumX, Product(lowXb, highXb, low, high));
            sumY = TOps.Xor(sumY, Product(lowYb, highYb, low, high));
            if (!isFirst)
            {
                sumX = TOps.Xor(sumX, x[i]);
                sumY = TOps.Xor(sumY, y[i]);
            }

            x[i] = sumX;
            y[i] = sumY;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static T Product(T lowTable, T highTable, T low, T high) =>
        TOps.Xor(TOps.Look(lowTable, low), TOps.Look(highTable, high));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static T Low(byte factor) => TOps.Table(GaloisField.ProductsOf(factor));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static T High(byte factor) => TOps.Table(GaloisField.HighProductsOf(factor));

    /// <summary>The factors of two sources for one target.</summary>
    private readonly record struct Factors(byte A, byte B);
}
