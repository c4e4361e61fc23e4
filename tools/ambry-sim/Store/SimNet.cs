using System.Net;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>The network between the hosts of one world: who listens, and which messages arrive when.</summary>
internal sealed class SimNet(SimTime time, Random random)
{
    private readonly Dictionary<DataNodeId, SimListener> _listeners = [];
    private readonly HashSet<(string From, string To)> _cut = [];

    /// <summary>During a storm, the one host that gets all requests for blobs; otherwise null.</summary>
    public string? Sheltered { get; set; }

    /// <summary>Whether no request of replication arrives, as on links that a backlog has filled.</summary>
    public bool StarvesReplication { get; set; }

    /// <summary>Whether no read of metadata arrives from another host, while the replicas still report.</summary>
    public bool StarvesReads { get; set; }

    public void Cut(string from, string to) => _cut.Add((from, to));

    public bool IsCut(string from, string to) => _cut.Contains((from, to));

    public void Heal()
    {
        _cut.Clear();
        (Sheltered, StarvesReplication, StarvesReads) = (null, false, false);
    }

    public SimListener? Find(DataNodeId node) =>
        _listeners.GetValueOrDefault(node) is { Process.Clock.HasEnded: false } listener ? listener : null;

    public void Set(DataNodeId node, SimListener? listener)
    {
        _listeners.Remove(node);
        if (listener is not null)
        {
            _listeners.Add(node, listener);
        }
    }

    /// <summary>Returns whether the message arrives. Its delay is uneven, so that later ones overtake it.</summary>
    public async Task<bool> TryCarryAsync(string from, string to, Traffic traffic)
    {
        bool isLost = IsCut(from, to) || (traffic == Traffic.Replication && StarvesReplication)
            || (traffic == Traffic.Reads && StarvesReads && from != to)
            || (IsStormy(to, traffic) && random.Next(50) == 0);
        await time.WaitAsync(TimeSpan.FromMicroseconds(100 + random.Next(random.Next(20) == 0 ? 10_000 : 300)));
        return !isLost;
    }

    /// <summary>Whether a request finds its connection reset.</summary>
    public bool Resets(string to, Traffic traffic) => IsStormy(to, traffic) && random.Next(3) == 0;

    private bool IsStormy(string to, Traffic traffic) =>
        traffic == Traffic.Blobs && Sheltered is not null && Sheltered != to;
}

internal enum Traffic
{
    Blobs,
    Replication,
    Control,
    Reads,
}

/// <summary>The port of one node.</summary>
internal sealed record SimListener(
    SimProcess Process, PeerListenerOptions Options, IPeerService? Blobs, IMetadataService? Metadata) : IPeerListener
{
    private readonly CancellationTokenSource _closing = new();

    public IReadOnlyCollection<IPAddress> UnprovenPeers => [];

    public CancellationToken Closing => _closing.Token;

    public void Start() => Process.Host.World.Net.Set(Options.Node!.Value, this);

    public async Task DrainAsync(CancellationToken token) => await DisposeAsync();

    public ValueTask DisposeAsync()
    {
        if (ReferenceEquals(Process.Host.World.Net.Find(Options.Node!.Value), this))
        {
            Process.Host.World.Net.Set(Options.Node.Value, null);
        }

        return new(_closing.CancelAsync());
    }
}
