using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Undo;
using Ambry.Objects.Undo;
using Ambry.Protocol;

namespace Ambry.Admin.Undo;

/// <summary>
/// Gives up deleted objects for good. To overwrite or compact, it then waits until their blobs are deleted on every
/// replica. That clean-up covers all deleted content of the keys, so a second job completes an interrupted one.
/// </summary>
/// <param name="id">Only this row; null for all.</param>
internal sealed class EraseJob(
    ProcessView view, ObjectUndo undo, IReadOnlyList<TrashRange> ranges, ulong? id, EraseRequest request)
{
    public const string Kind = "undo erase";

    private const string Held = "held by copies";
    private const string Retained = "retained by disks";
    private const string Unchecked = "unchecked";
    private const string Elsewhere = "out of reach";

    private const string FreedNote = "'bytes freed' is what the segments of all replicas have shrunk by during this "
        + "job's compaction; it omits background compaction";

    /// <summary>Each round frees one link of a chain of references.</summary>
    private const int RoundsMax = 8;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromSeconds(15);

    private readonly HashSet<BucketId> _sent = [];
    private bool _hasNoted;

    private ShardedMetadataStore Store => view.Store;

    public async Task<JobResult> RunAsync(AdminJob job, CancellationToken token)
    {
        job.Count("erased", 0);
        foreach (TrashRange range in ranges)
        {
            if (request is { Overwrite: true, All: false })
            {
                await RetryAsync(() => ReportGapAsync(job, range.Bucket, token), token);
            }

            await EraseAsync(job, range with { HasMarkers = id is null }, token);
        }

        if (request.Overwrite || !request.All)
        {
            await RetryAsync(() => ReportOthersAsync(job, token), token);
        }

        if (job.CountOf("newer") is var newer and > 0)
        {
            job.Find($"{newer} object(s) stay, because their gateway's clock dates their deletion after this job's "
                + "start; to erase them, repeat the command");
        }

        if (request.DryRun)
        {
            return new JobResult(IsClean: true, "dry run, nothing was changed");
        }

        await FinishAsync(job, token);

        // A deleted bucket keeps its name while the command must be repeated.
        bool isWhole = job.CountOf("newer") == 0
            && (!request.Overwrite || new[] { Held, Retained, Unchecked, Elsewhere }.Sum(job.CountOf) == 0);
        foreach (TrashRange range in ranges.Where(range => range.Prefix.IsEmpty && isWhole))
        {
            if (await Store.Trash.FindDeletedAsync(range.Bucket.Id, token) is not null)
            {
                await Store.Trash.ForgetAsync(0, range.Bucket.Id, token);
            }
        }

        return !request.Overwrite ? new(IsClean: true, request.All ? FreedNote : "compaction returns the space")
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

    private async Task FinishAsync(AdminJob job, CancellationToken token)
    {
        bool cleans = request.Overwrite || request.All;
        if (cleans || _hasNoted)
        {
            await RetryAsync(() => WaitForGarbageAsync(token), token);
        }

        if (request.Overwrite)
        {
            // A replica that lacks a delete would report the blob as live, and would not end its retention.
            await WaitForReplicasAsync(token);
        }

        if (cleans)
        {
            var keys = request.All ? new ErasedKeys() : new(ranges[0].Bucket.Name, request.Prefix, ranges[0].IsKey);
            var cleanup = new DiskCleanup($"{job.Id}-end", Overwrites: false, Compacts: request.All) { Keys = keys };
            var results = await CleanDisksAsync(job, cleanup, token);
            if (request.All)
            {
                job.Count("bytes freed", job.CountOf("bytes freed") + results.Sum(one => one.FreedBytes));
            }

            ReportDisks(job, results);
        }

        // Only the blobs that are gone before the overwriting may be forgotten.
        if (request.Overwrite || _hasNoted)
        {
            await RetryAsync(() => ReportRemainsAsync(job, token), token);
        }

        if (request.Overwrite)
        {
            await WaitForReplicasAsync(token);
            ReportKeptFolders(job, await CleanDisksAsync(job, new(job.Id, Overwrites: true, Compacts: false), token));
        }
    }

    private async Task EraseAsync(AdminJob job, TrashRange range, CancellationToken token)
    {
        while (true)
        {
            var page = await RestoreJob.RetryAsync(
                () => undo.ListAsync(range, since: null, ObjectUndo.PageRowsMax, token).AsTask(), view.Time, token);
            var wrong = view.Time.GetUtcNow() + TrashSweep.SkewMax;
            var chosen = page.Rows.Where(row => !row.Version.IsDeleteMarker && (id ?? row.Id) == row.Id)
                .ToLookup(IsDue);
            TrashRow[] rows = [.. chosen[true]];
            if (rows.Any(row => ReplicationState.Of(row.Version).Copies.Count > 0))
            {
                _sent.Add(range.Bucket.Id);
            }

            if (!request.DryRun)
            {
                await RetryAsync(() => ReleaseAsync(range, rows, token), token);
                await RetryAsync(() => undo.EraseMarkersAsync(range, page.Rows, IsDue, token), token);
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

            bool IsDue(TrashRow row) => row.Removal.At <= job.Record.StartedAt || row.Removal.At > wrong;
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
            job.Find($"{bucket.Name}: content that was copied or renamed to these keys, and deleted before "
                + $"{before:u}, may stay until {until:u}; 'erase --all' reaches it");
        }
    }

    private async Task ReportOthersAsync(AdminJob job, CancellationToken token)
    {
        var others = new OtherCopies(view);
        List<OtherCopy> found = [.. await others.ListSitesAsync(token), .. await others.ListBackupsAsync(token)];
        foreach (TrashRange range in ranges)
        {
            bool meansHistory = !request.All && job.CountOf("erased") == 0;
            found.AddRange(id is null ? await others.ListLiveAsync(range, meansHistory, token) : []);
            found.AddRange(await others.ListOutsideAsync(range, _sent.Contains(range.Bucket.Id), token));
        }

        foreach (OtherCopy copy in found.Distinct().OrderBy(copy => copy.IsAdvice))
        {
            job.Find(copy.Line);
            Add(job, Elsewhere, copy.IsAdvice ? 0 : 1);
        }
    }

    /// <summary>A snapshot may be older than the content, so it changes no result.</summary>
    private void ReportDisks(AdminJob job, List<CleanupResult> results)
    {
        foreach (string disk in results.SelectMany(one => one.Snapshots ?? []))
        {
            job.Find($"a snapshot or a reflink copy holds segments of {disk}, perhaps with the erased content");
        }

        foreach (string disk in results.SelectMany(one => one.Opaque ?? []).Where(_ => request.Overwrite))
        {
            job.Find($"the file system of {disk} does not show whether a snapshot has the erased content");
        }

        foreach (string node in results.Where(one => one.Snapshots is null).SelectMany(one => one.Nodes))
        {
            job.Find($"{node} runs an earlier release, which retains replaced parts and aborted uploads");
            Add(job, Elsewhere, 1);
        }
    }

    private static void ReportKeptFolders(AdminJob job, List<CleanupResult> overwritten)
    {
        foreach (string folder in overwritten.SelectMany(one => one.KeptFolders ?? []))
        {
            job.Find($"the folder {folder} belongs to no replica and is not overwritten; it may hold the content. "
                + "Repeat this in a minute. If the folder stays, delete it once 'ambryctl mapping verify' finds "
                + "nothing missing and you need no deleted object that undo still keeps");
            Add(job, Elsewhere, 1);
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
            var (layout, condition, _) = await view.Monitor.Observer.ProveAsync(probesDisks: false, token);
            var nodes = layout.HardwareLayout.Datacenters
                .SelectMany(centre => centre.DataNodes, (_, node) => new DataNodeId(node.Hostname, node.Port));
            DataNodeId[] behind =
            [
                .. nodes.Where(node => condition.Find(node) is not { Recodings: null } report
                    || report.Replicas.Any(r => r.Lags || r.CatchingUp)),
            ];
            bool isSilent = behind.Any(node => condition.Find(node) is null);
            if (behind.Length > 0 && view.Time.GetElapsedTime(began) > (isSilent ? SilenceLimit : StallLimit))
            {
                bool recodes = behind.Any(node => condition.Find(node)?.Recodings is not null);
                string state = recodes ? "are down or behind, or recode a partition" : "are down or behind";
                throw Unfinished($"these nodes {state}: {string.Join(", ", behind)}");
            }

            proofs += behind.Length == 0 ? 1 : 0;
            await Task.Delay(Pause, view.Time, token);
        }
    }

    private async Task<List<CleanupResult>> CleanDisksAsync(AdminJob job, DiskCleanup cleanup, CancellationToken token)
    {
        var question = new SpaceQuestion(Cleanup: cleanup);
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

            string[] missed = [.. silent, .. processes.SelectMany(one => one.Nodes.Except(one.Cleanup!.Nodes))];
            if (missed.Length == 0)
            {
                return [.. processes.Select(one => one.Cleanup!)];
            }

            throw Unfinished($"{string.Join(", ", missed)}: {processes.Max(one => one.Cleanup!.Fault) ?? "no answer"}");
        }
    }

    private static TimeoutException Unfinished(string cause) =>
        new($"the objects cannot be restored any more, but disks still hold content ({cause}); repeat the command");
}
