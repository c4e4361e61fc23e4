using System.Globalization;

namespace Ambry.Protocol;

/// <summary>
/// A Reed-Solomon code: a blob becomes <paramref name="Data"/> data fragments and <paramref name="Parity"/> parity
/// fragments, and any <paramref name="Data"/> of them restore it.
/// </summary>
public readonly record struct ErasureCode(int Data, int Parity)
{
    public const int DataMin = 2;

    public const int DataMax = 12;

    public const int ParityMin = 1;

    public const int ParityMax = 4;

    /// <summary>The number of fragments.</summary>
    public int Width => Data + Parity;

    public bool IsValid => Data is >= DataMin and <= DataMax && Parity is >= ParityMin and <= ParityMax;

    /// <summary>Reads a valid code in the form "4+2".</summary>
    public static bool TryParse(string text, out ErasureCode code)
    {
        const NumberStyles Style = NumberStyles.AllowLeadingWhite | NumberStyles.AllowTrailingWhite;
        code = text.Split('+') is [string first, string second]
            && int.TryParse(first, Style, CultureInfo.InvariantCulture, out int data)
            && int.TryParse(second, Style, CultureInfo.InvariantCulture, out int parity)
                ? new ErasureCode(data, parity)
                : default;
        return code.IsValid;
    }

    /// <summary>The size of each fragment of a blob.</summary>
    public int FragmentBytes(int blobBytes) => (blobBytes + Data - 1) / Data;

    public override string ToString() => $"{Data}+{Parity}";
}
