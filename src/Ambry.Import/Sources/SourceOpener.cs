using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Ambry.Disks;
using Ambry.Import.Drives;
using Ambry.Network;
using Ambry.S3.Client;

namespace Ambry.Import.Sources;

/// <summary>
/// Opens the source of an import, behind the outbound guard or within the allowed folders. Thread safe.
/// </summary>
/// <param name="folders">The trees that the configuration allows.</param>
internal sealed class SourceOpener(IReadOnlyList<string> folders, TimeProvider time)
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    /// <summary>For the calls that have no shorter limit of their own.</summary>
    private static readonly TimeSpan HeadersLimit = TimeSpan.FromMinutes(3);

    private readonly BoundedSet<(string?, long)> _contradicted = new();

    public OutboundNetwork Network { get; init; } = OutboundNetwork.Direct;

    /// <summary>Null unless the server has started on MinIO's drives.</summary>
    public OwnDrives? Own { get; init; }

    /// <inheritdoc cref="DriveSource.Root"/>
    public (string? AccessKey, string? SecretKey) Root { get; init; }

    /// <summary>Expands the ranges in a path, as in /data{1...4}.</summary>
    public Func<string, IEnumerable<string>> Expand { get; init; } = path => [path];

    public static bool IsFolder(string from) => Path.IsPathFullyQualified(from);

    /// <param name="keys">Null for a folder or a public source.</param>
    /// <param name="isPatient">False if a client waits for the answers.</param>
    /// <exception cref="SourceException">The definition names no source that may be read.</exception>
    public IImportSource Open(ImportDefinition import, S3Keys? keys, bool isPatient)
    {
        if (import.From == OwnDrives.Name)
        {
            return isPatient ? OpenOwn() : CreateOwn();
        }

        if (IsFolder(import.From))
        {
            return OpenFolder(import);
        }

        if (!OutboundGuard.IsOrigin(import.From))
        {
            throw SourceException.Refused(
                "the source must be an absolute path, or an address without a path such as https://minio.example:9000");
        }

        X509ChainPolicy? trust = import.Authority is { } pem ? Trust(pem) : null;
        var guard = new OutboundGuard([import.From], "the source of an import")
        {
            IsListedByCall = true,
            IncludesSubdomains = true,
        };
        HttpMessageHandler handler = Network.CreateHandler(guard, ConnectLimit, sockets =>
        {
            sockets.ResponseHeaderEncodingSelector = (_, _) => Encoding.UTF8;
            sockets.SslOptions.CertificateChainPolicy = trust;
        });
        var http = new HttpClient(handler) { Timeout = HeadersLimit };
        var client = new S3Client(http, new Uri(import.From), keys, time) { Addressing = import.Addressing };
        return new S3Source(http, new S3Calls(client, isPatient, time));
    }

    public DriveSource OpenOwn() => CreateOwn().Checked();

    private DriveSource CreateOwn() => Own is { } own
        ? new DriveSource(own.Paths, own.Watch) { Own = own, Root = Root, Contradicted = _contradicted }
        : throw SourceException.Refused("this server has not started on MinIO's drives");

    private DriveSource CreateForeign(string[] paths) =>
        new(paths, new MinioWatch(paths, Expand, time)) { Root = Root, Contradicted = _contradicted };

    private static X509ChainPolicy Trust(string pem)
    {
        try
        {
            return OutboundNetwork.TrustOnly(pem) is { CustomTrustStore.Count: > 0 } policy
                ? policy
                : throw SourceException.Refused("the source's authority has no PEM certificate");
        }
        catch (CryptographicException fault)
        {
            throw SourceException.Refused($"the source's authority is damaged: {fault.Message.TrimEnd('.')}");
        }
    }

    private IImportSource OpenFolder(ImportDefinition import)
    {
        try
        {
            // Several drives are spelt as on MinIO's command line.
            string[] paths = Directory.Exists(import.From)
                ? [import.From]
                : [.. import.From.Replace(" /", "\0/", StringComparison.Ordinal).Split('\0').SelectMany(Expand)];
            if (!paths.All(path => folders.Any(allowed => new PlainFolder(path).IsWithin(new PlainFolder(allowed)))))
            {
                throw SourceException.Refused(
                    "the server may not read this folder; start it with --import-folder, or list it in import.folders");
            }

            return paths is [var only] && Drive.TryOpen(only, out _) is null
                ? new FolderSource(new PlainFolder(only), import.Into)
                : import.Into is null ? CreateForeign(paths)
                : throw SourceException.Refused("the buckets on MinIO's drives keep their names");
        }
        catch (Exception fault) when (
            fault is UnauthorizedAccessException or ArgumentException or (IOException and not SourceException))
        {
            throw SourceException.Refused($"the folder cannot be opened: {fault.Message.TrimEnd('.')}");
        }
    }
}
