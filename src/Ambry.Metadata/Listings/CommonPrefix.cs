namespace Ambry.Metadata.Listings;

/// <summary>Rolls keys up at a delimiter.</summary>
internal static class CommonPrefix
{
    /// <summary>The length up to and including the first delimiter after the prefix; 0 if there is none.</summary>
    public static int Length(ReadOnlySpan<byte> name, int prefixBytes, ReadOnlySpan<byte> delimiter)
    {
        if (delimiter.IsEmpty || name.Length < prefixBytes)
        {
            return 0;
        }

        int at = name[prefixBytes..].IndexOf(delimiter);
        return at < 0 ? 0 : prefixBytes + at + delimiter.Length;
    }
}
