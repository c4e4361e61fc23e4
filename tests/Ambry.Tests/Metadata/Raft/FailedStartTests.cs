using Ambry.Metadata;
using Ambry.Metadata.Raft.Groups;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

[Trait("Speed", "Slow")]
public sealed class FailedStartTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_shard_whose_start_met_a_passing_fault_joins_its_group_later()
    {
        int failures = 2;
        await using var cluster = new MetadataCluster(output.WriteLine)
        {
            Consensus = (setup, state, onLeaderChanged) =>
                setup is { Shard: 0 } && setup.Self == MetadataCluster.Name(3) && failures-- > 0
                    ? throw new IOException("The disk has failed.")
                    : DotNextConsensus.Create(setup, state, onLeaderChanged),
        };
        await cluster.OpenAllAsync(3);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("kept"))).Error.ShouldBe(MetadataError.None);

        var late = cluster.Nodes[MetadataCluster.Name(3)];
        await cluster.UntilAsync(() => late.BucketCache.Find("kept") is not null, "the late member to apply");
        failures.ShouldBeLessThan(0);

        // A leader's reads wait for this signal.
        var state = late.Shards[0].Group.State;
        ValueTask applying = state.Applied.WaitAsync(state.LastEntryIndex + 1, CancellationToken.None);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("next"))).Error.ShouldBe(MetadataError.None);
        await applying.AsTask().WaitAsync(MetadataCluster.Patience, TimeProvider.System);
    }
}
