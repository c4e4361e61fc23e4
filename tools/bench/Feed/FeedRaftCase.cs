using Ambry.Bench.Cluster;
using Ambry.Bench.Engine;
using Ambry.Bench.S3;
using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Network;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Bench.Feed;

/// <summary>Checks the feed while leaders are stopped and members catch up by snapshot. A fault throws.</summary>
internal sealed class FeedRaftCase(int changes) : IS3Case
{
    private static readonly TimeSpan KillPause = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private int _kills;

    public string Name => "raft";

    public async Task RunAsync(S3Context context, CancellationToken token)
    {
        DataNodeId[] nodes =
            [.. Enumerable.Range(0, 3).Select(_ => new DataNodeId("127.0.0.1", LocalCluster.FreePort()))];
        using var snapshots = new SnapshotCounter();
        RestartedMember[] members =
            [.. nodes.Select(node => new RestartedMember(context.NewFolder("raft"), node, nodes, snapshots))];
        try
        {
            await Task.WhenAll(members.Select(member => member.StartAsync(token)));
            await UntilAsync(() => members.All(member => member.Node.IsReady), "the first leaders", token);
            await using var client = new TcpPeerClient(
                new TcpPeerClientOptions(), new NetworkServices(TimeProvider.System, NullLogger.Instance));
            await using var store = await ClusterMetadataStore.OpenAsync(
                new ClusterMetadataSetup
                {
                    Seeds = nodes,
                    Client = client,
                    Ids = new RandomIdSource(),
                    Time = TimeProvider.System,
                    Logs = NullLoggerFactory.Instance,
                },
                token);
            await LoadAsync(store, members, context.Report, token);
            context.Report.Add(Name, "leaders killed", "kills", [_kills], Target.Above(1));
            context.Report.Add(Name, "installed snapshots", "snapshots", [snapshots.Installed], Target.Above(1));
            FeedLoad.Require(_kills > 0 && snapshots.Installed > 0, "The run needs a kill and a snapshot.");
        }
        finally
        {
            await Task.WhenAll(members.Select(member => member.DisposeAsync().AsTask()));
        }
    }

    private async Task LoadAsync(
        ShardedMetadataStore store, RestartedMember[] members, Report report, CancellationToken token)
    {
        await store.Feed.EnableAsync(token);
        var created = await store.CreateBucketAsync("bench", "owner", "region", 0, DateTimeOffset.UnixEpoch, token);
        FeedLoad.Require(created.Error == MetadataError.None, $"The bucket cannot be created: {created.Error}.");
        var load = new FeedLoad(store, created.Bucket!, changes);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        long begun = TimeProvider.System.GetTimestamp();
        var reader = StopOnFaultAsync(load.FollowAsync(await store.Feed.GetHeadAsync(token), stop.Token));
        var writers = StopOnFaultAsync(load.WriteAsync(stop.Token));
        await Task.WhenAll(reader, writers, StopOnFaultAsync(DisturbAsync()));
        double seconds = TimeProvider.System.GetElapsedTime(begun).TotalSeconds;
        int listed = await load.CompareAsync(token);
        report.Note($"{changes:N0} changes in {seconds:N0} s: each has one record, in order; {listed:N0} keys match.");

        async Task DisturbAsync()
        {
            while (await Task.WhenAny(writers, Task.Delay(KillPause, stop.Token)) != writers)
            {
                stop.Token.ThrowIfCancellationRequested();
                await KillAsync(members, _kills % store.ShardCount, writers, stop.Token);
            }

            load.EndAt(await store.Feed.GetHeadAsync(stop.Token));
        }

        async Task StopOnFaultAsync(Task work)
        {
            try
            {
                await work;
            }
            catch
            {
                await stop.CancelAsync();
                throw;
            }
        }
    }

    /// <summary>Stops a shard's leader, and returns once it has started again and caught up.</summary>
    private async Task KillAsync(RestartedMember[] members, int shard, Task writers, CancellationToken token)
    {
        if (members.FirstOrDefault(member => member.Node.Leads(shard)) is not { } victim)
        {
            return;
        }

        RestartedMember[] others = [.. members.Where(member => member != victim)];
        var last = victim.Node.Status().Shards;
        await victim.DisposeAsync();
        if (++_kills % 2 == 1)
        {
            await UntilAsync(
                () => writers.IsCompleted || others.All(other => other.Node.Status().Shards.All(
                    status => status.LogBaseIndex > last[status.Shard].LastIndex + 10)),
                "the truncation of the logs",
                token);
        }

        var goal = others[0].Node.Status().Shards;
        await victim.StartAsync(token);
        await UntilAsync(
            () => members.All(member => member.Node.IsReady) && victim.Node.Status().Shards.All(
                status => status.AppliedIndex >= goal[status.Shard].CommittedIndex),
            "a member to catch up",
            token);
        Console.Error.WriteLine($"  kill {_kills}: the former leader of shard {shard} has caught up");
    }

    private static async Task UntilAsync(Func<bool> holds, string awaited, CancellationToken token)
    {
        long begun = TimeProvider.System.GetTimestamp();
        while (!holds())
        {
            FeedLoad.Require(TimeProvider.System.GetElapsedTime(begun) < Patience, $"Timed out waiting for {awaited}.");
            await Task.Delay(TimeSpan.FromMilliseconds(100), token);
        }
    }
}
