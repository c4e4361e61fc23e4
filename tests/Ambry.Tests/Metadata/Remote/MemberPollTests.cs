using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>An idle gateway of a large cluster. The members answer on the thread that advances the clock.</summary>
public sealed class MemberPollTests
{
    private const int Shards = 36;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LeaderlessLimit = TimeSpan.FromSeconds(4);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public Task Lasting_elections_in_all_shards_cost_few_requests_and_their_winners_are_found() =>
        PollAsync((members, directory) =>
        {
            ForEachShard(shard => members.Lead(shard, null));
            Advance(seconds: 30);
            directory.Leaderless(LeaderlessLimit).Count.ShouldBe(Shards);
            int before = members.Calls;

            Advance(seconds: 20);

            (members.Calls - before).ShouldBeInRange(20 * 4, 20 * 9);
            ForEachShard(shard => members.Lead(shard, members.Names[^(shard + 1)]));
            Advance(seconds: 20);
            ForEachShard(shard => directory.LeaderOf(shard).ShouldBe(members.LeaderOf(shard)));
            directory.Leaderless(LeaderlessLimit).ShouldBeEmpty();
        });

    [Fact]
    public Task One_failover_is_followed_at_once() => PollAsync((members, directory) =>
    {
        members.Lead(5, members.Names[50]);
        directory.Suspect(members.Names[5]);

        Advance(seconds: 2);

        (directory.LeaderOf(5), directory.IsLed(5)).ShouldBe((members.Names[50], true));
    });

    [Fact]
    public Task Leaders_that_only_other_members_reach_count_as_present() => PollAsync((members, directory) =>
    {
        DataNodeId[] hidden = [.. members.Names.Skip(1).Take(5)];
        members.Script = (from, to, _) => from is null && hidden.Contains(to) ? WireFault.NotSent : WireFault.None;

        Advance(seconds: 45);

        ForEachShard(shard => directory.RelayedLeaderOf(shard).HasValue.ShouldBe(shard is >= 1 and <= 5));
        directory.Leaderless(LeaderlessLimit).ShouldBeEmpty();
    });

    private static void ForEachShard(Action<int> act) => Enumerable.Range(0, Shards).ToList().ForEach(act);

    private void Advance(int seconds)
    {
        for (int step = 0; step < TimeSpan.FromSeconds(seconds) / Step; step++)
        {
            _time.Advance(Step);
        }
    }

    private Task PollAsync(Action<ScriptedMembers, MetadataDirectory> story) => Task.Run(async () =>
    {
        await using var members = new ScriptedMembers(members: 60, Shards);
        var directory = new MetadataDirectory(members.Names, _time, NullLogger.Instance);
        var limits = new RemoteLimits(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(15));
        var caller = new MemberCaller(
            directory, members.ClientOf(null), limits, new SequentialIds(1), _time, NullLogger.Instance);
        var poll = new MemberPoll(caller, TimeSpan.FromSeconds(1), NullLogger.Instance);
        await poll.RunOnceAsync(CancellationToken.None);
        using var stop = new CancellationTokenSource();
        Task polling = poll.RunAsync(new WorkerRegistry(_time).Add("poll"), stop.Token);
        try
        {
            story(members, directory);
        }
        finally
        {
            await stop.CancelAsync();
            await polling;
        }
    });
}
