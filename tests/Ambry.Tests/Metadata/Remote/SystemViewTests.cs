using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Ambry.Tests.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>The copy of the buckets has what was answered before it was asked for, whatever the way there.</summary>
public sealed class SystemViewTests : IAsyncDisposable
{
    private static readonly RemoteLimits Limits =
        new(NetworkKit.Patience, NetworkKit.Patience, NetworkKit.Patience)
        {
            PauseMin = TimeSpan.FromMilliseconds(1),
            PauseMax = TimeSpan.FromMilliseconds(5),
            ForwardAfter = TimeSpan.FromMilliseconds(60),
        };

    private readonly ScriptedMembers _members = new(3, 1);

    private static CancellationToken Token => CancellationToken.None;

    public ValueTask DisposeAsync() => _members.DisposeAsync();

    [Fact]
    public async Task News_come_through_others_from_a_leader_that_cannot_be_reached()
    {
        var (view, _) = await OpenAsync(_members.ClientOf(null));
        (await view.CatchUpAsync(Token).InTimeAsync()).ShouldBe(MetadataError.None);
        _members.Script = (from, to, _) =>
            from is null && to == _members.Names[0] ? WireFault.NotSent : WireFault.None;

        await CreateAsync("first");
        (await view.CatchUpAsync(Token).InTimeAsync()).ShouldBe(MetadataError.None);
        view.Buckets.Names.ShouldBe(["first"]);

        await CreateAsync("second");
        int before = _members.Calls;
        (await view.CatchUpAsync(Token).InTimeAsync()).ShouldBe(MetadataError.None);
        view.Buckets.Names.ShouldBe(["first", "second"]);
        (_members.Calls - before).ShouldBe(2, "The way is known: one member is asked, and asks the leader.");
    }

    [Fact]
    public async Task A_leader_that_answers_again_is_asked_itself()
    {
        var (view, poll) = await OpenAsync(_members.ClientOf(null));
        _members.Script = (from, to, _) =>
            from is null && to == _members.Names[0] ? WireFault.NotSent : WireFault.None;
        (await view.CatchUpAsync(Token).InTimeAsync()).ShouldBe(MetadataError.None);

        _members.Script = (_, _, _) => WireFault.None;
        await poll.RunOnceAsync(Token);

        int before = _members.Calls;
        (await view.CatchUpAsync(Token).InTimeAsync()).ShouldBe(MetadataError.None);
        (_members.Calls - before).ShouldBe(1);
    }

    [Fact]
    public async Task The_older_of_two_full_readings_never_has_the_last_word()
    {
        await CreateAsync("old");
        var client = new HeldClient(_members.ClientOf(null));
        var (view, _) = await OpenAsync(client);
        using var stop = new CancellationTokenSource();
        var following = view.RunAsync(new WorkerStatus("view", TimeProvider.System), stop.Token);
        await client.LastAnswerHeld.Task.InTimeAsync();

        await CreateAsync("new");
        (await view.CatchUpAsync(Token).InTimeAsync()).ShouldBe(MetadataError.None);
        view.Buckets.Names.ShouldBe(["new", "old"]);
        client.Release.SetResult();
        await client.NextAsked.Task.InTimeAsync();

        view.Buckets.Names.ShouldBe(["new", "old"]);
        await stop.CancelAsync();
        await following.InTimeAsync();
    }

    private async Task CreateAsync(string name)
    {
        var create = new CreateBucketCommand(name, "owner", "region", 1, MetadataSamples.Time);
        (await _members.Shards[0].SubmitAsync(CommandCodec.Encode(create), Token)).Error.ShouldBe(MetadataError.None);
    }

    /// <summary>Of a process that knows all members and who leads.</summary>
    private async Task<(SystemView View, MemberPoll Poll)> OpenAsync(IMetadataClient client)
    {
        var directory = new MetadataDirectory([_members.Names[0]], RunningTime.Instance, NullLogger.Instance);
        var caller = new MemberCaller(
            directory, client, Limits, new SequentialIds(1), RunningTime.Instance, NullLogger.Instance);
        var poll = new MemberPoll(caller, NetworkKit.Patience, NullLogger.Instance);
        await poll.RunOnceAsync(Token);
        var system = new RemoteShard(0, caller, local: null, NetworkKit.Patience);
        var minute = TimeSpan.FromMinutes(1);
        return (new SystemView(caller, system, minute, minute * 5, NullLogger.Instance), poll);
    }

    /// <summary>Holds the answer that ends the first full reading, and what is asked once that was let go.</summary>
    private sealed class HeldClient(IMetadataClient client) : IMetadataClient
    {
        public TaskCompletionSource LastAnswerHeld { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource NextAsked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async ValueTask<MetadataAnswer> CallMetadataAsync(
            DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
        {
            if (Release.Task.IsCompleted)
            {
                NextAsked.TrySetResult();
                await new TaskCompletionSource().Task.WaitAsync(token);
            }

            var answer = await client.CallMetadataAsync(node, request, token);
            if (MetadataRequestCodec.TryDecode(request) is WatchRequest { WaitMilliseconds: 0 }
                && LastAnswerHeld.TrySetResult())
            {
                await Release.Task.WaitAsync(token);
            }

            return answer;
        }

        public ValueTask<Stream> OpenStreamAsync(DataNodeId node, int channel, CancellationToken token) =>
            client.OpenStreamAsync(node, channel, token);
    }
}
