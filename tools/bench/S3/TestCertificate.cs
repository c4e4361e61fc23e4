using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Ambry.Bench.S3;

/// <summary>A self-signed certificate for the loopback.</summary>
internal static class TestCertificate
{
    /// <summary>Writes two PEM files.</summary>
    public static async Task<(string Certificate, string Key)> WriteAsync(string folder, CancellationToken token)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var made = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(30));
        var files = (Certificate: Path.Combine(folder, "tls.crt"), Key: Path.Combine(folder, "tls.key"));
        await File.WriteAllTextAsync(files.Certificate, made.ExportCertificatePem(), token);
        await File.WriteAllTextAsync(files.Key, key.ExportPkcs8PrivateKeyPem(), token);
        return files;
    }
}
