using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects.Undo;
using Ambry.Protocol;

namespace Ambry.Admin.Undo;

/// <summary>
/// Gives up deleted objects for good. To overwrite or compact, it then waits until their blobs are deleted on every
/// replica. That clean-up covers all content past its retention, so a second job completes an interrupted one.
/// </summary>
/// <param name="id">Only this row; null for all.</param>
internal sealed class EraseJob(
    ProcessView view, ObjectUndo undo, IReadOnlyList<TrashRange> ranges, ulong? id, EraseRequest request)
{
    public const string Kind = "undo erase";

    /// <summary>Bounds the memory for the objects that had copies.</summary>
    private const int SharedMax = 200_000;

    /// <summary>Each round frees one link of a chain of references.</summary>
    private const int RoundsMax = 8;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(15);

    private readonly HashSet<HeldContent> _shared = [];

    private ShardedMetadataStore Store => view.Store;

    public async Task<JobResult> RunAsync(AdminJob job, CancellationToken token)
    {
        job.Count("erased", 0);
        foreach (TrashRange range in ranges)
        {
            if (request.Overwrite)
            {
                await RetryAsync(() => ReportGapAsync(job, range.Bucket, token), token);
            }

            await EraseAsync(job, range, token);
        }

        if (request.DryRun)
        {
            return new JobResult(IsClean: true, "dry run, nothing was changed");
        }

        if (request.Overwrite)
        {
            await RetryAsync(() => RecallSharedAsync(token), token);
        }

        bool cleans = request.Overwrite || request.All;
        if (cleans || _shared.Count > 0)
        {
            await RetryAsync(() => WaitForGarbageAsync(token), token);
        }

        await ReportSharedAsync(job, token);
        if (cleans)
        {
            await CleanDisksAsync(job, token);
        }

        foreach (TrashRange range in ranges.Where(range => range.Prefix.IsEmpty && job.CountOf("newer") == 0))
        {
            if (await Store.Trash.FindDeletedAsync(range.Bucket.Id, token) is not null)
            {
                await Store.Trash.ForgetAsync(0, range.Bucket.Id, token);
            }
        }

        bool isWhole = job.CountOf("held by copies") + job.CountOf("unchecked") + job.CountOf("newer") == 0;
        return !request.Overwrite ? new(IsClean: true, cleans ? "" : "compaction returns the space")
            : !isWhole ? new(IsClean: false, "some content remains; the rest is overwritten on every replica")
            : job.CountOf("erased") > 0 ? new(IsClean: true, "the erased objects are overwritten on every replica")
            : new(IsClean: true, "undo kept no such object; earlier erasures are overwritten, except for copies");
    }

    private static void Add(AdminJob job, string counter, long more)
    {
        if (more > 0)
        {
            job.Count(counter, job.CountOf(counter) + more);
        }
    }

    private async Task EraseAsync(AdminJob job, TrashRange range, CancellationToken token)
    {
        while (true)
        {
            var page = await RestoreJob.RetryAsync(
                () => undo.ListAsync(range, since: null, ObjectUndo.PageRowsMax, token).AsTask(), view.Time, token);
            var wrong = view.Time.GetUtcNow() + TrashSweep.SkewMax;
            var chosen = page.Rows.Where(row => id is null || row.Id == id)
                .ToLookup(row => row.Removal.At <= job.Record.StartedAt || row.Removal.At > wrong);
            TrashRow[] rows = [.. chosen[true]];
            if (!request.DryRun)
            {
                await RetryAsync(() => ReleaseAsync(job, range, rows, token), token);
            }

            foreach (TrashRow row in rows.TakeWhile(_ => request.DryRun && job.FindingCount < 100))
            {
                job.Find($"would be erased: {range.Bucket.Name}/{row.Key}");
            }

            Add(job, "erased", rows.Length);
            Add(job, "bytes", rows.Sum(row => row.Version.SizeBytes));
            Add(job, "newer", chosen[false].Count());
            if (page.Last is not { } last)
            {
                return;
            }

            range = range with { AfterKey = last.Key.Bytes, AfterId = last.Id };
        }
    }

    /// <summary>Also notes the blobs that other objects may hold, unless the operator only wants space.</summary>
    private async Task ReleaseAsync(AdminJob job, TrashRange range, TrashRow[] rows, CancellationToken token)
    {
        foreach (TrashRow row in rows.Where(_ => request.Overwrite))
        {
            (await undo.ListSourcesAsync(row, token)).ForEach(blob => Note(row, blob));
        }

        foreach (var row in (await undo.EraseAsync(range, rows, token)).Where(_ => request.Overwrite || !request.All))
        {
            Note(row, row.Version.Blob.Id);
        }

        await HeldContent.ChangeAsync(Store.Settings, kept => kept.Union(_shared), token);

        void Note(TrashRow row, BlobId blob)
        {
            // While undo is paused, the disks retain a blob whose last copy is released.
            if (_shared.Count >= SharedMax || undo.Policy?.Since is null)
            {
                Add(job, "unchecked", 1);
                return;
            }

            _shared.Add(new HeldContent(blob, range.Bucket.Name, $"{row.Key}"));
        }
    }

    /// <summary>The disks retain the content that undo has not kept, or has given up early.</summary>
    private async Task ReportGapAsync(AdminJob job, BucketRecord bucket, CancellationToken token)
    {
        var (horizon, retention) = (await Store.Trash.FindHorizonAsync(bucket, token), undo.Policy!.Retention);
        if (horizon > bucket.CreatedAt && horizon + retention > view.Time.GetUtcNow() && retention > TimeSpan.Zero)
        {
            job.Find($"{bucket.Name}: content deleted before {horizon:u} may stay until {horizon + retention:u}");
        }
    }

    private Task<bool> RetryAsync(Func<Task> step, CancellationToken token) => RestoreJob.RetryAsync(
        async () =>
        {
            await step();
            return true;
        },
        view.Time,
        token);

    private async Task RecallSharedAsync(CancellationToken token) =>
        _shared.UnionWith((await HeldContent.ReadAsync(Store.Settings, token)).Where(held => ranges.Any(held.IsIn)));

    private async Task ReportSharedAsync(AdminJob job, CancellationToken token)
    {
        var isDeleted = _shared.Zip(await undo.AreDeletedAsync(_shared.Select(held => held.Blob), token))
            .ToLookup(one => one.Second, one => one.First);
        foreach (HeldContent held in isDeleted[false])
        {
            Add(job, "held by copies", 1);
            job.Find($"a copy, live or deleted, still holds the content of {held.Bucket}/{held.Key}");
        }

        await RetryAsync(
            () => HeldContent.ChangeAsync(
                Store.Settings, kept => kept.Except(isDeleted[true]).Union(isDeleted[false]), token),
            token);
    }

    /// <summary>Waits for the items that are queued now, and for those that their releases queue.</summary>
    private async Task WaitForGarbageAsync(CancellationToken token)
    {
        var shards = Enumerable.Range(0, Store.ShardCount);
        ulong[] done = [];
        for (int round = 0; round < RoundsMax; round++)
        {
            ulong[] ends = await Task.WhenAll(shards.Select(n => Store.Trash.FindGarbageEndAsync(n, token).AsTask()));
            if (ends.SequenceEqual(done))
            {
                return;
            }

            await Task.WhenAll(shards.Select(shard => WaitForQueueAsync(shard, ends[shard], token)));
            done = ends;
        }
    }

    private async Task WaitForQueueAsync(int shard, ulong end, CancellationToken token)
    {
        (ulong head, long since) = (1, view.Time.GetTimestamp());
        while (await Store.ReadGarbageQueueAsync(shard, head - 1, 1, token) is [var first] && first.Sequence <= end)
        {
            (head, since) = first.Sequence == head ? (head, since) : (first.Sequence, view.Time.GetTimestamp());
            if (view.Time.GetElapsedTime(since) > 5 * StallLimit)
            {
                throw Unfinished($"the garbage queue of shard {shard} does not advance");
            }

            await Task.Delay(Pause, view.Time, token);
        }
    }

    /// <summary>The second proof covers the replicas that pull through another one of their data centre.</summary>
    private async Task WaitForReplicasAsync(CancellationToken token)
    {
        long began = view.Time.GetTimestamp();
        for (int proofs = 0; proofs < 2;)
        {
            var (layout, condition, _) = await view.Monitor.Survey.ProveAsync(probesDisks: false, token);
            var nodes = layout.HardwareLayout.Datacenters
                .SelectMany(centre => centre.DataNodes, (_, node) => new DataNodeId(node.Hostname, node.Port));
            DataNodeId[] behind =
                [.. nodes.Where(node => condition.Find(node)?.Replicas.Any(r => r.Lags || r.CatchingUp) != false)];
            bool isSilent = behind.Any(node => condition.Find(node) is null);
            if (behind.Length > 0 && view.Time.GetElapsedTime(began) > (isSilent ? SilenceLimit : StallLimit))
            {
                throw Unfinished($"these nodes are down or behind: {string.Join(", ", behind)}");
            }

            proofs += behind.Length == 0 ? 1 : 0;
            await Task.Delay(Pause, view.Time, token);
        }
    }

    private async Task CleanDisksAsync(AdminJob job, CancellationToken token)
    {
        if (request.Overwrite)
        {
            await WaitForReplicasAsync(token);
        }

        var question = new SpaceQuestion(Cleanup: new(job.Id, request.Overwrite, Compacts: request.All));
        for (long heardAt = view.Time.GetTimestamp(); ; await Task.Delay(Pause, view.Time, token))
        {
            var (processes, silent) = await view.Monitor.Disks.AskAsync(question, token);
            heardAt = silent.Count == 0 ? view.Time.GetTimestamp() : heardAt;
            job.Count("nodes done", processes.Sum(one => one.Cleanup?.Nodes.Count ?? 0));
            if (processes.Any(one => one.Cleanup is null)
                || (silent.Count > 0 && view.Time.GetElapsedTime(heardAt) < SilenceLimit))
            {
                continue;
            }

            Add(job, "bytes freed", processes.Sum(one => one.Cleanup!.FreedBytes));
            string[] missed = [.. silent, .. processes.SelectMany(one => one.Nodes.Except(one.Cleanup!.Nodes))];
            if (missed.Length == 0)
            {
                return;
            }

            throw Unfinished($"{string.Join(", ", missed)}: {processes.Max(one => one.Cleanup!.Fault) ?? "no answer"}");
        }
    }

    private static TimeoutException Unfinished(string cause) =>
        new($"the objects cannot be restored any more, but disks still hold content ({cause}); repeat the command");
}
