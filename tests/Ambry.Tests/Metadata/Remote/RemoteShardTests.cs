using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Ambry.Tests.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>Commands take effect at most once, whatever happens on their way, and find their leader.</summary>
public sealed class RemoteShardTests : IAsyncDisposable
{
    private static readonly RemoteLimits Limits =
        new(TimeSpan.FromSeconds(0.4), TimeSpan.FromSeconds(0.15), TimeSpan.FromSeconds(2))
        {
            PauseMin = TimeSpan.FromMilliseconds(1),
            PauseMax = TimeSpan.FromMilliseconds(5),
            ForwardAfter = TimeSpan.FromMilliseconds(60),
        };

    private readonly ScriptedMembers _members = new(3, 2);
    private int _next;

    private static CancellationToken Token => CancellationToken.None;

    public ValueTask DisposeAsync() => _members.DisposeAsync();

    [Fact]
    public async Task A_leader_that_nobody_knows_of_is_found_by_the_hint_of_any_member()
    {
        var shard = await OpenAsync(new SequentialIds(1));
        _members.Lead(0, _members.Names[2]);
        byte[] command = NextCommand();

        (await shard.SubmitAsync(command, Token).InTimeAsync()).Error.ShouldBe(MetadataError.None);

        _members.Shards[0].EffectsOf(command).ShouldBe(1);
        int before = _members.Calls;
        (await shard.SubmitAsync(NextCommand(), Token).InTimeAsync()).Error.ShouldBe(MetadataError.None);
        (_members.Calls - before).ShouldBe(1, "The leader is remembered.");
    }

    [Fact]
    public async Task A_search_that_a_member_cannot_decode_is_left_to_a_listing_at_once()
    {
        var shard = await OpenAsync();
        var query = new SearchQuery(new BucketId(7), new(default, default, new(), default, 1), default, Rows: 1);
        (await shard.ReadAsync(query, Token).InTimeAsync()).Error.ShouldBe(MetadataError.None);
        int before = _members.Calls;

        // A query without rows gets the answer that an earlier release gives to every search.
        var page = await shard.ReadAsync(query with { Rows = 0 }, Token).InTimeAsync();

        (page.Error, _members.Calls - before).ShouldBe((MetadataError.NotUpgraded, 1));
    }

    [Theory]
    [InlineData(nameof(WireFault.AnswerLost), 1)]
    [InlineData(nameof(WireFault.Hangs), 1)]
    [InlineData(nameof(WireFault.Garbage), 1)]
    [InlineData(nameof(WireFault.RequestLost), 0)]
    public async Task A_command_whose_fate_is_unknown_is_not_repeated(string faultName, int effects)
    {
        var fault = Enum.Parse<WireFault>(faultName);
        var shard = await OpenAsync();
        _members.Script = (_, _, request) => request is SubmitRequest ? fault : WireFault.None;
        byte[] command = NextCommand();
        int before = _members.Calls;

        (await shard.SubmitAsync(command, Token).InTimeAsync()).Error.ShouldBe(MetadataError.Unavailable);

        _members.Shards[0].EffectsOf(command).ShouldBe(effects);
        (_members.Calls - before).ShouldBe(1);
    }

    [Fact]
    public async Task A_command_that_was_certainly_not_sent_goes_to_whoever_leads_next()
    {
        var shard = await OpenAsync();
        var lost = _members.Names[0];
        _members.Script = (_, to, _) => to == lost ? WireFault.NotSent : WireFault.None;
        byte[] command = NextCommand();
        var submitted = shard.SubmitAsync(command, Token).AsTask();

        _members.Lead(0, _members.Names[1]);

        (await submitted.InTimeAsync()).Error.ShouldBe(MetadataError.None);
        _members.Shards[0].EffectsOf(command).ShouldBe(1);
    }

    [Fact]
    public async Task Without_a_leader_a_command_is_given_up_without_effect()
    {
        var shard = await OpenAsync();
        _members.Lead(0, null);
        byte[] command = NextCommand();

        (await shard.SubmitAsync(command, Token).InTimeAsync()).Error.ShouldBe(MetadataError.NoLeader);
        (await ReadAsync(shard)).Error.ShouldBe(MetadataError.NoLeader);

        _members.Shards[0].Total.ShouldBe(0);
    }

    [Fact]
    public async Task A_command_waits_through_an_election()
    {
        var shard = await OpenAsync();
        _members.Lead(0, null);
        byte[] command = NextCommand();
        int before = _members.Calls;
        var submitted = shard.SubmitAsync(command, Token).AsTask();
        await Eventually.ShouldBeTrueAsync(() => _members.Calls > before + 3, "All members were asked.");

        _members.Lead(0, _members.Names[1]);

        (await submitted.InTimeAsync()).Error.ShouldBe(MetadataError.None);
        _members.Shards[0].EffectsOf(command).ShouldBe(1);
    }

    [Fact]
    public async Task A_leader_that_hangs_is_not_called_while_the_others_elect()
    {
        var shard = await OpenAsync(directoryTime: new FakeTimeProvider());
        var hung = _members.Names[0];
        _members.Script = (_, to, _) => to == hung ? WireFault.Hangs : WireFault.None;
        (await shard.SubmitAsync(NextCommand(), Token).InTimeAsync()).Error.ShouldBe(MetadataError.Unavailable);
        _members.Lead(0, null);

        // A call to the old leader would leave the outcome unknown.
        (await shard.SubmitAsync(NextCommand(), Token).InTimeAsync()).Error.ShouldBe(MetadataError.NoLeader);
    }

    [Fact]
    public async Task Members_that_still_name_the_last_leader_cause_no_storm_of_calls()
    {
        var pause = TimeSpan.FromMilliseconds(100);
        var shard = await OpenAsync(limits: Limits with { PauseMin = pause, PauseMax = pause });
        _members.Lead(0, null);
        _members.Believe(_members.Names[1], _members.Names[0]);
        int before = _members.Calls;

        var outcomes = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => shard.SubmitAsync(NextCommand(), Token).InTimeAsync()));

        outcomes.ShouldAllBe(outcome => outcome.Error == MetadataError.NoLeader);
        (_members.Calls - before).ShouldBeLessThan(8 * 3 * 9, "Each asks three members after each pause.");
    }

    [Fact]
    public async Task Reads_are_repeated_until_somebody_answers()
    {
        var shard = await OpenAsync();
        byte[] command = NextCommand();
        (await shard.SubmitAsync(command, Token).InTimeAsync()).Error.ShouldBe(MetadataError.None);
        int faults = 0;
        _members.Script = (_, _, request) => request is ReadRequest && Interlocked.Increment(ref faults) <= 3
            ? (WireFault)(1 + (faults % 5))
            : WireFault.None;

        var page = await ReadAsync(shard);

        page.Error.ShouldBe(MetadataError.None);
        page.Rows.Count.ShouldBe(1);
        faults.ShouldBeGreaterThan(3);
    }

    [Fact]
    public async Task Others_pass_a_command_on_to_a_leader_that_cannot_be_reached()
    {
        var shard = await OpenAsync();
        _members.Script = (from, to, _) =>
            from is null && to == _members.Names[0] ? WireFault.NotSent : WireFault.None;
        byte[] command = NextCommand();

        (await shard.SubmitAsync(command, Token).InTimeAsync()).Error.ShouldBe(MetadataError.None);
        (await ReadAsync(shard)).Error.ShouldBe(MetadataError.None);

        _members.Shards[0].EffectsOf(command).ShouldBe(1);
    }

    [Fact]
    public async Task A_command_that_is_lost_when_it_is_passed_on_is_not_repeated()
    {
        var shard = await OpenAsync();
        _members.Script = (from, to, _) => to != _members.Names[0] ? WireFault.None
            : from is null ? WireFault.NotSent : WireFault.AnswerLost;
        byte[] command = NextCommand();

        (await shard.SubmitAsync(command, Token).InTimeAsync()).Error.ShouldBe(MetadataError.Unavailable);

        _members.Shards[0].EffectsOf(command).ShouldBe(1);
    }

    [Theory]
    [InlineData(MetadataError.Busy)]
    [InlineData(MetadataError.Full)]
    [InlineData(MetadataError.Unavailable)]
    public async Task What_the_shard_refuses_is_told_as_it_is(MetadataError refusal)
    {
        var shard = await OpenAsync();
        _members.Shards[0].Refusal = refusal;

        (await shard.SubmitAsync(NextCommand(), Token).InTimeAsync()).Error.ShouldBe(refusal);
    }

    [Fact]
    public async Task A_patient_step_outlasts_a_shard_that_is_busy()
    {
        var shard = await OpenAsync();
        _members.Shards[0].Refusal = MetadataError.Busy;
        byte[] command = NextCommand();
        int before = _members.Calls;
        var submitted = shard.SubmitWithRetryAsync(command).AsTask();
        await Eventually.ShouldBeTrueAsync(() => _members.Calls >= before + 2, "It is tried again.");

        _members.Shards[0].Refusal = MetadataError.None;

        (await submitted.InTimeAsync()).Error.ShouldBe(MetadataError.None);
        _members.Shards[0].EffectsOf(command).ShouldBe(1);
    }

    [Fact]
    public async Task The_own_process_is_asked_without_a_message_while_it_leads()
    {
        var local = new LocalMember(_members, 0);
        var shard = await OpenAsync(local: local);
        int before = _members.Calls;

        (await shard.SubmitAsync(NextCommand(), Token).InTimeAsync()).Error.ShouldBe(MetadataError.None);
        (await ReadAsync(shard)).Error.ShouldBe(MetadataError.None);
        _members.Calls.ShouldBe(before);

        _members.Lead(0, _members.Names[1]);
        (await shard.SubmitAsync(NextCommand(), Token).InTimeAsync()).Error.ShouldBe(MetadataError.None);
        _members.Calls.ShouldBeGreaterThan(before);
    }

    [Fact]
    public async Task Cancelling_counts_only_while_nothing_was_sent()
    {
        var shard = await OpenAsync();
        using var stop = new CancellationTokenSource();
        _members.Script = (_, _, request) =>
        {
            if (request is SubmitRequest)
            {
                stop.Cancel();
            }

            return WireFault.None;
        };
        byte[] command = NextCommand();

        (await shard.SubmitAsync(command, stop.Token).InTimeAsync()).Error.ShouldBe(MetadataError.None);
        _members.Shards[0].EffectsOf(command).ShouldBe(1);

        byte[] late = NextCommand();
        await Should.ThrowAsync<OperationCanceledException>(() => shard.SubmitAsync(late, stop.Token).AsTask());
        _members.Shards[0].EffectsOf(late).ShouldBe(0);
    }

    [Fact]
    public async Task Whatever_happens_no_command_takes_effect_twice_and_none_that_was_answered_is_missing()
    {
        int seed = TestSeed.Value;
        var random = new Random(seed);
        var shard = await OpenAsync(new SequentialIds(seed));
        var gate = new Lock();
        _members.Script = (_, _, _) =>
        {
            lock (gate)
            {
                return random.Next(3) > 0 ? WireFault.None : (WireFault)random.Next(6);
            }
        };
        using var stop = new CancellationTokenSource();
        var elections = Task.Run(() => ElectAsync(random, gate, stop.Token));
        var known = new Dictionary<MetadataError, int>();

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(SubmitSomeAsync)));
        await stop.CancelAsync();
        await elections.InTimeAsync();

        known.GetValueOrDefault(MetadataError.None).ShouldBeGreaterThan(0, $"seed {seed}");

        async Task SubmitSomeAsync()
        {
            for (int i = 0; i < 15; i++)
            {
                byte[] command = NextCommand();
                var outcome = await shard.SubmitAsync(command, Token).InTimeAsync();
                int effects = _members.Shards[0].EffectsOf(command);
                lock (gate)
                {
                    known[outcome.Error] = known.GetValueOrDefault(outcome.Error) + 1;
                }

                ExpectEffects(outcome.Error, effects, seed);
            }
        }
    }

    private static void ExpectEffects(MetadataError error, int effects, int seed)
    {
        switch (error)
        {
            case MetadataError.None:
                effects.ShouldBe(1, $"seed {seed}");
                break;
            case MetadataError.NoLeader:
                effects.ShouldBe(0, $"seed {seed}");
                break;
            default:
                error.ShouldBe(MetadataError.Unavailable, $"seed {seed}");
                effects.ShouldBeLessThanOrEqualTo(1, $"seed {seed}");
                break;
        }
    }

    /// <summary>Changes who leads, again and again.</summary>
    private async Task ElectAsync(Random random, Lock gate, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            lock (gate)
            {
                int leader = random.Next(4);
                _members.Lead(0, leader < 3 ? _members.Names[leader] : null);
            }

            await Task.Yield();
        }
    }

    /// <summary>
    /// A timer's callback may be on its way when the timer is disposed. What it throws ends the process.
    /// </summary>
    [Fact]
    public async Task A_limit_that_passes_as_the_call_ends_harms_nobody()
    {
        var time = new LateTimers();
        var directory = new MetadataDirectory([_members.Names[0]], RunningTime.Instance, NullLogger.Instance);
        var caller = new MemberCaller(
            directory, _members.ClientOf(null), Limits, new SequentialIds(1), time, NullLogger.Instance);
        var read = new ReadRequest(0, MayForward: false, new GetQuery(null, StateKeys.NextBucket));

        await caller.CallMemberAsync(_members.Names[0], read, TimeSpan.FromMinutes(1), Token).InTimeAsync();

        time.Fire().ShouldBePositive();
    }

    private static async Task<ShardPage> ReadAsync(RemoteShard shard)
    {
        var query = new ScanQuery(
            null, StateKeys.Table(StateKeys.BucketTable), StateKeys.Table(StateKeys.BucketTable + 1), 1);
        return await shard.ReadAsync(query, Token).InTimeAsync();
    }

    /// <summary>Of a process that knows all members, and who leads at this moment.</summary>
    private async Task<RemoteShard> OpenAsync(
        SequentialIds? ids = null,
        ILocalMember? local = null,
        RemoteLimits? limits = null,
        TimeProvider? directoryTime = null)
    {
        var directory = new MetadataDirectory(
            [_members.Names[0]], directoryTime ?? RunningTime.Instance, NullLogger.Instance);
        var caller = new MemberCaller(
            directory,
            _members.ClientOf(null),
            limits ?? Limits,
            ids ?? new SequentialIds(1),
            RunningTime.Instance,
            NullLogger.Instance);
        var poll = new MemberPoll(caller, TimeSpan.FromSeconds(1), NullLogger.Instance);
        await poll.RunOnceAsync(Token);
        return new RemoteShard(0, caller, local, TimeSpan.FromSeconds(1));
    }

    private byte[] NextCommand() => CommandCodec.Encode(new CreateBucketCommand(
        $"b{Interlocked.Increment(ref _next)}", "owner", "region", 1, MetadataSamples.Time));

    private sealed class LocalMember(ScriptedMembers members, int self) : ILocalMember
    {
        public IShard? FindLed(int shard) =>
            members.LeaderOf(shard) == members.Names[self] ? members.Shards[shard] : null;
    }

    /// <summary>All of its timers come late: after whoever made them has let go of them.</summary>
    private sealed class LateTimers : TimeProvider
    {
        private readonly List<Action> _callbacks = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _callbacks.Add(() => callback(state));
            return base.CreateTimer(static _ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public int Fire()
        {
            _callbacks.ForEach(callback => callback());
            return _callbacks.Count;
        }
    }
}
