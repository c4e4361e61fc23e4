using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Ambry.Network;

/// <summary>
/// How a process reaches servers outside the store: its proxy, and the authorities that it trusts beside the system's.
/// Immutable.
/// </summary>
public sealed record OutboundNetwork
{
    public static readonly OutboundNetwork Direct = new();

    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    /// <summary>Null for none.</summary>
    public OutboundProxy? Proxy { get; init; }

    public IReadOnlyList<X509Certificate2> Authorities { get; init; } = [];

    /// <summary>Looks up a host name, or throws a SocketException.</summary>
    public Func<string, CancellationToken, Task<IPAddress[]>> Resolver { get; init; } = Dns.GetHostAddressesAsync;

    /// <summary>A chain policy that trusts only the certificates in a PEM text, which may have none.</summary>
    /// <exception cref="CryptographicException">A certificate is damaged.</exception>
    public static X509ChainPolicy TrustOnly(string pem)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.ImportFromPem(pem.TrimStart('\uFEFF'));
        return policy;
    }

    /// <summary>The handler follows no redirect, which would lead to an origin that the caller has not named.</summary>
    /// <param name="configure">Runs for each pool of connections. A chain policy replaces all other trust.</param>
    public HttpMessageHandler CreateHandler(
        OutboundGuard guard, TimeSpan connectLimit, Action<SocketsHttpHandler>? configure = null)
    {
        return Proxy is null ? CreatePool() : new ProxyHandler(this, Proxy, guard, CreatePool);

        SocketsHttpHandler CreatePool()
        {
            SocketsHttpHandler pool = OutboundConnections.CreateHandler(guard, connectLimit, this);
            configure?.Invoke(pool);
            AddTrust(pool.SslOptions);
            return pool;
        }
    }

    /// <summary>
    /// Accepts the servers of <see cref="Authorities"/> too, unless the options name their own. As in Go and curl, a
    /// trusted certificate need not be a root.
    /// </summary>
    public SslClientAuthenticationOptions AddTrust(SslClientAuthenticationOptions options)
    {
        X509Certificate2[] trusted = options.CertificateChainPolicy?.CustomTrustStore.ToArray() ?? [.. Authorities];
        if (trusted.Length > 0)
        {
            options.RemoteCertificateValidationCallback ??= (_, certificate, sent, errors) =>
                errors == SslPolicyErrors.None || RequireChain(trusted, certificate, sent, errors);
        }

        return options;
    }

    /// <summary>For the libraries that take only a complete list. Null if the system's list is complete.</summary>
    public X509Certificate2Collection? ListAllAuthorities()
    {
        if (Authorities.Count == 0)
        {
            return null;
        }

        using var system = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        return [.. system.Certificates.Union(Authorities)];
    }

    /// <exception cref="SocketException">The name does not resolve.</exception>
    public async Task<IPAddress[]> ResolveAsync(string host, CancellationToken token) =>
        IPAddress.TryParse(host, out IPAddress? literal) ? [literal] : await Resolver(host, token);

    /// <summary>Returns no address for a name that does not resolve within the limit.</summary>
    public async Task<IPAddress[]> FindAddressesAsync(string host, TimeSpan limit, CancellationToken token)
    {
        try
        {
            return await ResolveAsync(host, token).WaitAsync(limit, TimeProvider.System, token);
        }
        catch (Exception fault) when (fault is SocketException or TimeoutException)
        {
            return [];
        }
    }

    /// <summary>Throws instead of returning false, so that the message names the cause.</summary>
    private static bool RequireChain(
        X509Certificate2[] trusted, X509Certificate? certificate, X509Chain? sent, SslPolicyErrors errors)
    {
        if (errors != SslPolicyErrors.RemoteCertificateChainErrors || certificate is not X509Certificate2 leaf)
        {
            throw new AuthenticationException($"The remote certificate is invalid: {errors}");
        }

        using var chain = new X509Chain();
        X509ChainPolicy policy = chain.ChainPolicy;
        (policy.TrustMode, policy.RevocationMode) = (X509ChainTrustMode.CustomRootTrust, X509RevocationMode.NoCheck);
        policy.DisableCertificateDownloads = true;
        policy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        policy.CustomTrustStore.AddRange(trusted);
        policy.ExtraStore.AddRange(trusted);
        policy.ExtraStore.AddRange(sent?.ChainPolicy.ExtraStore ?? []);
        chain.Build(leaf);
        X509ChainStatusFlags faults = X509ChainStatusFlags.NoError;
        foreach (X509ChainElement link in chain.ChainElements)
        {
            faults = link.ChainElementStatus.Aggregate(faults, (all, one) => all | one.Status);
            if ((faults & ~(X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)) == 0
                && trusted.Any(one => one.RawDataMemory.Span.SequenceEqual(link.Certificate.RawDataMemory.Span)))
            {
                return true;
            }
        }

        throw new AuthenticationException(
            $"The remote certificate is invalid because of errors in the certificate chain: {faults}");
    }
}
