namespace Ambry.Network;

/// <summary>The TLS settings between nodes: PEM files that are reloaded at run time. Immutable.</summary>
public sealed record PeerTls
{
    /// <summary>This node's certificate, PEM.</summary>
    public required string CertificatePath { get; init; }

    /// <summary>Its private key, PEM.</summary>
    public required string KeyPath { get; init; }

    /// <summary>
    /// The CA that must issue peers' certificates, PEM; several during a rotation. The system's trust store is not
    /// used.
    /// </summary>
    public required string AuthorityPath { get; init; }

    /// <summary>Replaces the three files; null to read them.</summary>
    internal SecretCertificates? Derived { get; init; }

    /// <summary>The certificate deny list; null for none.</summary>
    public RefusedCertificates? Refused { get; init; }

    /// <summary>A listener refuses peers without a certificate of the authority.</summary>
    public bool RequireClientCertificate { get; init; } = true;

    /// <summary>
    /// Whether a client requires the certificate to name the dialled host. If false, any certificate from the CA is
    /// valid for any node, which a route through another host may need.
    /// </summary>
    public bool CheckHostName { get; init; } = true;
}
