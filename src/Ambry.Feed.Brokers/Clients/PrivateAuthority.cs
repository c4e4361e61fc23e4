using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>Verifies a server's certificate for the libraries that take a callback but no chain policy.</summary>
internal static class PrivateAuthority
{
    public static bool Accepts(
        SslClientAuthenticationOptions tls, X509Certificate? certificate, X509Chain? sent, SslPolicyErrors errors)
    {
        // The library has judged by the system's authorities, which a policy replaces.
        errors |= tls.CertificateChainPolicy is null ? default : SslPolicyErrors.RemoteCertificateChainErrors;
        return tls.RemoteCertificateValidationCallback?.Invoke(tls, certificate, sent, errors)
            ?? errors == SslPolicyErrors.None;
    }
}
