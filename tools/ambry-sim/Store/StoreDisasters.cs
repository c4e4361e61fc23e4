using System.Text;
using Ambry.Admin.Api;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>
/// Losses beyond the promise of a shape, and the operator's way back. The store may lose data, but it must say which.
/// Afterwards the model continues from what the store has.
/// </summary>
internal sealed class StoreDisasters(
    SimWorld world, StoreAdmin admin, StoreClients clients, HandleClient handles, StoreChecks checks, StoreSteps steps)
{
    private const string Metadata = "mapping";

    /// <inheritdoc cref="StoreFaults.Choices"/>
    public IEnumerable<(string Name, int Weight, Func<Task> RunAsync)> Choices =>
    [
        ("restore from a backup", world.Shape.IsCluster ? 0 : 3, LoseMetadataAsync),
        ("loss of too many disks", world.Drives.Count > 3 ? 2 : 0, LoseDisksAsync),
        ("loss of all fast disks", world.Shape.FastDisks > 0 ? 4 : 0, LoseFastDisksAsync),
    ];

    private async Task LoseMetadataAsync()
    {
        await steps.MendAsync();
        await admin.SettleAsync();
        TimeSpan backedUpAt = world.Time.Elapsed;
        await admin.RunAsync(BackupApi.Take, new NoRequest());
        await world.WaitAsync(2, 12);
        SimHost host = world.Hosts[0];
        TimeSpan stoppedAt = world.Time.Elapsed;
        host.Kill(isPowerCut: world.Random.Next(2) == 0);
        await Task.WhenAll(clients.StopAsync(), handles.StopAsync());
        foreach (SimDrive drive in host.Drives.Where(drive => drive.Disk.DirectoryExists(Metadata)))
        {
            drive.Disk.Rename(Metadata, $".lost-{stoppedAt.Ticks}");
        }

        List<string> report = await host.RestoreAsync();
        await host.StartAsync();
        await AcceptAsync(new RestoreJudge(clients.Keys, report, backedUpAt, stoppedAt).Expect);
    }

    private async Task LoseDisksAsync()
    {
        await steps.MendAsync();
        await Task.WhenAll(clients.StopAsync(), handles.StopAsync());
        StatusSummary status = await admin.SettleAsync();

        // An empty disk in the place of a retired one is an added disk, which a restore refuses.
        List<SimDrive> lost = [.. world.Drives.OrderBy(_ => world.Random.Next())
            .Where(one => !one.Host.HasRetired(one.Drive))
            .Select(one => one.Drive)
            .Take(status.Tolerance!.Disks + world.Random.Next(1, 3))];

        // A cluster follows a restore over HTTP, which is not simulated.
        while (lost.Count > 0 && !KeepsMetadata(status, lost, needsMajority: world.Shape.IsCluster))
        {
            lost.RemoveAt(0);
        }

        await LoseAsync(lost, mustRead: []);
    }

    /// <summary>An object whose chunks have all cooled needs no fast disk.</summary>
    private async Task LoseFastDisksAsync()
    {
        await steps.MendAsync();
        await admin.SettleAsync();
        await world.WaitAsync(3, 10);
        await Task.WhenAll(clients.StopAsync(), handles.StopAsync());
        await world.WaitAsync(2);
        List<string> cooled = [];
        for (int tries = 0; tries < 60 && (cooled = await FindCooledAsync()) is []; tries++)
        {
            await world.WaitAsync(1);
        }

        List<SimDrive> lost = world.Hosts[0].Drives.FindAll(drive => drive.IsFast);
        if (await admin.AskAsync() is { } status && KeepsMetadata(status, lost, needsMajority: false))
        {
            world.Run.Count("cooled objects read", $"{cooled.Count}");
            await LoseAsync(lost, cooled);
        }
    }

    private async Task<List<string>> FindCooledAsync()
    {
        SimProcess process = world.Serving.Single();
        ClusterLayout layout = process.Node!.Maps.Live.Current.Layout;
        HashSet<DataNodeId> fast = [.. SetTiers.FastNodes(layout)];
        HashSet<uint> slow = [.. layout.PartitionLayout.Partitions
            .Where(one => !one.Replicas.Any(replica => fast.Contains(new(replica.Hostname, replica.Port))))
            .Select(one => one.Id)];
        List<string> cooled = [];
        foreach (KeyModel key in clients.Keys.Where(key => key is { Pending: null, Versions: [{ Content: > 0 }] }))
        {
            if (await process.RunAsync(() => ListChunksAsync(process, key.Path)) is [_, _, ..] chunks
                && chunks.All(chunk => !chunk.Id.IsList && slow.Contains(chunk.Id.Partition.Value)))
            {
                cooled.Add(key.Path);
            }
        }

        return cooled;
    }

    private static async Task<IReadOnlyList<BlobPart>> ListChunksAsync(SimProcess process, string path)
    {
        (ShardedMetadataStore store, string[] names) = (process.Node!.MetadataStore.Store!, path.Split('/'));
        BucketRecord bucket = (await store.FindBucketAsync(names[0], default))!;
        var key = new ObjectKey(Encoding.UTF8.GetBytes(names[1]));
        return (await store.FindObjectAsync(bucket, key, default)).Version is { Blob.Id: { IsList: true } list }
            ? (await process.Node.Router!.GetPartsAsync(list, ReadScope.Live, default)).Parts
            : [];
    }

    /// <summary>Whether each shard keeps a replica that is in sync, or a majority of them.</summary>
    private bool KeepsMetadata(StatusSummary status, List<SimDrive> lost, bool needsMajority)
    {
        HashSet<string> gone = [.. from host in world.Hosts
                                   from folder in host.Process!.Node!.Folders
                                   where lost.Contains(host.Drives.Single(drive => drive.Path == folder.Folder))
                                   select $"{folder.Node}"];
        return status.Metadata?.Shards.All(shard =>
            shard.Members.Count(member => member.Ready != false && !gone.Contains(member.Node))
                > (needsMajority ? shard.Members.Count / 2 : 0)) == true;
    }

    private async Task LoseAsync(List<SimDrive> lost, List<string> mustRead)
    {
        world.Run.Note($"lost: {SimWorld.NamesOf(world.Drives.Where(one => lost.Contains(one.Drive)))}");
        world.Hosts.ForEach(host => host.Kill());
        lost.ForEach(drive => drive.Replace());
        handles.Forget();
        await Task.WhenAll(world.Hosts.Select(FollowAdviceAsync));
        await AcceptAsync(contents =>
        {
            contents.Expect(clients.Keys, clients.Keys);
            string[] missing = [.. mustRead.Intersect(contents.Unreadable)];
            StoreRun.Demand(missing is [], $"{string.Join(", ", missing)} had cooled, and died with the fast disks.");
        });
    }

    /// <summary>Does what each refusal of the start says.</summary>
    private async Task FollowAdviceAsync(SimHost host)
    {
        (AcceptedLoss accepted, bool isRestored) = (AcceptedLoss.None, false);
        while (true)
        {
            try
            {
                await host.StartAsync(accepted);
                return;
            }
            catch (StartupException refusal) when (!isRestored && Names(refusal, "ambry restore"))
            {
                world.Run.Count("restore from survivors");
                await host.RestoreAsync();
                isRestored = true;
            }
            catch (StartupException refusal) when (
                accepted == AcceptedLoss.None && Names(refusal, AcceptLossFlag.For(AcceptedLoss.Content)))
            {
                accepted = AcceptedLoss.Content;
            }
        }

        static bool Names(Exception refusal, string advice) =>
            refusal.Message.Contains(advice, StringComparison.Ordinal);
    }

    /// <summary>Declares each blob lost that no disk can supply, until the store has settled.</summary>
    private async Task<StatusSummary> GiveUpGapsAsync()
    {
        for (int rounds = 0; rounds < 50; rounds++)
        {
            StatusSummary status = await admin.UntilAsync(
                one => HasGaps(one) || admin.IsSettled(one, "keysLost"), "settle after a loss");
            if (!HasGaps(status))
            {
                return status;
            }

            // A gap may close by itself.
            await world.WaitAsync(rounds == 0 ? 15 : 2);
            foreach ((SimProcess process, GiveUpRequest request) in (
                from process in world.Serving
                from storage in process.Node!.StorageNodes
                from gap in storage.Replicas.SelectMany(replica => replica.Gaps)
                select (process, new GiveUpRequest($"{gap.Id}", $"{storage.Id}"))).Distinct().ToList())
            {
                await admin.TryCallAsync(ReplicaApi.GiveUp, request, process);
            }
        }

        throw new SimulationFault("Gaps return although they were given up.");

        static bool HasGaps(StatusSummary status) => status.Findings.Any(finding => finding.Kind == "gaps");
    }

    /// <summary>Judges what the store has, drops the keys that it reports as lost, and goes on from there.</summary>
    private async Task AcceptAsync(Action<StoreContents> judge)
    {
        StatusSummary first = await admin.UntilAsync(_ => true, "answer");
        if (first.Findings.Any(finding => finding.Kind == "acceptLoss"))
        {
            // Two starts in a row have had the flag, so the status advises one without it.
            await Task.WhenAll(world.Hosts.Select(host => host.StopAsync()));
            await world.StartAsync();
        }

        StatusSummary settled = await GiveUpGapsAsync();
        StoreContents contents = await checks.ReadAsync();
        judge(contents);
        if (contents.Unreadable.Any())
        {
            world.Run.Count("reported loss");
            StoreRun.Demand(
                first.Verdict != StatusSummary.Well && settled.Findings.Any(finding => finding.Kind == "keysLost"),
                $"{contents.Unreadable.First()} cannot be read, and the status is: {StoreAdmin.Describe(settled)}");
        }

        contents.ExpectReported((await admin.TryCallAsync(LostKeyApi.List, new NoRequest()))!);
        if (contents.Unreadable.Any())
        {
            await admin.RunAsync(LostKeyApi.Drop, new DropLostKeysRequest(Uncover: true));
            await admin.SettleAsync();
        }

        StoreContents kept = await checks.ReadAsync();
        foreach (KeyModel key in clients.Keys)
        {
            key.Take(world.Time.Elapsed, contents[key.Path].RemoveAll(one => one.Content == StoreS3.Unreadable));
        }

        kept.Expect(clients.Keys, clients.Keys);
        steps.RestoredAt = world.Time.Elapsed;
    }
}
