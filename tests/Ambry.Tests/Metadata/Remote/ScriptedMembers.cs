using System.Collections.Concurrent;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>What happens to a request on its way.</summary>
internal enum WireFault
{
    None,

    /// <summary>The node cannot be reached; nothing is sent, and that is known.</summary>
    NotSent,

    /// <summary>It is sent and never arrives.</summary>
    RequestLost,

    /// <summary>It takes effect, but its answer does not come back.</summary>
    AnswerLost,

    /// <summary>It takes effect, and then nothing comes until the caller gives up.</summary>
    Hangs,

    /// <summary>It takes effect, and what comes back is no answer.</summary>
    Garbage,
}

/// <summary>
/// Members of a mapping without consensus between them: their shards are the same objects, and a table says who leads.
/// What happens to each request is scripted, and every command that takes effect is counted. Thread safe.
/// </summary>
internal sealed class ScriptedMembers : IAsyncDisposable
{
    private readonly DataNodeId?[] _leaders;
    private readonly ConcurrentDictionary<DataNodeId, DataNodeId> _beliefs = new();
    private readonly MetadataService[] _services;
    private readonly CountingShard[] _shards;
    private int _calls;

    public ScriptedMembers(int members, int shards)
    {
        Names = [.. Enumerable.Range(1, members).Select(number => new DataNodeId($"m{number}", 7000))];
        _leaders = [.. Enumerable.Range(0, shards).Select(shard => (DataNodeId?)Names[shard % members])];
        Terms = new long[shards];
        var limits = ShardLimits.From(new MetadataOptions());
        _shards =
        [
            .. Enumerable.Range(0, shards).Select(number => new CountingShard(new Shard(
                number,
                new MemoryShardState(isDurable: true),
                new MemoryShardLog(),
                BucketCache,
                limits,
                NullLogger.Instance))),
        ];
        BucketCache.Changes.Restart(0);
        foreach (var shard in _shards)
        {
            shard.Start();
        }

        _services =
        [
            .. Names.Select(name => new MetadataService(new MetadataServiceSetup(
                name,
                [.. Enumerable.Range(0, shards).Select(shard => new Member(this, name, shard))],
                BucketCache.Changes,
                ClientOf(name),
                TimeProvider.System,
                NullLogger.Instance))),
        ];
    }

    public IReadOnlyList<DataNodeId> Names { get; }

    /// <summary>Of all members: they share it, as they share the shards.</summary>
    public BucketCache BucketCache { get; } = new();

    public long[] Terms { get; }

    /// <summary>From, to and request; from is null for a gateway.</summary>
    public Func<DataNodeId?, DataNodeId, MetadataRequest, WireFault> Script { get; set; } =
        (_, _, _) => WireFault.None;

    /// <summary>Calls of gateways and of members.</summary>
    public int Calls => Volatile.Read(ref _calls);

    public IReadOnlyList<CountingShard> Shards => _shards;

    public MetadataService ServiceOf(int member) => _services[member];

    public void Lead(int shard, DataNodeId? leader)
    {
        lock (_leaders)
        {
            _leaders[shard] = leader;
            Terms[shard]++;
        }
    }

    /// <summary>From now on a member names this leader for every shard, whoever leads.</summary>
    public void Believe(DataNodeId member, DataNodeId leader) => _beliefs[member] = leader;

    public DataNodeId? LeaderOf(int shard)
    {
        lock (_leaders)
        {
            return _leaders[shard];
        }
    }

    /// <param name="from">Null for a gateway.</param>
    public IMetadataClient ClientOf(DataNodeId? from) => new Client(this, from);

    public async ValueTask DisposeAsync()
    {
        foreach (var shard in _shards)
        {
            await shard.DisposeAsync();
        }
    }

    private sealed class Client(ScriptedMembers members, DataNodeId? from) : IMetadataClient
    {
        public async ValueTask<MetadataAnswer> CallMetadataAsync(
            DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
        {
            Interlocked.Increment(ref members._calls);
            int index = members.Names.ToList().IndexOf(node);
            var fault = index < 0
                ? WireFault.NotSent
                : members.Script(from, node, MetadataRequestCodec.TryDecode(request)!);
            if (fault is WireFault.NotSent or WireFault.RequestLost)
            {
                return new MetadataAnswer(PeerError.Unreachable, default, fault == WireFault.RequestLost);
            }

            var answer = await members._services[index].CallMetadataAsync(request.ToArray(), token);
            switch (fault)
            {
                case WireFault.AnswerLost:
                    return new MetadataAnswer(PeerError.Unreachable, default);
                case WireFault.Hangs:
                    await new TaskCompletionSource().Task.WaitAsync(token);
                    return answer;
                case WireFault.Garbage:
                    return new MetadataAnswer(PeerError.None, new byte[] { 1, 2, 3 });
                default:
                    return answer;
            }
        }

        public ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token) =>
            throw new IOException("No streams here.");
    }

    private sealed class Member(ScriptedMembers members, DataNodeId self, int number) : IMemberShard
    {
        public IShard Shard => members._shards[number];

        public bool IsLeader => members.LeaderOf(number) == self;

        public DataNodeId? Leader => members._beliefs.TryGetValue(self, out var leader)
            ? leader
            : members.LeaderOf(number);

        public MetadataShardStatus Status() => new(
            number,
            IsLeader ? MetadataRole.Leader : MetadataRole.Follower,
            members.Terms[number],
            Leader,
            1,
            1,
            1,
            1,
            0,
            members.Names);

        public ValueTask<MetadataError> AddMemberAsync(DataNodeId member, CancellationToken token) =>
            ValueTask.FromResult(MetadataError.None);

        public ValueTask<MetadataError> PromoteAsync(PromotionRequest request, CancellationToken token) =>
            ValueTask.FromResult(MetadataError.None);

        public ValueTask<MetadataError> RemoveMemberAsync(DataNodeId member, CancellationToken token) =>
            ValueTask.FromResult(MetadataError.None);

        public ValueTask LeaveElectionToAsync(DataNodeId winner, CancellationToken token) => ValueTask.CompletedTask;

        public ValueTask<MetadataError> GiveLeadershipAsync(DataNodeId? to, CancellationToken token)
        {
            members.Lead(number, to);
            return ValueTask.FromResult(MetadataError.None);
        }
    }
}

/// <summary>A shard that counts how often each command takes effect, by its bytes. Thread safe.</summary>
internal sealed class CountingShard(Shard shard) : IShard
{
    private readonly ConcurrentDictionary<string, int> _effects = new();

    public int Number => shard.Number;

    public bool IsOpen => shard.IsOpen;

    /// <summary>When set, commands are answered with it and have no effect.</summary>
    public MetadataError Refusal { get; set; }

    public int Total => _effects.Values.Sum();

    public int EffectsOf(ReadOnlyMemory<byte> command) =>
        _effects.GetValueOrDefault(Convert.ToHexString(command.Span));

    public void Start() => shard.Start();

    public async ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token)
    {
        if (Refusal != MetadataError.None)
        {
            return new CommandOutcome(Refusal);
        }

        _effects.AddOrUpdate(Convert.ToHexString(command.Span), 1, (_, count) => count + 1);
        return await shard.SubmitAsync(command.ToArray(), token);
    }

    public ValueTask<CommandOutcome> SubmitWithRetryAsync(ReadOnlyMemory<byte> command) =>
        SubmitAsync(command, CancellationToken.None);

    public ValueTask<ShardPage> ReadAsync(ShardQuery query, CancellationToken token) =>
        Refusal == MetadataError.None
            ? shard.ReadAsync(query, token)
            : ValueTask.FromResult(ShardPage.Refused(Refusal));

    public ValueTask DisposeAsync() => shard.DisposeAsync();
}
