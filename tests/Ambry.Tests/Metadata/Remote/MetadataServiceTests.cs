using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.State;
using Ambry.Tests.Network;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

public sealed class MetadataServiceTests : IAsyncDisposable
{
    private readonly ScriptedMembers _members = new(3, 2);

    private static CancellationToken Token => CancellationToken.None;

    public ValueTask DisposeAsync() => _members.DisposeAsync();

    [Fact]
    public async Task What_is_no_request_is_refused()
    {
        var answer = await _members.ServiceOf(0).CallMetadataAsync(new byte[] { 9, 9, 9 }, Token);
        MetadataReply.TryDecode(answer.Body)!.Status.ShouldBe(ReplyStatus.BadRequest);
        (await AskAsync(0, new SubmitRequest(2, true, new byte[] { 1 }))).Status.ShouldBe(ReplyStatus.BadRequest);
        (await AskAsync(0, new SnapshotRequest(new byte[] { 1 }))).Status.ShouldBe(ReplyStatus.BadRequest);
        (await AskAsync(0, new PingRequest())).Status.ShouldBe(ReplyStatus.Done);
    }

    [Fact]
    public async Task A_command_of_a_newer_version_never_gets_into_the_log()
    {
        byte[] unknown = Create("b");
        unknown[1] = byte.MaxValue;

        var reply = await AskAsync(0, new SubmitRequest(0, false, unknown));

        ReplyCodec.TryReadOutcome(reply.Payload)!.Value.Error.ShouldBe(MetadataError.Unavailable);
        _members.Shards[0].Total.ShouldBe(0);
    }

    [Fact]
    public async Task A_member_that_does_not_lead_names_the_one_that_does_and_never_itself()
    {
        var request = new SubmitRequest(0, false, Create("b"));
        var refused = await AskAsync(1, request);
        (refused.Status, refused.Leader).ShouldBe((ReplyStatus.NotLeader, _members.Names[0]));

        _members.Lead(0, null);
        refused = await AskAsync(1, request);
        (refused.Status, refused.Leader).ShouldBe((ReplyStatus.NotLeader, null));

        _members.Shards[0].Refusal = MetadataError.NoLeader;
        _members.Lead(0, _members.Names[1]);
        refused = await AskAsync(1, request);
        (refused.Status, refused.Leader).ShouldBe((ReplyStatus.NotLeader, null));
    }

    [Fact]
    public async Task A_request_is_passed_on_once_at_most()
    {
        int forwarded = 0;
        _members.Script = (_, _, request) =>
        {
            ((SubmitRequest)request).MayForward.ShouldBeFalse();

            // Whoever it is passed on to leads no more when it comes.
            _members.Lead(0, _members.Names[2]);
            Interlocked.Increment(ref forwarded);
            return WireFault.None;
        };

        var reply = await AskAsync(1, new SubmitRequest(0, true, Create("b")));

        (reply.Status, reply.Leader).ShouldBe((ReplyStatus.NotLeader, _members.Names[2]));
        forwarded.ShouldBe(1);
        _members.Shards[0].Total.ShouldBe(0);
    }

    [Fact]
    public async Task A_watch_answers_at_once_what_is_new_and_else_when_it_comes()
    {
        await AskAsync(0, new SubmitRequest(0, false, Create("first")));
        var first = await WatchAsync(0, 60_000);
        first.IsComplete.ShouldBeTrue();
        first.Buckets.Select(bucket => bucket.Name).ShouldBe(["first"]);

        var waiting = WatchAsync(first.Position, 60_000);
        waiting.IsCompleted.ShouldBeFalse();
        await AskAsync(0, new SubmitRequest(0, false, Create("second")));

        (await waiting.InTimeAsync()).Buckets.Select(bucket => bucket.Name).ShouldBe(["second"]);
    }

    [Fact]
    public async Task A_watch_without_news_ends_after_its_time_and_one_from_nowhere_is_told_to_read_everything()
    {
        var nothing = await WatchAsync(0, 1).InTimeAsync();
        (nothing.IsComplete, nothing.Buckets.Count).ShouldBe((true, 0));

        (await WatchAsync(77, 60_000).InTimeAsync()).IsComplete.ShouldBeFalse();
        _members.BucketCache.Changes.Restart(100);
        (await WatchAsync(77, 60_000).InTimeAsync()).IsComplete.ShouldBeFalse();
    }

    [Fact]
    public async Task Changes_that_fit_no_answer_are_to_be_read_in_pieces()
    {
        await AskAsync(0, new SubmitRequest(0, false, Create("small")));
        var settings = BucketSettings.None.Add("cors", new byte[BucketSettings.MaxValueBytes]);
        var positions = new List<ulong>();
        for (int i = 0; i < 40; i++)
        {
            var create = new CreateBucketCommand(
                $"large-{i}", "owner", "region", 1, MetadataSamples.Time, settings);
            await AskAsync(0, new SubmitRequest(0, false, CommandCodec.Encode(create)));
            positions.Add(_members.BucketCache.Changes.Position);
        }

        var all = await WatchAsync(0, 0);
        (all.IsComplete, all.Position, all.Buckets.Count).ShouldBe((false, positions[^1], 0));
        var newest = await WatchAsync(positions[^3], 0);
        (newest.IsComplete, newest.Position, newest.Buckets.Count).ShouldBe((true, positions[^1], 2));

        // The journal has no documents, and who is told gets them all the same: an older process keeps them.
        newest.Buckets[0].Bucket!.Record.Settings["cors"].Length.ShouldBe(BucketSettings.MaxValueBytes);
    }

    [Fact]
    public async Task Only_the_leader_of_the_system_shard_is_watched()
    {
        var watch = new WatchRequest(MetadataRequestKind.Watch, 0, 60_000);
        (await AskAsync(1, watch).InTimeAsync()).Leader.ShouldBe(_members.Names[0]);
    }

    [Fact]
    public async Task A_watch_is_passed_on_once_when_it_may_be()
    {
        await AskAsync(0, new SubmitRequest(0, false, Create("first")));
        MetadataRequestKind? passedOn = null;
        _members.Script = (_, _, request) =>
        {
            passedOn = request.Kind;
            return WireFault.None;
        };

        var reply = await AskAsync(1, new WatchRequest(MetadataRequestKind.WatchThrough, 0, 60_000));

        ReplyCodec.TryReadChanges(reply.Payload)!.Buckets.Select(bucket => bucket.Name).ShouldBe(["first"]);
        passedOn.ShouldBe(MetadataRequestKind.Watch);
    }

    [Fact]
    public async Task Members_and_leaders_are_changed_at_the_leader_alone()
    {
        var added = new MemberRequest(MetadataRequestKind.AddMember, 0, new Ambry.Protocol.DataNodeId("m4", 7000));
        (await AskAsync(1, added)).Status.ShouldBe(ReplyStatus.NotLeader);
        (await AskAsync(0, added)).Status.ShouldBe(ReplyStatus.Done);
        (await AskAsync(1, new GiveLeadershipRequest(0, _members.Names[1]))).Status.ShouldBe(ReplyStatus.NotLeader);
        (await AskAsync(0, new GiveLeadershipRequest(0, _members.Names[1]))).Status.ShouldBe(ReplyStatus.Done);
        _members.LeaderOf(0).ShouldBe(_members.Names[1]);
    }

    private static byte[] Create(string name) =>
        CommandCodec.Encode(new CreateBucketCommand(name, "owner", "region", 1, MetadataSamples.Time));

    private async Task<MetadataReply> AskAsync(int member, MetadataRequest request)
    {
        var answer = await _members.ServiceOf(member)
            .CallMetadataAsync(MetadataRequestCodec.Encode(request), Token).InTimeAsync();
        return MetadataReply.TryDecode(answer.Body)!;
    }

    private async Task<SystemChangePage> WatchAsync(ulong since, int wait)
    {
        var reply = await AskAsync(0, new WatchRequest(MetadataRequestKind.Watch, since, wait));
        reply.Status.ShouldBe(ReplyStatus.Done);
        return ReplyCodec.TryReadChanges(reply.Payload)!;
    }
}
