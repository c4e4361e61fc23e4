using System.Text;

namespace Ambry.Backup.Format.Age;

/// <summary>The text form of age's keys: BIP 173 without its limit on the length. Pure.</summary>
internal static class Bech32
{
    private const string Alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    private const int CheckDigits = 6;

    private static ReadOnlySpan<uint> Generator => [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

    /// <param name="prefix">In lower case, as the result is.</param>
    public static string Encode(string prefix, byte[] bytes)
    {
        byte[] digits = Regroup(bytes, 8, 5, pads: true);
        uint check = Checksum(prefix, [.. digits, .. new byte[CheckDigits]]) ^ 1;
        var text = new StringBuilder(prefix).Append('1').AppendJoin("", digits.Select(digit => Alphabet[digit]));
        for (int shift = 5 * (CheckDigits - 1); shift >= 0; shift -= 5)
        {
            text.Append(Alphabet[(int)(check >> shift) & 31]);
        }

        return text.ToString();
    }

    /// <summary>Returns null unless the text is the one encoding of its bytes, in one case.</summary>
    public static byte[]? Decode(string prefix, string text)
    {
        int[] digits = [.. text.Skip(prefix.Length + 1).SkipLast(CheckDigits)
            .Select(letter => Alphabet.IndexOf(char.ToLowerInvariant(letter), StringComparison.Ordinal))];
        if (digits.Contains(-1))
        {
            return null;
        }

        byte[] bytes = Regroup([.. digits.Select(digit => (byte)digit)], 5, 8, pads: false);
        string encoded = Encode(prefix, bytes);
        return text == encoded || text == encoded.ToUpperInvariant() ? bytes : null;
    }

    private static uint Checksum(string prefix, byte[] digits)
    {
        int[] values = [.. prefix.Select(c => c >> 5), 0, .. prefix.Select(c => c & 31), .. digits];
        uint sum = 1;
        foreach (int value in values)
        {
            uint top = sum >> 25;
            sum = ((sum & 0x1ffffff) << 5) ^ (uint)value;
            for (int bit = 0; bit < Generator.Length; bit++)
            {
                sum ^= ((top >> bit) & 1) * Generator[bit];
            }
        }

        return sum;
    }

    private static byte[] Regroup(byte[] values, int fromBits, int toBits, bool pads)
    {
        var groups = new List<byte>();
        (int held, int bits, int mask) = (0, 0, (1 << toBits) - 1);
        foreach (byte value in values)
        {
            held = ((held << fromBits) | value) & 0xffff;
            for (bits += fromBits; bits >= toBits; bits -= toBits)
            {
                groups.Add((byte)((held >> (bits - toBits)) & mask));
            }
        }

        return pads && bits > 0 ? [.. groups, (byte)((held << (toBits - bits)) & mask)] : [.. groups];
    }
}
