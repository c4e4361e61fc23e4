using Ambry.Testing.Network;

namespace Ambry.Faults.Local;

/// <summary>
/// A relay for every connection between nodes, so that a node can be isolated without network privileges. Not thread
/// safe.
/// </summary>
internal sealed class LocalLinks : IAsyncDisposable
{
    private readonly List<(string From, string To, LinkRelay Relay)> _relays = [];

    /// <summary>Adds a link from one node to another and returns the relay's port.</summary>
    public int Add(string from, string to, int port)
    {
        var relay = new LinkRelay(port);
        _relays.Add((from, to, relay));
        return relay.Port;
    }

    /// <summary>Sets all links of a node with the others, both ways.</summary>
    public void Set(string node, LinkState state)
    {
        foreach ((string from, string to, LinkRelay relay) in _relays)
        {
            if (from == node || to == node)
            {
                relay.Set(state);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach ((_, _, LinkRelay relay) in _relays)
        {
            await relay.DisposeAsync();
        }
    }
}
