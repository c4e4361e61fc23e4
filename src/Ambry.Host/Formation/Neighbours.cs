using System.Collections.Concurrent;
using System.Security.Cryptography;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Ambry.Protocol;

namespace Ambry.Host.Formation;

/// <summary>
/// Asks the other machines of a cluster where their nodes are, and whether this machine's folders are outdated. The
/// root keys prove both sides, so this works without the metadata store and the cluster secret. A machine is asked
/// until it serves, and again after it has restarted. Thread safe.
/// </summary>
internal sealed class Neighbours
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>A hung machine delays a start by this. A later answer makes the server open anew.</summary>
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(3);

    /// <summary>Outlasts a dead first name server, and ends before the caller gives up.</summary>
    private static readonly TimeSpan CallBackPatience = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<DataNodeId, string> _hosts = new();

    // By machine: the mark of its last request, and the marks of both sides when it last needed no more questions.
    private readonly ConcurrentDictionary<string, string> _marks = new();
    private readonly ConcurrentDictionary<string, (string Theirs, string Own)> _settled = new();
    private readonly string _run = RandomNumberGenerator.GetHexString(16);
    private readonly long _startedAt = TimeProvider.System.GetTimestamp();
    private readonly LineOptions _line;
    private readonly RootKeyExchange _exchange;
    private volatile string[] _shunned = [];

    public Neighbours(LineOptions line, RootKeyExchange exchange, MachineFormation formation)
    {
        (_line, _exchange) = (line, exchange);
        line.Line.Machines.ToList().ForEach(machine => _marks[machine.Name] = "");
        formation.Asked += request => _marks[request.Machine] = request.Mark ?? "";
    }

    /// <summary>Returns the newest map, which has the known name of each node's machine; null without one.</summary>
    public Func<ClusterLayout?> FindMap { get; set; } = () => null;

    /// <summary>Never asks these hosts. The map of a new fork still names those of the original.</summary>
    /// <exception cref="StartupException">The URLs name one of them.</exception>
    public void Shun(string[] hosts) =>
        _shunned = _line.Line.Machines.FirstOrDefault(machine => hosts.Contains(machine.Host)) is { } original
            ? throw new StartupException($"the folders are a fork, but the URLs name {original.Host} of the original.")
            : hosts;

    /// <inheritdoc cref="ServerOptions.FindHost"/>
    public string? FindHost(DataNodeId node) => _hosts.GetValueOrDefault(node);

    public void Note(IEnumerable<DataNodeId> nodes, string host) => nodes.ToList().ForEach(node => _hosts[node] = host);

    /// <summary>Asks all machines, and returns those that run as a part of this store.</summary>
    /// <param name="more">The names of machines that the line does not have.</param>
    /// <param name="isNeeded">Whether the start cannot go on without an answer.</param>
    public Task<Neighbour[]> AskAllAsync(
        SetRoster roster, IEnumerable<string> more, bool isNeeded, CancellationToken token) =>
        AskAsync(roster, _marks.Keys.Union(more), isNeeded ? Patience : StartPatience, token);

    /// <summary>Asks the machines that may have news.</summary>
    public async Task<Neighbour[]> AskUnsettledAsync(SetRoster roster, CancellationToken token)
    {
        string own = MarkOf(roster);
        var open = _marks.Where(mark => _settled.GetValueOrDefault(mark.Key) != (mark.Value, own)).ToDictionary();
        Neighbour[] answers = await AskAsync(roster, open.Keys, Patience, token);
        foreach ((LineMachine machine, FormedMachine state) in answers)
        {
            if (state.Epoch == roster.Epoch && (state.Serves || state.Disks is null))
            {
                _settled[machine.Name] = (open[machine.Name], own);
            }
        }

        return answers;
    }

    /// <summary>Returns null if the machine has stopped meanwhile.</summary>
    public async Task<StoreSeed?> FetchSeedAsync(LineMachine machine, CancellationToken token) =>
        await TryAskAsync(machine, new(_line.Self.Name, WantsSeed: true), Patience, token) is { Seed: { } seed }
            ? ClusterSeeds.ToStore(seed)
            : null;

    /// <summary>Asks a machine that waits for an answer itself. Returns null if it is silent.</summary>
    public Task<FormationReply?> CallBackAsync(LineMachine machine, CancellationToken token) =>
        TryAskAsync(machine, new(_line.Self.Name, WantsSeed: false), CallBackPatience, token);

    private string MarkOf(SetRoster roster) => $"{_run} {roster.Disks.Sum(disk => (long)disk.Generation)}";

    private async Task<Neighbour[]> AskAsync(
        SetRoster roster, IEnumerable<string> names, TimeSpan patience, CancellationToken token)
    {
        var request = new FormationRequest(_line.Self.Name, WantsSeed: false) { Mark = MarkOf(roster) };
        Neighbour?[] answers = await Task.WhenAll(
            names.Except([_line.Self.Name]).Select(LineMachine.FromName).OfType<LineMachine>().Select(AskOneAsync));
        return [.. answers.OfType<Neighbour>()];

        async Task<Neighbour?> AskOneAsync(LineMachine machine)
        {
            // An outdated answer of a name server may lead to another machine.
            if (await TryAskAsync(machine, request, patience, token) is not { Formed: { } state } reply
                || reply.Machine != machine.Name || state.Cluster != roster.StoreId.ToString())
            {
                return null;
            }

            DataNodeId[] nodes = [.. (state.Disks ?? []).Select(disk => disk.Node).Except(roster.Nodes)];
            var neighbour = new Neighbour(machine, state);
            if (await IsCopyAsync(neighbour, nodes, token))
            {
                return null;
            }

            Note(nodes, machine.Host);
            return neighbour;
        }
    }

    /// <summary>
    /// A machine with the nodes of another is that machine under a new name, unless the other still answers, or this
    /// machine was started after it with URLs that keep the other's name.
    /// </summary>
    private async Task<bool> IsCopyAsync(Neighbour other, DataNodeId[] nodes, CancellationToken token)
    {
        bool isEarlier = other.State.UptimeMillis > TimeProvider.System.GetElapsedTime(_startedAt).TotalMilliseconds;
        IEnumerable<string> names = FindMap() is { } layout ? ClusterSeeds.MachinesOf(layout, nodes) : [];
        foreach (string name in names.Except([other.Machine.Name]))
        {
            if (isEarlier && IsListed(name) && !IsListed(other.Machine.Name))
            {
                return true;
            }

            // No machine asks itself, so a request under its own name starts no questions there.
            FormationReply? reply = await TryAskAsync(
                LineMachine.FromName(name)!, new(name, WantsSeed: false), StartPatience, token);
            if (reply is { Formed: { } known } && reply.Machine == name && known.Cluster == other.State.Cluster
                && known.Disks?.Any(disk => nodes.Contains(disk.Node)) == true)
            {
                return true;
            }
        }

        return false;
    }

    private bool IsListed(string name) => _line.Line.Machines.Any(listed => listed.Name == name);

    private async Task<FormationReply?> TryAskAsync(
        LineMachine machine, FormationRequest request, TimeSpan patience, CancellationToken token)
    {
        if (_shunned.Contains(machine.Host))
        {
            return null;
        }

        bool isUnlisted = !IsListed(machine.Name);
        using var client = new FormationClient(_line.Line with { Machines = [machine] }, _exchange, isUnlisted);
        using var limit = new CancellationTokenSource(patience, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            return await client.AskAsync(machine, request, either.Token);
        }
        catch (Exception fault) when (fault is IOException
            || (fault is OperationCanceledException && !token.IsCancellationRequested))
        {
            // The status reports a silent machine.
            return null;
        }
    }
}

/// <summary>The answer of a running machine of the same store. Immutable.</summary>
internal sealed record Neighbour(LineMachine Machine, FormedMachine State)
{
    /// <summary>Whether it runs on a copy of the roster's disks, or on their originals.</summary>
    public bool IsTwinOf(SetRoster roster) => State.Disks?.Any(disk => roster.Nodes.Contains(disk.Node)) == true;

    /// <summary>The disks that have served in the place of the roster's disks since.</summary>
    public IEnumerable<KnownDisk> SuccessorsOf(SetRoster roster) => (State.Others ?? [])
        .Where(disk => State.Epoch == roster.Epoch && disk.Generation > roster.Find(disk.Node)?.Generation);
}
