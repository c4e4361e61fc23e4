using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>How a process talks to its peers.</summary>
public sealed record TcpPeerClientOptions
{
    /// <summary>Null: plain connections.</summary>
    public PeerTls? Tls { get; init; }

    /// <summary>Null: this process proves itself by <see cref="Tls"/> alone, or not at all.</summary>
    public PeerSecrets? Secrets { get; init; }

    /// <summary>Nodes that are dialled at another address than the cluster map gives.</summary>
    public IReadOnlyList<PeerRoute> Routes { get; init; } = [];

    /// <summary>Connections to a peer for small requests and answers, which large ones must not hold up.</summary>
    public int SmallConnections { get; init; } = 2;

    /// <summary>Connections to a peer for requests with, or for, more than <see cref="SmallBytes"/>.</summary>
    public int BulkConnections { get; init; } = 2;

    /// <summary>One block of content: what is sent in some tens of microseconds.</summary>
    public int SmallBytes { get; init; } = PeerContent.BlockSizeBytes;

    /// <summary>Small requests under way on one connection.</summary>
    public int SmallRequestsPerConnection { get; init; } = 64;

    /// <summary>Large requests under way on one connection: their answers take up to 4 MiB each.</summary>
    public int BulkRequestsPerConnection { get; init; } = 16;

    /// <summary>Requests of a peer that wait for their turn; beyond, the answer is Busy.</summary>
    public int MaxWaitingPerPeer { get; init; } = 1024;

    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// For a small request from the moment when a connection took it to its answer, while nothing else moves there. A
    /// request that waits for its turn has as long, from when the last byte moved.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a content may stand still on its way. As long as it gets on it has all the time that its link needs:
    /// this is above what TCP takes to send a lost packet a fourth time.
    /// </summary>
    public TimeSpan StallTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whatever has not ended by then is given up, and so is what has waited as long for its turn: 256 MiB, what a
    /// router sends at once, take as long through 1 MB/s.
    /// </summary>
    public TimeSpan TransferTimeoutMax { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// For a request to the mapping from its start to its answer, and how long its peer may be silent: an outer bound,
    /// for whoever asks sets its own limits.
    /// </summary>
    public TimeSpan MetadataTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>For a peer to take a new connection as a stream, once it is connected.</summary>
    public TimeSpan StreamTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The longest pause after a peer failed for the mapping, whose members look for each other all the time.
    /// </summary>
    public TimeSpan MetadataBreakMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>A connection unused for this long is closed: sooner than the listener would.</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>The first pause after a peer failed; doubles up to <see cref="BreakMax"/>.</summary>
    public TimeSpan BreakMin { get; init; } = TimeSpan.FromSeconds(0.2);

    public TimeSpan BreakMax { get; init; } = TimeSpan.FromSeconds(5);
}

/// <summary>A way around: NAT and tunnels between data centres.</summary>
/// <param name="To">The node as the cluster map names it.</param>
/// <param name="Via">Where it is dialled.</param>
public sealed record PeerRoute(DataNodeId To, DataNodeId Via);
