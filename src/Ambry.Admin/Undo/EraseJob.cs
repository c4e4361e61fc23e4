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

    private const string Held = "held by copies";
    private const string Retained = "retained by disks";
    private const string Unchecked = "unchecked";

    private const string FreedNote = "'bytes freed' counts the log space that this job compacted on all replicas, with "
        + "unused ends of segments; it omits background compaction";

    /// <summary>Each round frees one link of a chain of references.</summary>
    private const int RoundsMax = 8;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(15);

    private bool _hasNoted;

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

        bool cleans = request.Overwrite || request.All;
        if (cleans || _hasNoted)
        {
            await RetryAsync(() => WaitForGarbageAsync(token), token);
        }

        if (request.Overwrite)
        {
            // A replica that lacks a delete would report the blob as live.
            await WaitForReplicasAsync(token);
        }

        if (request.Overwrite || _hasNoted)
        {
            await RetryAsync(() => ReportRemainsAsync(job, token), token);
        }

        if (cleans)
        {
            await CleanDisksAsync(job, token);
        }

        // A deleted bucket keeps its name while the command must be repeated.
        bool isWhole = job.CountOf("newer") == 0
            && (!request.Overwrite || job.CountOf(Held) + job.CountOf(Retained) + job.CountOf(Unchecked) == 0);
        foreach (TrashRange range in ranges.Where(range => range.Prefix.IsEmpty && isWhole))
        {
            if (await Store.Trash.FindDeletedAsync(range.Bucket.Id, token) is not null)
            {
                await Store.Trash.ForgetAsync(0, range.Bucket.Id, token);
            }
        }

        return !request.Overwrite ? new(IsClean: true, cleans ? FreedNote : "compaction returns the space")
            : !isWhole ? new(IsClean: false, "some content remains; the rest is overwritten on every replica")
            : job.CountOf("erased") > 0 ? new(IsClean: true, "the erased objects are overwritten on every replica")
            : new(IsClean: true, "undo kept no such object; earlier erasures are overwritten, but the copies of "
                + "objects that expired, or were erased without --overwrite, may remain");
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
                await RetryAsync(() => ReleaseAsync(range, rows, token), token);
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

    /// <summary>
    /// To overwrite, it first notes all blobs, so that an interruption forgets none. Otherwise it notes those that
    /// other objects may hold, unless the operator only wants space.
    /// </summary>
    private async Task ReleaseAsync(TrashRange range, TrashRow[] rows, CancellationToken token)
    {
        List<HeldContent> all = [];
        foreach (TrashRow row in rows.Where(_ => request.Overwrite))
        {
            List<BlobId> sources = await undo.ListSourcesAsync(row, token);
            all.AddRange(sources.Append(row.Version.Blob.Id).Select(blob => ToLine(row, blob)));
        }

        await NoteAsync(all, token);
        List<TrashRow> shared = await undo.EraseAsync(range, rows, token);
        if (!request.Overwrite && !request.All)
        {
            await NoteAsync(shared.ConvertAll(row => ToLine(row, row.Version.Blob.Id)), token);
        }

        HeldContent ToLine(TrashRow row, BlobId blob) => new(blob, range.Bucket.Name, $"{row.Key}");
    }

    private async Task NoteAsync(List<HeldContent> lines, CancellationToken token)
    {
        if (lines.Count > 0)
        {
            _hasNoted = true;
            await HeldContent.AddAsync(Store.Settings, lines, token);
        }
    }

    private async Task ReportGapAsync(AdminJob job, BucketRecord bucket, CancellationToken token)
    {
        if (await Store.Trash.FindRetainedAsync(bucket, token) is var (before, until))
        {
            job.Find($"{bucket.Name}: content deleted before {before:u} may stay until {until:u}");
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

    /// <summary>Checks the noted blobs of this and earlier erasures, and forgets those that are gone.</summary>
    private async Task ReportRemainsAsync(AdminJob job, CancellationToken token)
    {
        Dictionary<string, long> counts = [];
        await foreach (var (page, lines) in HeldContent.ReadAsync(Store.Settings, token))
        {
            HeldContent[] due = [.. lines.Where(line => request.All || ranges.Any(line.IsIn))];
            var byState = due.Zip(await undo.FindRemainsAsync(due.Select(line => line.Blob), token))
                .ToLookup(one => one.Second, one => one.First);
            await HeldContent.RemoveAsync(Store.Settings, page, byState[ErasedContent.Gone], token);
            Report(byState[ErasedContent.Live], Held, "a copy, live or deleted, still holds");
            Report(byState[ErasedContent.Retained], Retained, "for up to deletedRetention, the disks retain");
            Report(byState[ErasedContent.Unknown], Unchecked, "too few replicas answered to check");
        }

        void Report(IEnumerable<HeldContent> remains, string counter, string cause)
        {
            foreach (HeldContent line in remains)
            {
                job.Count(counter, counts[counter] = counts.GetValueOrDefault(counter) + 1);
                job.Find($"{cause} the content of {line.Bucket}/{line.Key}");
            }
        }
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
