using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>Verifies a server's certificate for the libraries that take a callback but no chain policy.</summary>
internal static class PrivateAuthority
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    public static bool Accepts(
        SslClientAuthenticationOptions tls, X509Certificate? certificate, X509Chain? sent, SslPolicyErrors errors)
    {
        if (tls.CertificateChainPolicy is null)
        {
            return errors == SslPolicyErrors.None;
        }

        using var chain = new X509Chain { ChainPolicy = tls.CertificateChainPolicy.Clone() };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        chain.ChainPolicy.ExtraStore.AddRange(sent?.ChainPolicy.ExtraStore ?? []);
        return (errors & ~SslPolicyErrors.RemoteCertificateChainErrors) == SslPolicyErrors.None
            && certificate is X509Certificate2 leaf
            && chain.Build(leaf);
    }
}
