using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Ambry.Configuration;

namespace Ambry.Host.Minio;

/// <summary>
/// Verifies the token that `mc admin prometheus generate` prints: a JWT that the client signs with HS512 and its
/// secret key. Microsoft's JWT library refuses such short keys. Pure.
/// </summary>
internal static class MetricsToken
{
    /// <summary>Whether a root key, also a former one, signed the token for Prometheus, and it is unexpired.</summary>
    public static bool IsValid(string token, RootCredentials root, DateTimeOffset now) =>
        IsValid(token, root.AccessKey, root.SecretKey, now)
        || root.Former.Any(pair => pair.Key != root.AccessKey && IsValid(token, pair.Key, pair.Value, now));

    private static bool IsValid(string token, string accessKey, string secretKey, DateTimeOffset now)
    {
        if (token.Split('.') is not [var header, var claims, var signature])
        {
            return false;
        }

        // The algorithm is fixed, so the header is signed but never interpreted.
        byte[] expected = HMACSHA512.HashData(
            Encoding.UTF8.GetBytes(secretKey), Encoding.UTF8.GetBytes($"{header}.{claims}"));
        if (!CryptographicOperations.FixedTimeEquals(
            Base64Url.EncodeToUtf8(expected), Encoding.UTF8.GetBytes(signature)))
        {
            return false;
        }

        try
        {
            var read = JsonSerializer.Deserialize<Claims>(Base64Url.DecodeFromChars(claims), JsonSerializerOptions.Web);
            return read is { Iss: "prometheus" } && read.Sub == accessKey && read.Exp > now.ToUnixTimeSeconds();
        }
        catch (Exception fault) when (fault is JsonException or FormatException)
        {
            return false;
        }
    }

    private sealed record Claims(string? Iss, string? Sub, double Exp);
}
