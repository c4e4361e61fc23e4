using Ambry.Testing;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>A member that stops, again and again, while it fetches its copy of a shard.</summary>
[Trait("Speed", "Slow")]
public sealed class LostShardStopTests(ITestOutputHelper output) : LostShardTest(output)
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Stops_while_it_is_fetched_lose_nothing(int seed)
    {
        var random = new Random(seed);
        await using var cluster = NewCluster();
        await cluster.OpenAllAsync(3);
        await WriteUntilLogIsCutAsync(cluster);
        var victim = (await cluster.LeaderAsync(Shard)).Self;
        await cluster.StopAsync(victim);
        Damage((SimDisk)cluster.DiskOf(victim), "damaged");

        for (int i = 0; i < 3; i++)
        {
            int calls = ((SimDisk)cluster.DiskOf(victim)).MutatingCalls + random.Next(20, 400);
            await OpenAgainAsync(cluster, victim);
            await cluster.UntilAsync(
                () => ((SimDisk)cluster.DiskOf(victim)).MutatingCalls >= calls,
                "the next stop",
                _ => SubmitAsync(cluster, Shard));
            await cluster.KillAsync(victim, random.Next());
        }

        await OpenAgainAsync(cluster, victim);
        await ExpectWholeAsync(cluster, victim);
        await ExpectShortLogAsync(cluster, victim);
    }
}
