using System.CommandLine;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Ambry.Control.Access;

/// <summary>The token and TLS settings for connecting to admin listeners. Immutable.</summary>
/// <param name="Bearer">Null to send no token.</param>
/// <param name="Authority">A PEM file with the listener's CA; null uses the system's trust store.</param>
internal sealed record AdminLink(string? Bearer, bool IsSecure, string? Authority)
{
    private const string SecureScheme = "https://";
    private const string PlainScheme = "http://";

    /// <summary>The option shared by all verbs that connect to an admin listener.</summary>
    public static readonly Option<string> Ca = new("--ca")
    {
        Description = "PEM file with the authority of the admin listener's certificate; speaks TLS to HOST:PORT too.",
        HelpName = "FILE",
        Recursive = true,
    };

    /// <param name="admins">The addresses as given. An https:// prefix or --ca enables TLS.</param>
    public static AdminLink Of(ParseResult parsed, string? bearer, IEnumerable<string> admins)
    {
        string? authority = parsed.GetValue(Ca);
        return new AdminLink(bearer, authority is not null || admins.Any(IsUrlWithTls), authority);
    }

    /// <summary>Strips an optional scheme and returns HOST:PORT.</summary>
    public static string Bare(string address)
    {
        foreach (string scheme in (string[])[PlainScheme, SecureScheme])
        {
            if (address.StartsWith(scheme, StringComparison.OrdinalIgnoreCase))
            {
                return address[scheme.Length..].TrimEnd('/');
            }
        }

        return address;
    }

    public static bool IsUrlWithTls(string address) =>
        address.StartsWith(SecureScheme, StringComparison.OrdinalIgnoreCase);

    /// <summary>The runtime's message for a failed handshake only points to an inner exception.</summary>
    public static string Explain(Exception fault) =>
        fault is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            ? $"The SSL connection could not be established: {fault.GetBaseException().Message}"
            : fault.Message;

    /// <exception cref="UsageException">The authority cannot be read.</exception>
    public SslClientAuthenticationOptions ToSslOptions()
    {
        var options = new SslClientAuthenticationOptions();
        if (Authority is null)
        {
            return options;
        }

        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        try
        {
            policy.CustomTrustStore.ImportFromPemFile(Authority);
        }
        catch (Exception fault) when (fault is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"{Ca.Name}: {Authority} cannot be used: {fault.Message}");
        }

        options.CertificateChainPolicy = policy.CustomTrustStore.Count > 0
            ? policy
            : throw new UsageException($"{Ca.Name}: {Authority} holds no certificate.");

        // The listener's own certificate identifies it under any name, such as the loopback's in its pod.
        byte[] own = policy.CustomTrustStore[0].RawData;
        options.RemoteCertificateValidationCallback = (_, shown, _, errors) =>
            errors == SslPolicyErrors.None || (shown is not null && own.AsSpan().SequenceEqual(shown.GetRawCertData()));
        return options;
    }
}
