using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Certificates that follow from the cluster secrets: each secret is the key of an authority, and the first one signs
/// this process's certificate. They are not stored, and change when the secrets are rotated. Thread safe.
/// </summary>
public sealed class SecretCertificates(PeerSecrets secrets)
{
    /// <summary>The secret decides how long a certificate is accepted, so the machines' clocks must not.</summary>
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    private static readonly DateTimeOffset End = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private volatile Issued? _issued;

    /// <summary>The options for connections that use these certificates.</summary>
    public PeerTls ToTls() => new()
    {
        CertificatePath = "the cluster secret",
        KeyPath = "",
        AuthorityPath = "",
        Derived = this,
        CheckHostName = false,
    };

    internal (X509Certificate2 Own, X509Certificate2Collection Authorities) Read()
    {
        IReadOnlyList<ClusterSecret> current = secrets.All;
        if (_issued is not { } issued || issued.Secrets != current)
        {
            X509Certificate2[] authorities = [.. current.Select(MakeAuthority)];
            _issued = issued = new Issued(current, MakeOwn(authorities[0]), authorities);
        }

        return (issued.Own, [.. issued.Authorities]);
    }

    private static X509Certificate2 MakeAuthority(ClusterSecret secret)
    {
        // No handshake has this transcript. Without its top bit, the key is below the group's order.
        byte[] scalar = new byte[ClusterSecret.ProofLength];
        secret.Prove("ambry authority 1"u8, scalar);
        scalar[0] &= 0x7F;
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = scalar });
        var id = new X509SubjectKeyIdentifierExtension(new PublicKey(key), critical: false);
        var request = new CertificateRequest($"CN=Ambry {id.SubjectKeyIdentifier}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(id);
        return request.CreateSelfSigned(Start, End);
    }

    private static X509Certificate2 MakeOwn(X509Certificate2 authority)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Ambry node", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (string uri in PeerRoleNames.ToUris(PeerRoles.All))
        {
            names.AddUri(new Uri(uri));
        }

        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 signed = request.Create(authority, Start, End, RandomNumberGenerator.GetBytes(16));
        return signed.CopyWithPrivateKey(key);
    }

    private sealed record Issued(
        IReadOnlyList<ClusterSecret> Secrets, X509Certificate2 Own, X509Certificate2[] Authorities);
}
