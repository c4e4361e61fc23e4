using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Ambry.WebConsole.Sessions;

/// <summary>Random values and their digests, as text that fits into URLs and cookies. Stateless.</summary>
internal static class Secrets
{
    public static string Create() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(32));

    public static string Hash(string text) => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public static bool AreEqual(string expected, string? given) => given is not null
        && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(given));
}
