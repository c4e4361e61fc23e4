using Ambry.Metadata;
using Ambry.Metadata.Raft.Recovery;
using Ambry.Metadata.Storage;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Shouldly;
using Xunit;
using Xunit.Abstractions;
using static Ambry.Testing.Metadata.MetadataCluster;

namespace Ambry.Tests.Metadata.Placement;

/// <summary>Six nodes, of which the first three have shard 0 and the others shard 1.</summary>
[Trait("Speed", "Slow")]
public sealed class ShardLossTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly int[] All = [1, 2, 3, 4, 5, 6];

    private readonly PlacedCluster _cluster = new(output.WriteLine, shards: 2);

    private MetadataCluster Members => _cluster.Members;

    public async Task InitializeAsync()
    {
        await _cluster.StartAsync(All.Length);
        await _cluster.SettleAsync(All);
    }

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task A_wiped_node_gets_its_shard_back_and_a_lost_one_a_successor()
    {
        await _cluster.WipeAsync(Name(4));
        await _cluster.OpenAsync(Name(4));
        await _cluster.SettleAsync(All);
        await Members.UntilAsync(() => !Members.Nodes[Name(4)].Shards[1].IsLearner, "the copy");
        await Members.KillAsync(Name(5), seed: 1);
        await _cluster.SettleAsync(All);
        _cluster.Placement.Members[1].ShouldContain(Name(5));

        _cluster.LostAfter = TimeSpan.FromSeconds(1);
        await _cluster.UntilAsync(
            async () => await _cluster.StepAsync(All) && !_cluster.Placement.Holders.Contains(Name(5)));

        await Members.KillAsync(Name(6), seed: 2);
        await _cluster.ShouldHaveAllKeysAsync();
    }

    [Fact]
    public async Task A_shard_without_a_majority_fails_only_its_keys_and_is_restored_from_its_survivor()
    {
        await _cluster.WipeAsync(Name(4));
        await _cluster.WipeAsync(Name(5));
        await Members.UntilAsync(() => _cluster.Store.LeaderlessShards is [1], "the loss to show");
        string other = PlacedCluster.Names.First(name => _cluster.ShardOf(name) == 0);
        await _cluster.UntilAsync(() => _cluster.TryWriteAsync(other));

        await using (var failed = await FreezeAsync())
        {
            var leader = (await Members.LeaderAsync(0)).Shards[0];
            (await leader.SubmitAsync(default, default)).Error.ShouldBe(MetadataError.NoLeader);
            await Members.KillAsync(leader.Self, seed: 1);
            await _cluster.OpenAsync(leader.Self);
            await Should.ThrowAsync<MetadataRestoreException>(() => failed.KeepFrozenAsync(default));
        }

        await _cluster.UntilAsync(() => _cluster.TryWriteAsync(other));
        await using var replicas = await FreezeAsync();
        var disk = new SimDisk();
        await replicas.RestoreAsync(disk, BackupTesting.Folder, null, new() { LogSegmentBytes = 1 << 20 }, default);

        await using var restored = await BackupTesting.OpenAsync(disk);
        await _cluster.ShouldHaveAllKeysAsync(restored);
        (await restored.Settings.FindAsync("mapping/placement", default))!.Value.IsEmpty.ShouldBeTrue();
    }

    private async Task<SurvivingReplicas> FreezeAsync()
    {
        var replicas = new SurvivingReplicas(
            Members.Options, new RandomIdSource(), TimeProvider.System, _ => Task.CompletedTask);
        await replicas.AddAsync(Members.Network.ClientOf(Name(98)), All.Select(Name), default);
        replicas.HasMajority(_cluster.Placement.Members[0]).ShouldBeFalse();
        await replicas.FreezeAsync(default);
        return replicas;
    }
}
