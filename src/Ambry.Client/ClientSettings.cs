using System.Globalization;
using Ambry.Network;
using Ambry.Protocol;

namespace Ambry.Client;

/// <summary>The checked copy of the options that concern connections. Immutable.</summary>
internal sealed record ClientSettings(
    IReadOnlyList<DataNodeId> Nodes, TcpPeerClientOptions Peers, string? DataCenter, TimeSpan ConnectTimeout)
{
    private const long MemoryBudgetBytesMin = 32L * 1024 * 1024;

    /// <summary>Where <see cref="Nodes"/> listen, until the cluster map tells.</summary>
    public Dictionary<DataNodeId, string> FirstHosts { get; init; } = [];

    /// <exception cref="ArgumentException">An option is invalid.</exception>
    public static ClientSettings From(AmbryClientOptions options)
    {
        string? fault = options switch
        {
            { Nodes.Count: 0 } => "Nodes needs the HOST:PORT of at least one data node.",
            { AccountId: BlobDescriptions.S3Account } => "AccountId 1 belongs to the blobs of S3 objects.",
            { MemoryBudgetBytes: < MemoryBudgetBytesMin } => "MemoryBudgetBytes must be at least 32 MiB.",
            { ConnectTimeout.Ticks: < 0 } => "ConnectTimeout must not be negative.",
            { UseTlsFromSecret: true, Certificate: not null } => "UseTlsFromSecret and Certificate exclude each other.",
            _ => null,
        };
        if (fault is not null)
        {
            throw new ArgumentException(fault, nameof(options));
        }

        (DataNodeId Node, string Host)[] nodes = [.. options.Nodes.Select(ParseEntry).DistinctBy(one => one.Node)];
        return new([.. nodes.Select(one => one.Node)], ToPeers(options), options.DataCenter, options.ConnectTimeout)
        {
            FirstHosts = nodes.ToDictionary(),
        };
    }

    private static (DataNodeId Node, string Host) ParseEntry(string? text) => text?.Split('@') is [var name, var host]
        && Uri.CheckHostName(host) != UriHostNameType.Unknown
            ? (ParseNode(name), host.Trim('[', ']'))
            : (ParseNode(text), ParseNode(text).Host);

    private static TcpPeerClientOptions ToPeers(AmbryClientOptions options)
    {
        string fault = "";
        IReadOnlyList<ClusterSecret> read = options.Secret is null ? [] : ClusterSecret.Read(options.Secret, out fault);
        if (fault.Length > 0)
        {
            throw new ArgumentException($"Secret {fault}.", nameof(options));
        }

        if (options.UseTlsFromSecret && read is [] or [{ IsForGateways: true }, ..])
        {
            throw new ArgumentException("UseTlsFromSecret needs the cluster secret itself in Secret.", nameof(options));
        }

        PeerSecrets? secrets = read.Count == 0 ? null : new PeerSecrets(read, isRequired: true);
        PeerTls? tls = options.Certificate is { } files
            ? new PeerTls
            {
                CertificatePath = files.CertificatePath,
                KeyPath = files.KeyPath,
                AuthorityPath = files.AuthorityPath,
            }
            : null;
        return new TcpPeerClientOptions
        {
            Secrets = secrets,
            Tls = options.UseTlsFromSecret ? new SecretCertificates(secrets!).ToTls() : tls,
        };
    }

    private static DataNodeId ParseNode(string? text)
    {
        int colon = text?.LastIndexOf(':') ?? -1;
        string host = colon < 0 ? "" : text![..colon].Trim('[', ']');
        return Uri.CheckHostName(host) != UriHostNameType.Unknown
            && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port)
            && port > 0
            ? new DataNodeId(host, port)
            : throw new ArgumentException($"'{text}' in Nodes is not HOST:PORT.");
    }
}
