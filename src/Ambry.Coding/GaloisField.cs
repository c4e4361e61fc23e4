namespace Ambry.Coding;

/// <summary>Arithmetic in GF(2^8) with the polynomial 0x11D. Addition is XOR. Immutable.</summary>
internal static class GaloisField
{
    /// <summary>The entries of one table for a byte shuffle.</summary>
    public const int NibbleValues = 16;

    private const int Polynomial = 0x11D;

    private const int Size = 256;

    private static readonly byte[] Products = CreateProducts();

    private static readonly byte[] HighProducts = CreateHighProducts();

    public static byte Multiply(byte left, byte right) => Products[(left * Size) + right];

    /// <summary>The inverse of a value other than 0.</summary>
    public static byte Invert(byte value) => checked((byte)ProductsOf(value).IndexOf((byte)1));

    /// <summary>The products of a factor with 0 to 255.</summary>
    public static ReadOnlySpan<byte> ProductsOf(byte factor) => Products.AsSpan(factor * Size, Size);

    /// <summary>The products of a factor with 0x00, 0x10, and so on to 0xF0.</summary>
    public static ReadOnlySpan<byte> HighProductsOf(byte factor) =>
        HighProducts.AsSpan(factor * NibbleValues, NibbleValues);

    private static byte[] CreateProducts()
    {
        byte[] products = new byte[Size * Size];
        for (int left = 0; left < Size; left++)
        {
            Span<byte> row = products.AsSpan(left * Size, Size);
            for (int right = 1; right < Size; right++)
            {
                int doubled = row[right / 2] << 1;
                row[right] = (byte)((doubled >= Size ? doubled ^ Polynomial : doubled) ^ (right % 2 * left));
            }
        }

        return products;
    }

    private static byte[] CreateHighProducts()
    {
        byte[] products = new byte[Size * NibbleValues];
        for (int at = 0; at < products.Length; at++)
        {
            products[at] = Multiply((byte)(at / NibbleValues), (byte)(at % NibbleValues * NibbleValues));
        }

        return products;
    }
}
