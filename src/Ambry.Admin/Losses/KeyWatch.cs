using System.Text.Json;
using Ambry.Admin.Jobs;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Metadata;
using Ambry.Node;
using Ambry.Node.Formation;
using Ambry.Node.Workers;
using Ambry.Objects.Losses;
using Ambry.Protocol;

namespace Ambry.Admin.Losses;

/// <summary>
/// Runs a gateway's check of keys, and makes one due when the data nodes differ from their stored
/// <see cref="ReplicaMarks"/>; see ADR 0147. Thread safe: <c>_turn</c> guards the fields that a refresh changes.
/// </summary>
internal sealed class KeyWatch(ProcessView view, NodeContext node, ReplicaPoll replicas)
{
    private const string MarksPrefix = LossLedger.StateSetting + "/node/";

    private static readonly LoopInterval WatchInterval =
        LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(2)).OrUntilWork();

    private static readonly LoopInterval CheckInterval =
        LoopInterval.AfterEveryRun(TimeSpan.FromMilliseconds(250)).OrUntilWork();

    /// <summary>For each other process, so that the requests of a gateway do not grow with the cluster.</summary>
    private static readonly TimeSpan PollPause = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ReviewPause = TimeSpan.FromSeconds(15);

    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly Lock _gate = new();
    private readonly Dictionary<string, ReplicaMarks> _stored = [];
    private readonly HashSet<BlobId> _beyondRepair = [];
    private long? _polledAt;
    private long _reviewedAt;
    private long _mapVersion = -1;
    private int _damagedCopies;
    private long _restoredRows;

    public ReplicaPoll Replicas => replicas;

    /// <summary>Null until the S3 gateway is open, or without one.</summary>
    public KeyCheckWorker? Worker
    {
        get
        {
            lock (_gate)
            {
                return view.Node.Consistency is { } jobs ? jobs.Keys ??= new(ServicesOf(jobs)) : null;
            }
        }
    }

    public void Drive()
    {
        node.Drive("key watch", token => RunAsync(_ => WatchAsync(token)), WatchInterval);
        node.Drive("key check", token => RunAsync(worker => worker.RunOnceAsync(token).AsTask()), CheckInterval);
    }

    /// <summary>Looks at every cause of a check, and at each listed key, as of now.</summary>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public Task RefreshAsync(CancellationToken token) => RefreshAsync(asksOthers: true, reviews: true, token);

    private async ValueTask<int> RunAsync(Func<KeyCheckWorker, Task> run)
    {
        try
        {
            await (Worker is { } worker ? run(worker) : Task.CompletedTask);
        }
        catch (IOException fault)
        {
            // The metadata store logs its own outages.
            WorkerStatus.Fail(fault.Message);
        }

        return 0;
    }

    private KeyCheckServices ServicesOf(ConsistencyJobs jobs) =>
        new(jobs.Metadata, jobs.Router, replicas, node.Ids, node.Time, node.Logs)
        {
            Reads = jobs.Reads,
            Imports = view.Node.MetadataStore.Store?.Imports,
            IsShared = node.Options.SharesMetadata,
            Interval = node.Options.Storage.ScrubBytesPerSecond > 0 ? TimeSpan.FromDays(1) : null,
            CensusBytes = MemoryBudget.OfProcess.HeapBytes / 16,
        };

    private Task WatchAsync(CancellationToken token) => RefreshAsync(
        asksOthers: !Worker!.Services.Reads.IsEmpty || _polledAt is not { } at
            || view.Time.GetElapsedTime(at) >= PollPause * Math.Max(1, replicas.Others.Count()),
        reviews: !node.Activity.IsIdle && view.Time.GetElapsedTime(_reviewedAt) >= ReviewPause,
        token);

    private async Task RefreshAsync(bool asksOthers, bool reviews, CancellationToken token)
    {
        await _turn.WaitAsync(token);
        try
        {
            KeyCheckWorker worker = Worker!;
            _polledAt = asksOthers ? view.Time.GetTimestamp() : _polledAt;
            _reviewedAt = reviews ? view.Time.GetTimestamp() : _reviewedAt;
            ProcessMarks[] answers = await replicas.AskAsync(asksOthers, token);
            ReplicaMarks[] nodes = [.. answers.SelectMany(answer => answer.Nodes)];
            await CompareAsync(worker.Services, nodes, token);
            await (asksOthers ? FindDepartedAsync(worker.Services, nodes, token) : Task.CompletedTask);
            if (asksOthers || answers[0].Damaged.Count != _damagedCopies)
            {
                await JudgeDamageAsync(worker, token);
                _damagedCopies = answers[0].Damaged.Count;
            }

            await worker.RefreshAsync(reviews, token);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>The request precedes the marks, so that an interruption repeats it.</summary>
    private async Task CompareAsync(KeyCheckServices services, ReplicaMarks[] nodes, CancellationToken token)
    {
        List<(ReplicaMarks Now, ReplicaMarks? Before)> changed = [];
        foreach (ReplicaMarks marks in nodes.Where(one => !IsStored(one)))
        {
            ReplicaMarks? before = MarksOf(await services.Metadata.Settings.FindAsync(MarksPrefix + marks.Node, token));
            changed.Add((marks.After(before), before));
        }

        if (changed.Select(one => one.Now.FindCause(one.Before)).MaxBy(one => one?.IsUrgent) is var (reason, isUrgent))
        {
            await services.Ledger.RequestAsync(reason, isUrgent, token);
        }

        foreach ((ReplicaMarks now, ReplicaMarks? before) in changed)
        {
            byte[] json = JsonSerializer.SerializeToUtf8Bytes(now, MarksJson.Default.ReplicaMarks);
            Require(now.IsSameAs(before)
                ? default
                : await services.Metadata.Settings.PutAsync(MarksPrefix + now.Node, json, null, token));
            _stored[now.Node] = now;
        }

        bool IsStored(ReplicaMarks one) => _stored.GetValueOrDefault(one.Node) is var known
            && one.After(known).IsSameAs(known);
    }

    /// <summary>A node that has left the map may have had the last copies, unless it has a new name.</summary>
    private async Task FindDepartedAsync(KeyCheckServices services, ReplicaMarks[] nodes, CancellationToken token)
    {
        ClusterLayout layout = view.Node.Maps.Live.Current.Layout;
        if (layout.Version == _mapVersion)
        {
            return;
        }

        HashSet<string> names = [.. ClusterSeeds.AllNodes(layout).Select(one => $"{ClusterSeeds.IdOf(one)}")];
        HashSet<string?> stores = [null, .. nodes.SelectMany(one => one.Stores.Values)];
        foreach (Setting setting in await services.Metadata.Settings.ListAsync(MarksPrefix, token))
        {
            if (MarksOf(setting) is { } gone && gone.MapVersion < layout.Version && !names.Contains(gone.Node))
            {
                await (stores.IsSupersetOf(gone.Stores.Values)
                    ? Task.CompletedTask
                    : services.Ledger.RequestAsync("after a node has left", isUrgent: true, token));
                Require(await services.Metadata.Settings.DeleteAsync(setting.Name, null, token));
                _stored.Remove(gone.Node);
            }
        }

        _mapVersion = layout.Version;
    }

    /// <summary>Only a pass finds the keys of a blob that has no intact copy.</summary>
    private async Task JudgeDamageAsync(KeyCheckWorker worker, CancellationToken token)
    {
        // Undo may have given such a blob a key again.
        long restored = view.Store.Trash.RestoredRows;
        _beyondRepair.IntersectWith(restored == _restoredRows ? replicas.Damaged : []);
        _restoredRows = restored;
        if (replicas.Damaged.Except(_beyondRepair).ToArray() is not [_, ..] open)
        {
            return;
        }

        BlobId[] lost =
        [
            .. open.Zip(await replicas.JudgeAsync(open, token))
                .Where(one => one.Second == ContentState.Lost).Select(one => one.First),
        ];
        if (lost.Select(id => $"{id}").Except(worker.Latest?.Listed.Select(key => key.Blob) ?? []).Any())
        {
            await worker.Services.Ledger.RequestAsync("after content has failed its checksum", isUrgent: true, token);
        }

        _beyondRepair.UnionWith(lost);
    }

    private static ReplicaMarks? MarksOf(Setting? stored) =>
        stored is null ? null : ReplicaPoll.TryRead(stored.Value, MarksJson.Default.ReplicaMarks);

    private static void Require(SettingResult result)
    {
        if (result.Error != MetadataError.None)
        {
            throw new IOException($"The state of the replicas cannot be recorded: {result.Error}.");
        }
    }
}
