using System.Collections.Concurrent;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Network;
using Ambry.Node.Cluster;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Ambry.Server;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Node.Peers;

/// <summary>A node's connections to its peers, and its listener for theirs. Thread safe once it listens.</summary>
internal sealed class NodeNetwork
{
    /// <summary>How soon a process stops after another one has taken over its node's address.</summary>
    private static readonly LoopInterval CallBackInterval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(30));

    private readonly NodeContext _node;
    private readonly PeerIdentity _identity;
    private readonly LiveClusterMap _maps;
    private readonly NetworkServices _services;
    private readonly ConcurrentDictionary<IPeerListener, bool> _listeners = new();

    private NodeNetwork(NodeContext node, LiveClusterMap maps, PeerIdentity identity, bool listens)
    {
        _node = node;
        _identity = identity;
        _maps = maps;
        _services = new NetworkServices(
            node.Time, node.Logs.CreateLogger("Ambry.Network"), new NetworkMetrics(node.Meters!))
        {
            Pool = node.Content,
            Activity = node.Activity,
        };
        var options = new TcpPeerClientOptions
        {
            Tls = identity.Tls,
            Secrets = identity.Secrets,
            Routes = node.Options.Routes,
            Locate = id => node.Options.FindHost(id) is { } host
                ? id with { Host = host }
                : NodeAddresses.Of(maps.Current.Layout, id),
            Redirect = node.Options.Fork is { } fork ? fork.Locate : null,
            BulkConnections = node.Memory.BulkConnections,
        };
        options = Timeouts.Apply(options);

        // The other client logs and counts the peers that are down.
        var quiet = _services with { Logger = NullLogger.Instance, Metrics = null };
        IPeerConnections direct = node.Machine.Peers.Connect(options with { SmallConnections = 1 }, quiet);
        CallBacks = new CallBacks(node, node.Lifetime.Own(direct), options.Locate!);
        if (listens && node.Options.Node is not null && node.Options.Roles is not [NodeRole.Gateway])
        {
            options = options with { MayDialAsync = CallBacks.MayDialAsync };
            node.Drive("node name", CallBacks.RunOnceAsync, CallBackInterval);
        }

        Client = node.Lifetime.Own(node.Machine.Peers.Connect(options, _services));
    }

    public CallBacks CallBacks { get; }

    public IPeerConnections Client { get; }

    public IReadOnlyList<string> Warnings =>
        PeerWarnings.Of(_node.Options, [.. _listeners.Keys.SelectMany(listener => listener.UnprovenPeers)]);

    /// <summary>Answers peers that ask for this process's status report. Null while the process starts.</summary>
    public Func<bool, PeerReport>? Reporter { get; set; }

    /// <summary>Answers the audit requests of peers. Null while the process starts.</summary>
    public Func<byte[], CancellationToken, Task<PeerReport>>? Auditor { get; set; }

    private PeerTimeouts Timeouts => _node.Options.MetadataStore.PeerTimeouts;

    /// <param name="listens">False for a command on stopped folders.</param>
    /// <exception cref="StartupException">A certificate or secret cannot be used.</exception>
    public static async Task<NodeNetwork> OpenAsync(
        NodeContext node, LiveClusterMap maps, bool listens, CancellationToken token) => new(
        node,
        maps,
        await PeerIdentity.OpenAsync(
            node.Options, node.Lifetime, node.Time, node.Logs.CreateLogger("Ambry.Host.Peers"), token),
        listens);

    /// <summary>Serves a local node's peers until it closes, if it has an address for them.</summary>
    /// <exception cref="StartupException">The address cannot be used.</exception>
    public void Listen(NodeContext owner, StorageNode? blobs, IMetadataService? metadata, Func<int> nodeCount)
    {
        if (owner.Options is { Plan.HasSet: true, S3.Listen.Host: var host, Node.Port: var port })
        {
            // Each disk has a listener, so each gets the limits of a small machine.
            Listen(owner, new(host, port), blobs, metadata, nodeCount, new MemoryBudget(_node.Memory.HeapBytes));
        }
        else if (owner.Options.PeerListen is { } listen)
        {
            Listen(owner, listen, blobs, metadata, nodeCount, _node.Memory with { Disks = blobs?.Disks.Count ?? 0 });
        }
    }

    public ValueTask<PeerReport> GetReportAsync(DataNodeId node, bool hasDetails, CancellationToken token) =>
        Client.GetReportAsync(node, hasDetails, token);

    public ValueTask<PeerReport> AuditAsync(DataNodeId node, byte[] json, CancellationToken token) =>
        Client.AuditAsync(node, json, token);

    /// <summary>The smallest request that a data node of any release answers.</summary>
    public ValueTask<ClusterMapResponse> ProbeAsync(DataNodeId node, CancellationToken token) =>
        Client.GetClusterMapAsync(node, knownVersion: long.MaxValue, token);

    /// <summary>Also false for a node that is silent or runs an earlier release.</summary>
    public async ValueTask<bool> HasSameMapAsync(DataNodeId node, CancellationToken token) =>
        (await AuditAsync(node, MapHash.Request.ToArray(), token)).Json.Span
        .SequenceEqual(MapHash.AnswerFor(_maps.Current.Layout));

    /// <summary>Directs peers to other nodes, and waits until their requests finish or are aborted.</summary>
    public Task DrainAsync() =>
        Task.WhenAll(_listeners.Keys.Select(listener => listener.DrainAsync(CancellationToken.None)));

    private void Listen(
        NodeContext owner,
        ListenAddress listen,
        IPeerService? blobs,
        IMetadataService? metadata,
        Func<int> nodeCount,
        MemoryBudget memory)
    {
        PeerListenerOptions options = Timeouts.Apply(new PeerListenerOptions
        {
            Listen = listen.ToEndPoint(),
            Tls = _identity.Tls,
            Secrets = _identity.Secrets,
            Node = owner.Options.Node,
            MaxBytesInFlight = memory.PeerContentBytes,
            NodeCount = nodeCount,
            Reporter = hasDetails => Reporter?.Invoke(hasDetails) ?? new PeerReport(PeerError.Busy),
            Auditor = (json, token) => MapHash.Request.SequenceEqual(json)
                ? Task.FromResult(new PeerReport(PeerError.None, MapHash.AnswerFor(_maps.Current.Layout)))
                : CallBacks.TryAnswerAsync(json) ?? Auditor?.Invoke(json, token)
                    ?? Task.FromResult(new PeerReport(PeerError.Busy)),
        });
        IPeerListener listener =
            owner.Lifetime.Own(_node.Machine.Peers.CreateListener(options, blobs, metadata, _services));
        _listeners[listener] = true;
        owner.Lifetime.Stopping.Register(() => _listeners.TryRemove(listener, out _));
        try
        {
            listener.Start();
        }
        catch (System.Net.Sockets.SocketException fault)
        {
            throw new StartupException(
                $"cannot listen at {listen.Host}:{listen.Port} ({fault.Message}); see {ServerSettings.NodePort.Name}.",
                fault);
        }

        CallBacks.Add(owner.Options.Node!.Value, owner.Lifetime.Stopping);
        if (_node.Options.AllowsUnauthenticated && !listen.IsLoopback)
        {
            Log.PeersUnproven(_node.Logs.CreateLogger("Ambry.Host.Peers"), $"{listen.Host}:{listen.Port}");
        }
    }
}
