using System.Security.Cryptography.X509Certificates;

namespace Ambry.Network;

/// <summary>Warns once a day when a certificate is close to expiry. One caller at a time.</summary>
internal sealed class CertificateEnds(string path, NetworkServices services)
{
    /// <summary>Leaves time for a manual renewal on all machines.</summary>
    private static readonly TimeSpan Near = TimeSpan.FromDays(30);

    private static readonly TimeSpan Period = TimeSpan.FromDays(1);

    private DateTimeOffset _loggedAt = DateTimeOffset.MinValue;

    public void Look(X509Certificate2 certificate)
    {
        DateTimeOffset now = services.Time.GetUtcNow();
        DateTimeOffset end = certificate.NotAfter;
        services.Metrics?.CertificateEnds(end);
        if (end - now < Near && now - _loggedAt >= Period)
        {
            _loggedAt = now;
            Log.CertificateEndsSoon(services.Logger, path, end.UtcDateTime);
        }
    }
}
