using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace Ambry.Client;

/// <summary>The settings of a client. They are read once, when it connects.</summary>
public sealed class AmbryClientOptions
{
    /// <summary>
    /// One or more data nodes as <c>HOST:PORT</c>, spelled as in the cluster map. One must answer. For a node whose
    /// machine has been renamed, append <c>@NEWHOST</c>.
    /// </summary>
    public IList<string> Nodes { get; } = [];

    /// <summary>The text of the file with the cluster secret or the gateway secret; null for none.</summary>
    public string? Secret { get; set; }

    /// <summary>
    /// Derives TLS certificates from the cluster secret, as a cluster that was started with <c>https</c> URLs does.
    /// </summary>
    public bool UseTlsFromSecret { get; set; }

    /// <summary>The files for a cluster with <c>peerTls</c>; null for none.</summary>
    public ClientCertificateFiles? Certificate { get; set; }

    /// <summary>The name of the data centre that stores new blobs; by default that of the first node.</summary>
    public string? DataCenter { get; set; }

    /// <summary>
    /// The account of new blobs, and the only one whose blobs the client reads and deletes. The default is the handle
    /// API's default account. Account 1 belongs to S3 and is refused.
    /// </summary>
    public ushort AccountId { get; set; } = BlobDescriptions.DefaultAccount;

    /// <summary>The container of new blobs. The default is the handle API's default private container.</summary>
    public ushort ContainerId { get; set; } = BlobDescriptions.PrivateContainer;

    /// <summary>The memory for the content of all running operations; at least 32 MiB.</summary>
    public long MemoryBudgetBytes { get; set; } = 256L * 1024 * 1024;

    /// <summary>How long connecting retries nodes that do not answer. Each node is tried at least once.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Receives the log; null for none.</summary>
    public ILoggerFactory? LoggerFactory { get; set; }

    /// <summary>Receives the meter <c>Ambry.Router</c>; null for none.</summary>
    public IMeterFactory? MeterFactory { get; set; }
}
