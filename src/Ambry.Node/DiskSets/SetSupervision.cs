using System.Diagnostics.Metrics;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Node.Local;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Node.DiskSets;

/// <summary>Opens the nodes of a set and supervises their disks. Dispose closes all nodes at once.</summary>
internal sealed class SetSupervision(RunningSet set, LocalNodes local) : IAsyncDisposable
{
    /// <summary>After this, the process serves without a disk that is still opening.</summary>
    private static readonly TimeSpan OpenLimit = TimeSpan.FromSeconds(30);

    /// <summary>A node that takes longer catches up with the map by itself.</summary>
    private static readonly TimeSpan FollowLimit = TimeSpan.FromSeconds(5);

    private static readonly LoopInterval FilesInterval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(5));

    private readonly DiskSupervisor[] _disks = [.. set.Slots.Select(slot => new DiskSupervisor(set, slot, local))];

    /// <exception cref="StartupException">Content is lost, or too few metadata replicas open.</exception>
    public async Task StartAsync(CancellationToken token)
    {
        NodeContext process = local.Process;
        await Task.WhenAll(_disks.Select(disk => disk.StartAsync(process.Lifetime.Stopping)))
            .WaitAsync(local.OnlyReads ? Timeout.InfiniteTimeSpan : OpenLimit, process.Time, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        if (local.OnlyReads)
        {
            return;
        }

        if (set.Content.Fault is { } loss)
        {
            throw new StartupException(loss);
        }

        DataNodeId[] lost = [.. set.Roster.Nodes.Where(node => !set.Slots.Any(slot => slot.Has(node)))];
        if (SetRules.FindMetadataLoss(set.Roster, lost) is not null)
        {
            throw new StartupException($"{string.Join("; ", set.Warnings)}.");
        }

        foreach (string shared in SharedDevices.Describe(set.Nodes))
        {
            Log.SharedDevice(process.Logs.CreateLogger("Ambry.Host.Disks"), shared);
        }

        HintAtFastDisks();
        set.OnStarted();
        local.Maps.Use((_, stop) => FollowAsync(stop));
        foreach ((DiskSupervisor disk, SetSlot slot) in _disks.Zip(set.Slots))
        {
            process.Drive($"folder {slot.Folder.Path}", disk.RunOnceAsync, DiskSupervisor.Interval);
        }

        process.Drive("shared files", ShareFilesAsync, FilesInterval);
        Meter? meter = process.Meters?.Create(ServerMetrics.MeterName);
        meter?.CreateObservableUpDownCounter("ambry.server.disks", CountClosed, "{disk}", "Disks by their state");
        meter?.CreateObservableGauge(
            "ambry.server.disk.state", ClosedDisks, null, "1 for the state that a disk is in, 0 for the others");
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_disks.Select(disk => disk.StopAsync()));

    private void HintAtFastDisks()
    {
        var byRotation = set.Nodes.ToLookup(node => node.Device?.FindRotation(), node => node.Folder);
        if (set.Layout.Tiers is null && local.Process.Options.DiskSet!.Tiers.Folders is null
            && byRotation[true].Count() >= DiskSetLayout.DisksMin && byRotation.Contains(false))
        {
            string folders = string.Join(", ", byRotation[false]);
            Log.UnmarkedFastDisks(local.Process.Logs.CreateLogger("Ambry.Host.Disks"), folders);
        }
    }

    /// <summary>An open node reports its own disk.</summary>
    private IEnumerable<Measurement<long>> ClosedDisks() =>
        from slot in set.Slots
        where slot is { Open: null, Fault: not null }
        from state in Enum.GetValues<DiskState>()
        select new Measurement<long>(
            state == DiskState.Failed ? 1 : 0,
            new("mount", slot.Folder.Path + DiskSetLayout.MountPath),
            new("state", state.ToString()));

    private Measurement<long> CountClosed() => new(
        ClosedDisks().Sum(state => state.Value), new KeyValuePair<string, object?>("state", nameof(DiskState.Failed)));

    /// <summary>The node's own worker repeats and reports a failure.</summary>
    private async ValueTask FollowAsync(CancellationToken token) =>
        await ((Task)Task.WhenAll(set.Nodes.Select(node => Task.Run(() => node.FollowAsync(token).AsTask(), token))))
            .WaitAsync(FollowLimit, local.Process.Time, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async ValueTask<int> ShareFilesAsync(CancellationToken token)
    {
        await set.ShareFilesAsync().WaitAsync(token);
        return 0;
    }
}
