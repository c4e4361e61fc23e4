using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage.Engine;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>
/// Three members, each with two shards; the second is the one that suffers. Its tests are two classes, so that they run
/// beside each other: most of their time is waiting for elections.
/// </summary>
public abstract class LostShardTest(ITestOutputHelper output)
{
    private protected const int Shard = 1;
    private protected const int ValueBytes = 60_000;
    private protected const string Folder = "mapping/shard-0001";

    private int _next;

    private protected MetadataCluster NewCluster(TimeSpan? flushAge = null) => new(output.WriteLine)
    {
        Options = new MetadataOptions
        {
            ShardCount = 2,
            LogSegmentBytes = 1 << 20,
            MaintenancePeriod = TimeSpan.FromHours(1),
        },
        Timing = MetadataCluster.Patient with { SupervisionPeriod = TimeSpan.FromMilliseconds(200) },
        LogOptions = new RaftLogOptions { RetainBytes = 0 },
        Engine = new ShardEngineOptions
        {
            FlushAgeMax = flushAge ?? TimeSpan.FromMilliseconds(200),
            JournalPreallocateBytes = 64 * 1024,
        },
    };

    private protected static async Task OpenAgainAsync(MetadataCluster cluster, DataNodeId node) =>
        await cluster.OpenAsync(node, [.. Enumerable.Range(1, 3).Select(MetadataCluster.Name)]);

    private protected static void Damage(SimDisk disk, string how)
    {
        switch (how)
        {
            case "gone":
                disk.Delete($"{Folder}/shard.db");
                disk.Delete($"{Folder}/shard.redo");
                break;
            case "condemned":
                disk.Open($"{Folder}/shard.bad", create: true).Dispose();
                break;
            default:
                disk.Overwrite($"{Folder}/shard.db", new byte[disk.Contents($"{Folder}/shard.db").Length]);
                break;
        }
    }

    /// <summary>All that the leader has is there, too, and the member may lead again.</summary>
    private protected static async Task ExpectWholeAsync(MetadataCluster cluster, DataNodeId victim)
    {
        var shard = cluster.Nodes[victim].Shards[Shard];
        await cluster.UntilAsync(() => !shard.State.HasFailed && !shard.State.IsDamaged, "the copy to be whole");
        await ExpectSameAsync(cluster);

        foreach (var node in cluster.Nodes.Keys.Where(node => node != victim).Take(1).ToArray())
        {
            await cluster.StopAsync(node);
        }

        // One of two that are left: the healed one votes at the least.
        (await cluster.LeaderAsync(Shard)).ShouldNotBeNull();
    }

    private protected static async Task ExpectSameAsync(MetadataCluster cluster)
    {
        string[][] contents = await cluster.SettledContentsAsync(Shard);
        contents[0].ShouldNotBeEmpty();
        foreach (string[] content in contents)
        {
            content.ShouldBe(contents[0]);
        }
    }

    private protected async Task ExpectShortLogAsync(MetadataCluster cluster, DataNodeId node)
    {
        await cluster.UntilAsync(
            () => SegmentsOf(cluster, node) <= 3, "the log to be cut", _ => SubmitAsync(cluster, shard: 0));
    }

    private static int SegmentsOf(MetadataCluster cluster, DataNodeId node) =>
        cluster.DiskOf(node).ListFiles("mapping/log").Count(name => name.EndsWith(".log", StringComparison.Ordinal));

    /// <summary>Afterwards no log can make a lost copy anew.</summary>
    private protected async Task WriteUntilLogIsCutAsync(MetadataCluster cluster)
    {
        await WriteAsync(cluster, 20);
        await cluster.UntilAsync(
            () => cluster.Nodes.Values.All(node => node.Status().Shards[Shard].LogBaseIndex > 5),
            "the logs to be cut",
            looks => SubmitAsync(cluster, looks % 2));
    }

    private protected async Task WriteAsync(MetadataCluster cluster, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await SubmitAsync(cluster, i % 2);
        }
    }

    private protected async ValueTask<CommandOutcome> SubmitAsync(MetadataCluster cluster, int shard) =>
        await cluster.SubmitAsync(shard, new PutSettingCommand($"setting-{_next++ % 50}", new byte[ValueBytes], null));
}
