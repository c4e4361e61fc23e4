using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Ambry.Access;

/// <summary>CIDR ranges as policies and lists of proxies write them.</summary>
public static class AddressRanges
{
    private const int MappedPrefixLength = 96;

    /// <summary>Reads an address with an optional prefix length. Bits behind the prefix are ignored.</summary>
    public static bool TryParse(string text, out IPNetwork range)
    {
        range = default;
        var parts = text.Split('/', 2);

        // IPAddress also accepts "10.1" and octal numbers, which would not mean what the author intended.
        if (!IPAddress.TryParse(parts[0], out var address)
            || (address.AddressFamily == AddressFamily.InterNetwork && address.ToString() != parts[0]))
        {
            return false;
        }

        var bytes = address.GetAddressBytes();
        var length = bytes.Length * 8;
        if (parts.Length == 2
            && (!int.TryParse(parts[1], NumberStyles.None, null, out length) || length > bytes.Length * 8))
        {
            return false;
        }

        for (var bit = length; bit < bytes.Length * 8; bit++)
        {
            bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        }

        address = new IPAddress(bytes);
        range = new IPNetwork(Unmap(address), address.IsIPv4MappedToIPv6 ? length - MappedPrefixLength : length);
        return true;
    }

    public static bool Contains(IPNetwork range, IPAddress address) => range.Contains(Unmap(address));

    /// <summary>A dual-stack listener reports an IPv4 client as ::ffff:a.b.c.d.</summary>
    public static IPAddress Unmap(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
