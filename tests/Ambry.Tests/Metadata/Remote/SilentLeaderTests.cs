using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Ambry.Testing.Peers;
using Ambry.Tests.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>The leader of shard 0 shares its machine with another disk.</summary>
public sealed class SilentLeaderTests : IAsyncLifetime
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly byte[] Command =
        CommandCodec.Encode(new CreateBucketCommand("bucket", "owner", "region", 1, MetadataSamples.Time));

    private readonly ScriptedMembers _members = new(3, 1);
    private readonly FakeTimeProvider _time = new();
    private readonly MachineLiveness _machines;
    private readonly MemberPoll _poll;
    private readonly RemoteShard _shard;
    private int _waits;

    public SilentLeaderTests()
    {
        _machines = new MachineLiveness(_time, node => node with { Port = 1 });
        var caller = new MemberCaller(
            new MetadataDirectory(_members.Names, _time, NullLogger.Instance, _machines),
            _members.ClientOf(null),
            new RemoteLimits(5 * Second, 2 * Second, 15 * Second),
            new SequentialIds(1),
            _time,
            NullLogger.Instance);
        _poll = new MemberPoll(caller, Second, NullLogger.Instance);
        _shard = new RemoteShard(0, caller, local: null, 4 * Second);
    }

    private DataNodeId Leader => _members.Names[0];

    private DataNodeId OtherDisk => Leader with { Port = 1 };

    public async Task InitializeAsync()
    {
        await _poll.RunOnceAsync(default);
        _time.Advance(Second);
    }

    public async Task DisposeAsync() => await _members.DisposeAsync();

    [Fact]
    public async Task The_poll_finds_the_whole_machine_silent_and_takes_that_back_at_its_first_answer()
    {
        Hang<StatusRequest>();
        ValueTask round = _poll.RunOnceAsync(default);
        _time.Advance(Second);
        await round.AsTask().InTimeAsync();
        _machines.IsSilent(OtherDisk).ShouldBeTrue();

        Hang<SubmitRequest>();
        await _poll.RunOnceAsync(default);

        _machines.IsSilent(OtherDisk).ShouldBeFalse();
    }

    [Fact]
    public async Task A_read_leaves_a_hung_leader_as_soon_as_another_one_is_known()
    {
        Hang<ReadRequest>();
        var read = _shard.ReadAsync(new GetQuery(null, StateKeys.NextBucket), default);
        _waits.ShouldBe(1);

        _members.Lead(0, _members.Names[1]);
        await _poll.RunOnceAsync(default);

        // The clock stands still, so no time limit ends the first attempt.
        (await read.InTimeAsync()).Error.ShouldBe(MetadataError.None);
    }

    [Fact]
    public async Task A_command_under_way_is_not_sent_to_the_next_leader()
    {
        Hang<SubmitRequest>();
        var submit = _shard.SubmitAsync(Command, default).AsTask();

        _members.Lead(0, _members.Names[1]);
        await _poll.RunOnceAsync(default);

        (await FinishAsync(submit)).ShouldBe(MetadataError.Unavailable);
        _members.Shards[0].EffectsOf(Command).ShouldBe(1);
    }

    [Fact]
    public async Task A_command_waits_for_the_election_and_not_for_a_machine_that_is_known_to_be_silent()
    {
        FindSilent();
        Hang<SubmitRequest>();
        var submit = _shard.SubmitAsync(Command, default).AsTask();

        _members.Lead(0, _members.Names[1]);

        (await FinishAsync(submit), _waits).ShouldBe((MetadataError.None, 0));
    }

    [Fact]
    public async Task Others_pass_a_command_on_to_a_leader_that_is_silent_only_to_this_process()
    {
        FindSilent();
        Hang<SubmitRequest>();

        (await FinishAsync(_shard.SubmitAsync(Command, default).AsTask()), _waits).ShouldBe((MetadataError.None, 0));

        _members.Shards[0].EffectsOf(Command).ShouldBe(1);
    }

    [Fact]
    public async Task A_silent_leader_is_asked_if_no_other_member_answers()
    {
        FindSilent();
        _members.Script = (_, to, _) => to == Leader ? WireFault.None : WireFault.NotSent;

        (await _shard.SubmitAsync(Command, default).InTimeAsync()).Error.ShouldBe(MetadataError.None);

        _machines.IsSilent(OtherDisk).ShouldBeFalse();
    }

    /// <summary>What a put of fragments to both disks reports.</summary>
    private void FindSilent()
    {
        long sentAt = _time.GetTimestamp();
        _time.Advance(Second);
        _machines.Report(Leader, PeerError.Unreachable, sentAt);
        _machines.Report(OtherDisk, PeerError.Unreachable, sentAt);
    }

    private void Hang<TRequest>() => _members.Script = (from, to, request) =>
    {
        bool hangs = from is null && to == Leader && request is TRequest;
        Interlocked.Add(ref _waits, hangs ? 1 : 0);
        return hangs ? WireFault.Hangs : WireFault.None;
    };

    /// <summary>The clock stands still while the shard applies a command that will be answered.</summary>
    private async Task<MetadataError> FinishAsync(Task<CommandOutcome> submit)
    {
        await Eventually.ShouldBeTrueAsync(
            () =>
            {
                _time.Advance(_waits > 0 || _members.Shards[0].Total == 0 ? Second / 50 : TimeSpan.Zero);
                return submit.IsCompleted;
            },
            "The command ends.");
        return (await submit).Error;
    }
}
