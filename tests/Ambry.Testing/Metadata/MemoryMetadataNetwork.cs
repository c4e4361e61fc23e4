using System.Collections.Concurrent;
using Ambry.Protocol;

namespace Ambry.Testing.Metadata;

/// <summary>
/// Members of a mapping in one process: requests are calls and streams are pipes. Links can be cut, which breaks what
/// is
/// open, and a node can hang: then nothing it was sent and nothing it sends arrives until it is let go. Thread safe.
/// </summary>
internal sealed class MemoryMetadataNetwork
{
    private readonly ConcurrentDictionary<DataNodeId, IMetadataService> _services = new();
    private readonly ConcurrentDictionary<MemoryLink, bool> _links = new();
    private readonly ConcurrentDictionary<(DataNodeId From, DataNodeId To), bool> _cut = new();
    private readonly ConcurrentDictionary<DataNodeId, TaskCompletionSource> _hung = new();

    /// <summary>Called when a request was answered, before whoever asked has the answer.</summary>
    public Action<DataNodeId, DataNodeId, ReadOnlyMemory<byte>>? Answered { get; set; }

    /// <summary>Requests to a node that do not reach it.</summary>
    public Func<DataNodeId, ReadOnlyMemory<byte>, bool>? Refuses { get; set; }

    public IMetadataClient ClientOf(DataNodeId node) => new Client(this, node);

    public void Attach(DataNodeId node, IMetadataService service) => _services[node] = service;

    /// <summary>The node is gone: its connections break and new ones are refused.</summary>
    public void Detach(DataNodeId node)
    {
        _services.TryRemove(node, out _);
        Break(link => link.Touches(node));
    }

    public void Cut(DataNodeId one, DataNodeId other)
    {
        _cut[(one, other)] = true;
        _cut[(other, one)] = true;
        Break(link => link.Touches(one) && link.Touches(other));
    }

    public void Heal(DataNodeId one, DataNodeId other)
    {
        _cut.TryRemove((one, other), out _);
        _cut.TryRemove((other, one), out _);
    }

    public void Isolate(DataNodeId node)
    {
        foreach (var other in _services.Keys.Where(other => other != node))
        {
            Cut(node, other);
        }
    }

    public void Rejoin(DataNodeId node)
    {
        foreach (var (from, to) in _cut.Keys.Where(pair => pair.From == node || pair.To == node))
        {
            _cut.TryRemove((from, to), out _);
        }
    }

    public void Hang(DataNodeId node) =>
        _hung.TryAdd(node, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    public void Resume(DataNodeId node)
    {
        if (_hung.TryRemove(node, out var gate))
        {
            gate.TrySetResult();
        }
    }

    internal async ValueTask PassAsync(DataNodeId from, DataNodeId to, CancellationToken token)
    {
        while (_hung.TryGetValue(from, out var gate) || _hung.TryGetValue(to, out gate))
        {
            await gate.Task.WaitAsync(token);
        }
    }

    private void Break(Func<MemoryLink, bool> which)
    {
        foreach (var link in _links.Keys.Where(which))
        {
            link.Close();
        }
    }

    private async ValueTask<IMetadataService> ReachAsync(DataNodeId from, DataNodeId to, CancellationToken token)
    {
        await PassAsync(from, to, token);
        return !_cut.ContainsKey((from, to)) && _services.TryGetValue(to, out var service)
            ? service
            : throw new IOException($"{to} cannot be reached from {from}.");
    }

    private async ValueTask<Stream> OpenAsync(DataNodeId from, DataNodeId to, int channel, CancellationToken token)
    {
        var service = await ReachAsync(from, to, token);
        var link = new MemoryLink(this, from, to);
        _links[link] = true;
        _ = Task.Run(() => ServeAsync(service, channel, link), CancellationToken.None);
        return link.Near;
    }

    private async Task ServeAsync(IMetadataService service, int channel, MemoryLink link)
    {
        try
        {
            await service.ServeStreamAsync(channel, link.Far, CancellationToken.None);
        }
        finally
        {
            link.Close();
            _links.TryRemove(link, out _);
        }
    }

    private sealed class Client(MemoryMetadataNetwork network, DataNodeId self) : IMetadataClient
    {
        public async ValueTask<MetadataAnswer> CallMetadataAsync(
            DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
        {
            try
            {
                var service = await network.ReachAsync(self, node, token);
                if (network.Refuses?.Invoke(node, request) == true)
                {
                    throw new IOException("The request is refused.");
                }

                var answer = await service.CallMetadataAsync(request.ToArray(), token);
                await network.PassAsync(node, self, token);
                network.Answered?.Invoke(self, node, request);
                return answer;
            }
            catch (IOException)
            {
                return new MetadataAnswer(PeerError.ReplicaUnavailable, default, WasSent: false);
            }
        }

        public ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token) =>
            network.OpenAsync(self, node, channel, token);
    }
}
