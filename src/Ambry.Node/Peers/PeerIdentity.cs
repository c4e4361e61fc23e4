using Ambry.Configuration;
using Ambry.Network;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Peers;

/// <summary>
/// The credentials that this process presents to other nodes and requires from them. Immutable, except that their files
/// may change at run time.
/// </summary>
internal sealed record PeerIdentity(PeerTls? Tls, PeerSecrets? Secrets)
{
    private const long RefusedBytesMax = 1024 * 1024;

    /// <summary>The reload interval; reading a small file this often is cheap.</summary>
    private static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(5));

    /// <exception cref="StartupException">A file cannot be used.</exception>
    public static async Task<PeerIdentity> OpenAsync(
        ServerOptions options, ComponentLifetime lifetime, TimeProvider time, ILogger logger, CancellationToken token)
    {
        PeerSecrets? secrets = options.ClusterSecret is { } settings
            ? await OpenSecretsAsync(settings, options.PeerListen is not null, Watch, logger, token)
            : null;
        if (options.PeerTls is not { } files)
        {
            bool derives = options.DerivesPeerTls && secrets is not null;
            return new PeerIdentity(derives ? new SecretCertificates(secrets!).ToTls() : null, secrets);
        }

        var tls = new PeerTls
        {
            CertificatePath = files.Certificate,
            KeyPath = files.Key,
            AuthorityPath = files.Authority,
        };
        if (files.Refused is { } list)
        {
            tls = tls with { Refused = new RefusedCertificates() };
            Watch(await WatchedFile.OpenAsync(
                list,
                RefusedBytesMax,
                text => tls.Refused.Replace(text) is { } line ? $"holds '{line}', which is no serial number" : "",
                logger,
                token));
        }

        return new PeerIdentity(tls, secrets);

        void Watch(WatchedFile file) => lifetime.Drive("peers' files", file.RunOnceAsync, Interval, time, logger);
    }

    private static async Task<PeerSecrets> OpenSecretsAsync(
        ClusterSecretSettings settings,
        bool listens,
        Action<WatchedFile> watch,
        ILogger logger,
        CancellationToken token)
    {
        if (settings.Text is { } given)
        {
            return Read(given, listens, out string fault) is { Count: > 0 } known
                ? new PeerSecrets(known, settings.IsRequired)
                : throw new StartupException($"{ClusterSecretSettings.Variable} {fault}.");
        }

        PeerSecrets? secrets = null;
        string file = settings.File!;
        watch(await WatchedFile.OpenAsync(file, ClusterSecret.FileBytesMax, Take, logger, token));
        if (!OperatingSystem.IsWindows() && new FileInfo(file).UnixFileMode.HasFlag(UnixFileMode.OtherRead))
        {
            Log.SecretReadable(logger, file);
        }

        return secrets!;

        string Take(string text)
        {
            IReadOnlyList<ClusterSecret> read = Read(text, listens, out string fault);
            if (fault.Length > 0)
            {
                return fault;
            }

            if (secrets is null)
            {
                secrets = new PeerSecrets(read, settings.IsRequired);
            }
            else
            {
                secrets.Replace(read);
            }

            return "";
        }
    }

    /// <param name="listens">Whether peers authenticate to this process.</param>
    private static IReadOnlyList<ClusterSecret> Read(string text, bool listens, out string fault)
    {
        IReadOnlyList<ClusterSecret> secrets = ClusterSecret.Read(text, out fault);
        if (fault.Length > 0 || !listens || !secrets.Any(secret => secret.IsForGateways))
        {
            return secrets;
        }

        fault = "holds what gateways have of the secret; a node that others connect to needs the secret itself";
        return [];
    }
}
