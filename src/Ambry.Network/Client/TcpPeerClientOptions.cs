using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>Settings of a process's connections to its peers.</summary>
public sealed record TcpPeerClientOptions
{
    /// <summary>The most <see cref="BulkConnections"/> of each node that a listener plans for.</summary>
    public const int BulkConnectionsMax = 8;

    /// <summary>Null: plain connections.</summary>
    public PeerTls? Tls { get; init; }

    /// <summary>If null, this process authenticates only by <see cref="Tls"/>, or not at all.</summary>
    public PeerSecrets? Secrets { get; init; }

    /// <summary>Nodes that are dialled at another address than the cluster map gives.</summary>
    public IReadOnlyList<PeerRoute> Routes { get; init; } = [];

    /// <summary>
    /// Returns the current address of a node that <see cref="Routes"/> does not list. Every dial calls it.
    /// </summary>
    public Func<DataNodeId, DataNodeId>? Locate { get; init; }

    /// <summary>Gives a dialled address its last change, like a route. Certificates keep the former host.</summary>
    public Func<DataNodeId, DataNodeId>? Redirect { get; init; }

    /// <summary>Called before every dial. If it returns false, the node counts as unreachable.</summary>
    public Func<DataNodeId, ValueTask<bool>>? MayDialAsync { get; init; }

    /// <summary>Connections to a peer for small requests and answers, which large ones must not hold up.</summary>
    public int SmallConnections { get; init; } = 2;

    /// <summary>Connections to a peer for requests with, or for, more than <see cref="SmallBytes"/>.</summary>
    public int BulkConnections { get; init; } = 2;

    /// <summary>One block of content, which takes some tens of microseconds to send.</summary>
    public int SmallBytes { get; init; } = PeerContent.BlockSizeBytes;

    /// <summary>Small requests in flight per connection.</summary>
    public int SmallRequestsPerConnection { get; init; } = 64;

    /// <summary>Large requests in flight per connection. Each response takes up to 4 MiB.</summary>
    public int BulkRequestsPerConnection { get; init; } = 16;

    /// <summary>Requests to a peer that may wait for a permit. Further ones get Busy.</summary>
    public int MaxWaitingPerPeer { get; init; } = 1024;

    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// The timeout of a small request, from when a connection accepts it, if there is no other traffic. It also limits
    /// the wait for a permit, counted from the last traffic.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a content transfer may stall; it does not limit one that makes progress. It exceeds the time until TCP
    /// sends a lost packet a fourth time.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The absolute limit for a transfer, and for the wait for a permit. The 256 MiB that a router sends at once take
    /// about this long at 1 MB/s.
    /// </summary>
    public TimeSpan TransferTimeoutMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The timeout of a metadata store request, and how long its peer may be silent. It is an outer bound; callers set
    /// their own timeouts.
    /// </summary>
    public TimeSpan MetadataTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The timeout of the stream handshake after connecting.</summary>
    public TimeSpan StreamTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The longest back-off for metadata connections, since Raft members contact each other constantly.
    /// </summary>
    public TimeSpan MetadataBreakMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A connection unused for this long is closed: sooner than the listener would.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The first pause after a peer failed; doubles up to <see cref="BreakMax"/>.</summary>
    public TimeSpan BreakMin { get; init; } = TimeSpan.FromSeconds(0.2);

    public TimeSpan BreakMax { get; init; } = TimeSpan.FromSeconds(5);
}

/// <summary>An address override, for NAT and tunnels between data centres.</summary>
/// <param name="To">The node as the cluster map names it.</param>
/// <param name="Via">Where it is dialled.</param>
public sealed record PeerRoute(DataNodeId To, DataNodeId Via);
