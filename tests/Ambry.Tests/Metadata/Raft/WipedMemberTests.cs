using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>A member that comes back with an empty disk has forgotten what it acknowledged and whom it voted
/// for.</summary>
[Trait("Speed", "Slow")]
public sealed class WipedMemberTests(ITestOutputHelper output)
{
    [Fact]
    public async Task It_elects_nobody_who_lacks_what_it_acknowledged_and_votes_when_it_has_caught_up()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAllAsync(3);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("early"))).Error.ShouldBe(MetadataError.None);
        var leader = (await cluster.LeaderAsync(0)).Self;
        var others = cluster.Nodes.Keys.Where(node => node != leader).ToArray();
        var (behind, wiped) = (others[0], others[1]);
        await cluster.UntilAsync(() => cluster.Nodes[behind].BucketCache.Find("early") is not null, "the first bucket");
        cluster.Network.Isolate(behind);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("kept"))).Error.ShouldBe(MetadataError.None);
        await cluster.KillAsync(leader, seed: 1);
        await cluster.WipeAsync(wiped);

        cluster.Network.Rejoin(behind);
        await OpenAgainAsync(cluster, wiped);
        await ExpectNoLeaderAsync(cluster, behind, wiped);

        await OpenAgainAsync(cluster, leader);
        (await cluster.ReadAsync(0, MetadataLoad.Find("kept"))).Rows.Count.ShouldBe(1);
        await cluster.UntilAsync(() => !cluster.Nodes[wiped].Shards[0].IsLearner, "the wiped member to catch up");
        var next = (await cluster.LeaderAsync(0)).Self;
        await cluster.KillAsync(next == wiped ? behind : next, seed: 2);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("late"))).Error.ShouldBe(MetadataError.None);
        (await cluster.ReadAsync(0, MetadataLoad.Find("kept"))).Rows.Count.ShouldBe(1);
    }

    [Fact]
    public async Task First_members_begin_only_when_all_are_there()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        DataNodeId[] names = [.. Enumerable.Range(1, 3).Select(MetadataCluster.Name)];
        await cluster.OpenAsync(names[0], names);
        await cluster.OpenAsync(names[1], names);
        await ExpectNoLeaderAsync(cluster, names[0], names[1]);

        await cluster.OpenAsync(names[2], names);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("begun"))).Error.ShouldBe(MetadataError.None);
        await cluster.UntilAsync(
            () => cluster.Nodes.Values.All(node => !node.Shards[0].IsLearner), "all to have begun");
    }

    [Fact]
    public async Task A_single_process_s_folder_does_not_start_together_with_others()
    {
        await using var cluster = new MetadataCluster(output.WriteLine, shards: 2);
        DataNodeId[] names = [.. Enumerable.Range(1, 3).Select(MetadataCluster.Name)];
        await using (var single = await LocalMetadataStore.OpenAsync(
            cluster.DiskOf(names[0]), "mapping", cluster.Options, TimeProvider.System, NullLoggerFactory.Instance,
            default))
        {
            (await single.CreateBucketAsync("old", "o", "r", 0, MetadataSamples.Time, default)).Error
                .ShouldBe(MetadataError.None);
        }

        await Should.ThrowAsync<IOException>(async () => await cluster.OpenAsync(names[0], names));
        await Should.ThrowAsync<IOException>(async () => await cluster.OpenAsync(names[0]));

        await cluster.OpenAsync(names[0], names[0]);
        (await cluster.ReadAsync(0, MetadataLoad.Find("old"))).Rows.Count.ShouldBe(1);
    }

    private static async Task OpenAgainAsync(MetadataCluster cluster, DataNodeId node) =>
        await cluster.OpenAsync(node, [.. Enumerable.Range(1, 3).Select(MetadataCluster.Name)]);

    /// <summary>For longer than some elections take.</summary>
    private static async Task ExpectNoLeaderAsync(MetadataCluster cluster, params DataNodeId[] nodes)
    {
        long began = TimeProvider.System.GetTimestamp();
        await cluster.UntilAsync(
            () =>
            {
                nodes.ShouldAllBe(node => !cluster.Nodes[node].Shards[0].IsLeader);
                return TimeProvider.System.GetElapsedTime(began) > 5 * cluster.Timing.ElectionMax;
            },
            "elections that fail");
    }
}
