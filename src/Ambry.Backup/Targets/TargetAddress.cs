using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Ambry.Disks;
using Ambry.Network;
using Ambry.S3.Client;

namespace Ambry.Backup.Targets;

/// <summary>Where a target is, and how to get in. Immutable.</summary>
/// <param name="Location">An http or https URL with a bucket, or the full path of a folder.</param>
/// <param name="Authority">PEM certificates to trust instead of the system's.</param>
public sealed record TargetAddress(string Location, S3Keys? Keys = null, string? Authority = null)
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(10);

    public bool IsFolder => !Location.Contains("://", StringComparison.Ordinal);

    /// <summary>The caller disposes the target, and has checked that it may use a folder.</summary>
    /// <param name="bytesPerSecond">Limits the writes; 0 for no limit.</param>
    public async Task<IBackupTarget> OpenAsync(
        TargetUse use,
        long bytesPerSecond,
        IFileSystem files,
        OutboundNetwork network,
        TimeProvider time,
        CancellationToken token)
    {
        if (IsFolder)
        {
            return await FolderTarget.OpenAsync(files, Location, use, bytesPerSecond, time, token);
        }

        if (!Uri.TryCreate(Location, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https"))
        {
            throw new BackupException(BackupFault.NotFound, "A target is https://HOST/BUCKET/PREFIX or a folder.");
        }

        if ((Keys?.AccessKey + Keys?.SessionToken).AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            throw new BackupException(BackupFault.Refused, "The target's access key takes only ASCII without blanks.");
        }

        // An administrator names the address, so it may be private, but not that of instance metadata.
        string origin = url.GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);
        var guard = new OutboundGuard([origin], "a backup") { IsListedByCall = true, IncludesSubdomains = true };
        X509ChainPolicy? trust = Authority is null ? null : Trust(Authority);
        HttpMessageHandler handler =
            network.CreateHandler(guard, ConnectLimit, pool => pool.SslOptions.CertificateChainPolicy = trust);
        return new S3BackupTarget(url, Keys, handler, bytesPerSecond, time);
    }

    private static X509ChainPolicy Trust(string pem)
    {
        try
        {
            return OutboundNetwork.TrustOnly(pem) is { CustomTrustStore.Count: > 0 } policy
                ? policy
                : throw new BackupException(BackupFault.Refused, "The target's authority has no PEM certificate.");
        }
        catch (CryptographicException fault)
        {
            throw new BackupException(BackupFault.Refused, $"The target's authority is damaged: {fault.Message}");
        }
    }
}
