using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Ambry.Configuration;
using Ambry.Network;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Peers;

/// <summary>
/// Keeps a copy of a node's folders away from the original's peers. A process sends a peer no other request until that
/// peer has called it back under its node's name, and it stops if the name leads to another process. The rules:
/// docs/adr/0151-a-copy-is-not-the-original.md. Thread safe.
/// </summary>
/// <param name="client">Dials without this check.</param>
/// <param name="locate">Returns the present address of a node.</param>
internal sealed partial class CallBacks(
    NodeContext process, IPeerConnections client, Func<DataNodeId, DataNodeId> locate)
{
    /// <summary>Nodes that start together reach each other sooner, and log nothing.</summary>
    private static readonly TimeSpan LogAfter = TimeSpan.FromSeconds(10);

    /// <summary>A node opens its Raft member, which dials at once, shortly before it listens.</summary>
    private static readonly TimeSpan ListenLimit = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = process.Logs.CreateLogger("Ambry.Host.Peers");
    private readonly TaskCompletionSource _listens = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<DataNodeId, bool> _names = new();
    private readonly ConcurrentDictionary<string, bool> _nonces = new();

    // By peer: the address at which it has admitted this process, and since when it fails to call back.
    private readonly ConcurrentDictionary<DataNodeId, DataNodeId> _admitted = new();
    private readonly ConcurrentDictionary<DataNodeId, long> _unreached = new();
    private int _turn;

    private enum Reached
    {
        Nobody,
        ThisProcess,
        AnotherProcess,
        EarlierRelease,
    }

    private TimeSpan CallLimit => 2 * process.Options.MetadataStore.PeerTimeouts.Answer;

    /// <summary>Notes that a node of this process listens until the token is cancelled.</summary>
    public void Add(DataNodeId name, CancellationToken closing)
    {
        _names[name] = true;
        closing.Register(() => _names.TryRemove(name, out _));
        _listens.TrySetResult();
    }

    /// <summary>Whether this process may send requests to a peer now.</summary>
    public async ValueTask<bool> MayDialAsync(DataNodeId peer)
    {
        DataNodeId address = locate(peer);
        if (process.Refusal.Task.IsCompleted || _admitted.GetValueOrDefault(peer) == address)
        {
            return !process.Refusal.Task.IsCompleted;
        }

        await _listens.Task.WaitAsync(ListenLimit, process.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A machine whose disks have all failed still serves S3 from the others.
        bool isAdmitted = _names.Keys.Take(1).ToArray() is [var name]
            ? await CheckAsync(peer, name)
            : !_admitted.IsEmpty;
        if (isAdmitted)
        {
            _admitted[peer] = address;
            _unreached.TryRemove(peer, out _);
        }

        return isAdmitted;
    }

    /// <summary>Asks one peer again, because another process may have the name by now. Not reentrant.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (_admitted.Keys.ToArray() is [_, ..] peers && _names.Keys.Take(1).ToArray() is [var name]
            && !await CheckAsync(peers[_turn % peers.Length], name).WaitAsync(token))
        {
            _turn = (_turn + 1) % peers.Length;
        }

        return 0;
    }

    /// <summary>For a command on stopped folders, which does not listen.</summary>
    /// <exception cref="StartupException">A process answers under one of the names.</exception>
    public async Task RequireSilentAsync(IEnumerable<DataNodeId> names)
    {
        foreach ((DataNodeId name, Task<Reached> call) in names.Select(name => (name, CallAsync(name, null))).ToList())
        {
            if (await call is Reached.AnotherProcess or Reached.EarlierRelease)
            {
                throw new StartupException(Describe(name));
            }
        }
    }

    /// <summary>Returns null for another request of the audit message.</summary>
    public Task<PeerReport>? TryAnswerAsync(byte[] json)
    {
        if (json.Length > 512 || RequestPattern().Match(Encoding.ASCII.GetString(json)) is not { Success: true } match)
        {
            return null;
        }

        string nonce = match.Groups[1].Value;
        if (!PeerRoutes.TryNode(match.Groups[3].Value, out DataNodeId name))
        {
            return Task.FromResult(new PeerReport(PeerError.BadRequest));
        }

        // An outdated address may lead to another node, and only the secret's handshake would notice that.
        return match.Groups[2].Value == "callBack"
            ? CallBackAsync(name, nonce)
            : Task.FromResult(
                Answer(_nonces.ContainsKey(nonce) ? "true" : _names.ContainsKey(name) ? "false" : "null"));
    }

    [GeneratedRegex("""^\{"nonce":"([0-9a-f]{32})","(node|callBack)":"([\w.:%\[\]-]{3,261})"\}\z""")]
    private static partial Regex RequestPattern();

    private static PeerReport Answer(string json) => new(PeerError.None, Encoding.ASCII.GetBytes(json));

    private static string Describe(DataNodeId name) =>
        $"another process runs as the node {name}, so these folders are a copy of its folders. Give them an identity "
        + "of their own with 'ambry fork', or stop the other process if that one is the copy.";

    private async Task<bool> CheckAsync(DataNodeId peer, DataNodeId name)
    {
        Reached? reached = await AskAsync(peer, name);
        if (reached == Reached.EarlierRelease)
        {
            // That release cannot call back, so the name is tried from here.
            reached = await CallAsync(name, null) is Reached.AnotherProcess or Reached.EarlierRelease
                ? Reached.AnotherProcess
                : IsExpected(peer, name) ? Reached.ThisProcess : Reached.Nobody;
        }

        if (reached == Reached.AnotherProcess)
        {
            process.Refusal.TrySetResult(Describe(name));
        }

        long now = process.Time.GetTimestamp();
        if (reached == Reached.Nobody && !_admitted.ContainsKey(peer)
            && _unreached.GetOrAdd(peer, now) is not long.MaxValue and var since
            && process.Time.GetElapsedTime(since, now) >= LogAfter && _unreached.TryUpdate(peer, long.MaxValue, since))
        {
            Log.NotCalledBack(_logger, peer, name);
        }

        return reached == Reached.ThisProcess;
    }

    /// <summary>A machine with another host than its nodes' names keeps to the machines that its URLs name.</summary>
    private bool IsExpected(DataNodeId peer, DataNodeId name) => process.Options.Line is not var (line, self)
        || name.Host == self.Host || process.Options.FindHost(peer) is not null
        || line.Machines.Any(machine => machine.Host == locate(peer).Host);

    /// <summary>Returns null if the peer itself does not answer.</summary>
    private async Task<Reached?> AskAsync(DataNodeId peer, DataNodeId name)
    {
        PeerReport reply = await SendAsync(peer, null, $",\"callBack\":\"{name}\"", 2 * CallLimit);
        return reply.Error is PeerError.None or PeerError.BadRequest ? Read(reply) : null;
    }

    private async Task<PeerReport> CallBackAsync(DataNodeId name, string nonce) =>
        Answer(await CallAsync(name, nonce) switch
        {
            Reached.ThisProcess => "true",
            Reached.Nobody => "null",
            _ => "false",
        });

    private async Task<Reached> CallAsync(DataNodeId name, string? nonce) =>
        Read(await SendAsync(name, nonce, $",\"node\":\"{name}\"", CallLimit));

    private static Reached Read(PeerReport reply) => reply.Error switch
    {
        PeerError.BadRequest => Reached.EarlierRelease,
        PeerError.None when reply.Json.Span.SequenceEqual("true"u8) => Reached.ThisProcess,
        PeerError.None when reply.Json.Span.SequenceEqual("false"u8) => Reached.AnotherProcess,
        _ => Reached.Nobody,
    };

    /// <param name="nonce">Null for a new one, which this process recognises until the call ends.</param>
    private async Task<PeerReport> SendAsync(DataNodeId node, string? nonce, string more, TimeSpan limit)
    {
        string own = RandomNumberGenerator.GetHexString(32, lowercase: true);
        _nonces[own] = true;
        using var late = new CancellationTokenSource(limit, process.Time);
        try
        {
            byte[] json = Encoding.ASCII.GetBytes($"{{\"nonce\":\"{nonce ?? own}\"{more}}}");
            return await client.AuditAsync(node, json, late.Token);
        }
        catch (OperationCanceledException)
        {
            return new PeerReport(PeerError.Unreachable);
        }
        finally
        {
            _nonces.TryRemove(own, out _);
        }
    }
}
