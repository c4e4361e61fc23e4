namespace Ambry.Coding;

/// <summary>
/// Decodes the Reed-Solomon code of other stores, in which fragment i is a polynomial's value at i. Stateless.
/// </summary>
public static class Interpolation
{
    /// <summary>Computes one fragment with Lagrange's formula.</summary>
    /// <param name="sources">As many distinct fragments as the code has data fragments.</param>
    public static void Decode(IReadOnlyList<FragmentBytes> sources, int number, Memory<byte> target)
    {
        byte[] factors = [.. sources.Select(source => FactorOf(source.Number))];
        MatrixProduct.Compute(MatrixProduct.Best, factors, [.. sources.Select(source => source.Bytes)], [target]);

        byte FactorOf(int own) => sources.Select(source => source.Number).Where(other => other != own)
            .Select(other => GaloisField.Multiply((byte)(number ^ other), GaloisField.Invert((byte)(own ^ other))))
            .Aggregate((byte)1, GaloisField.Multiply);
    }
}
