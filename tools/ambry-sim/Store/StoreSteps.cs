using Ambry.Admin.Api;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Simulator.Store;

/// <summary>What an operator does to a healthy store. Long work goes on while the next steps hit it.</summary>
internal sealed class StoreSteps(
    SimWorld world, StoreAdmin admin, StoreClients clients, HandleClient handles, StoreChecks checks)
{
    private const int DisksMax = 7;

    private bool _hasRetired;

    /// <inheritdoc cref="StoreFaults.Choices"/>
    public IEnumerable<(string Name, int Weight, Func<Task> RunAsync)> Choices =>
    [
        ("backup", 1, () => admin.TryRunAsync(BackupApi.Take, new NoRequest())),
        ("compaction", 1, () => admin.TryCallAsync(StorageApi.Compact, new NoRequest())),
        ("undo", world.Shape.HasUndo ? 2 : 0, UndoAsync),
        ("growth", world.Shape.IsCluster || world.Drives.Count >= DisksMax - 1 || _hasRetired ? 0 : 2, GrowAsync),
        ("retirement", world.Drives.Count > 3 && !_hasRetired ? 1 : 0, RetireAsync),
        ("tier flush", world.Shape.FastDisks > 0 ? 3 : 0, () => admin.TryCallAsync(TierApi.Flush, new NoRequest())),
        ("placement", world.Drives.Count > 3 ? 1 : 0, () => admin.TryCallAsync(MetadataApi.Place, new PlaceRequest())),
        ("missing scanner", admin.Standing is [] ? 2 : 0, NameMissingScannerAsync),
    ];

    /// <summary>Removes the standing problem, if there is one.</summary>
    public async Task MendAsync()
    {
        if (admin.Standing is [_, ..])
        {
            admin.Standing.Clear();
            await clients.S3.RepeatAsync(() => SetScannerAsync(null), "removing the scanner");
        }
    }

    /// <summary>Restores the last object of a deleted key.</summary>
    private async Task UndoAsync()
    {
        if (clients.Keys.Find(one => one is { IsBusy: false, Pending: null, IsVersioned: false, Current: 0 }
            && one.Changes is [.., { Kind: ChangeKind.Delete }] && one.SettledAt > RestoredAt) is not { } key)
        {
            return;
        }

        key.IsBusy = true;
        string[] path = key.Path.Split('/');
        await clients.ChangeAsync(key, ChangeKind.Link, key.Changes[^1].Before, async () =>
        {
            JobReport? job = await admin.TryRunAsync(UndoApi.Restore, new RestoreDeletedRequest(path[0], path[1]));
            return job is { IsClean: true } ? null : throw new HttpRequestException("The undo has not ended well.");
        });
        key.IsBusy = false;
    }

    /// <summary>Undo does not reach behind a restore in every case.</summary>
    public TimeSpan RestoredAt { get; set; }

    private async Task GrowAsync()
    {
        SimHost host = world.Hosts[0];
        bool converts = host.Drives.Count == 1;
        await handles.StopAsync();
        await handles.FillAsync();
        await admin.SettleAsync();
        await host.StopAsync();
        for (int added = converts ? 2 : world.Random.Next(1, 3); added > 0; added--)
        {
            host.Drives.Add(new SimDrive($"/data{host.Drives.Count + 1}", isFast: false));
        }

        await host.StartAsync();

        // Late in a conversion, the first disk has the last full replica.
        for (int deletes = converts ? world.Random.Next(8) : 0; deletes > 0; deletes--)
        {
            await checks.CheckDeleteAsync(host.Drives[0]);
            await world.WaitAsync(0.2, 2);
        }
    }

    private async Task RetireAsync()
    {
        StatusSummary status = await admin.SettleAsync();
        NodeSummary node = world.Pick(status.Nodes);
        if (await admin.TryCallAsync(LayoutApi.Retire, new RetireRequest(node.Name)) is not null)
        {
            _hasRetired = true;
            world.Run.Count("retired", node.Name);
        }
    }

    /// <summary>A problem that only a check finds which reads the metadata store.</summary>
    private async Task NameMissingScannerAsync()
    {
        await clients.S3.CreateBucketAsync("scanned", isVersioned: false);
        await clients.S3.RepeatAsync(() => SetScannerAsync(new ScanRule("absent")), "naming a scanner");
        await world.WaitAsync(2);
        await admin.SettleAsync("scannerMissing");
        admin.Standing.Add("scannerMissing");
        if (world.Shape.IsCluster)
        {
            // A gateway may then hear of a leader that it cannot ask.
            (string first, string last) = (world.Hosts[world.Random.Next(2)].Name, world.Hosts[^1].Name);
            world.Net.Cut(first, last);
            world.Net.Cut(last, first);
            await world.WaitAsync(2, 9);
            await Task.WhenAll(world.Serving.ToList().Select(admin.AskAsync));
            world.Net.Heal();
        }
    }

    /// <summary>It stands for a gateway that has the scanner.</summary>
    private async Task<bool> SetScannerAsync(ScanRule? rule)
    {
        SimProcess process = world.Serving.First();
        bool isSet = await process.RunAsync(async () => process.Node!.MetadataStore.Store is { } store
            && await store.FindBucketAsync("scanned", default) is { } bucket
            && (await store.SetBucketSettingAsync(bucket, BucketSettingNames.Scan, rule?.Encode(), default)).Error
                == MetadataError.None);
        return isSet ? true : throw new HttpRequestException("The scanner is not set.");
    }
}
