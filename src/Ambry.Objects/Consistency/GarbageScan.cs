using Ambry.Metadata;
using Ambry.Objects.Backups;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Finds and deletes unreferenced blobs left by failed puts, lost responses and lost races. Scans one replica of each
/// partition in bounded memory and checks each old blob with <see cref="GarbagePolicy"/>, twice before a deletion. A
/// composite is deleted without its chunks, which are checked separately. <see cref="ReferenceScan"/> also releases
/// references that belong to no key. One run at a time.
/// </summary>
public sealed class GarbageScan
{
    /// <summary>Pages without progress before a partition is left for a later scan.</summary>
    private const int StallsMax = 3;

    private readonly IBlobListing _listing;
    private readonly IMetadataStore _metadataStore;
    private readonly IBlobRouter _router;
    private readonly SharedPartRelease _sharedParts;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ObjectsMetrics _metrics;

    // Counts the runs. It begins at the clock, so that a process that often restarts varies its choice too.
    private uint _turn;

    /// <param name="metrics">Null for none.</param>
    public GarbageScan(
        IBlobListing listing,
        IMetadataStore metadataStore,
        IBlobRouter router,
        TimeProvider time,
        ILogger<GarbageScan> logger,
        ObjectsMetrics? metrics = null)
    {
        _listing = listing;
        _metadataStore = metadataStore;
        _router = router;
        _sharedParts = new SharedPartRelease(metadataStore, router, logger);
        _time = time;
        _logger = logger;
        _metrics = metrics ?? ObjectsMetrics.None;
        _turn = (uint)time.GetUtcNow().ToUnixTimeMilliseconds();
    }

    /// <summary>
    /// Scans the blobs that exist now. After a cancellation, <paramref name="progress"/> records the work done, and a
    /// run with the same object resumes there.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    /// <exception cref="IOException">The metadata store's identity is unavailable, or a forced delete was refused.
    /// Nothing was done.</exception>
    public async ValueTask<GarbageScanReport> RunAsync(
        GarbageScanOptions options, GarbageScanProgress progress, CancellationToken token)
    {
        options.Validate();
        var identity = await _metadataStore.GetIdentityAsync(token);
        if (options.ForcedGenerations.Count > 0)
        {
            await CheckForcedDeleteAsync(options, identity, token);
        }

        var pace = await ScanPace.MeasureAsync(_listing, options, token);
        progress.Begin(options.IsDryRun);

        // A dry run shows what the next run would delete.
        uint turn = options.IsDryRun ? _turn : _turn++;
        foreach (var group in _listing.Partitions.Where(one => !progress.IsDone(one)).Chunk(pace.GroupSize))
        {
            progress.CurrentFrom = group[0];
            var runs = (await pace.RatesOfAsync(group, token)).Select(rate => new Run(
                options,
                progress,
                new GarbagePolicy(_metadataStore, _router, _time, options, identity),
                new RateLimit(_time, rate),
                new RateLimit(_time, options.BytesPerSecond / group.Length)));
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
            await Task.WhenAll(runs.Zip(group, (run, partition) => WalkAsync(run, partition, turn, stop)));
        }

        var referenceScan = new ReferenceScan(_metadataStore, _time, _logger)
        {
            MadeAfter = options.IsAutomatic ? await FindLastLossAsync(token) + options.ClockSkewMax : default,
        };
        if (await referenceScan.RunAsync(options, token) is { } references)
        {
            progress.Count(references);
        }
        else
        {
            Log.ReferencesUnknown(_logger);
        }

        progress.End();
        var report = progress.ToReport();
        Log.GarbageScanned(
            _logger, report.Examined, report.Unreferenced.Blobs, report.Deleted.Blobs, report.IsComplete);
        return report;
    }

    /// <summary>The last time at which the store may have lost keys.</summary>
    private async ValueTask<DateTimeOffset> FindLastLossAsync(CancellationToken token)
    {
        var markedAt = (await StoreProvenance.ReadAsync(_metadataStore, _time.GetUtcNow(), token)).MarkedAt;
        var bornAt = (await _metadataStore.GetIdentityAsync(token)).BornAt;
        return markedAt > bornAt ? markedAt : bornAt;
    }

    /// <summary>
    /// Runs a full dry run first: a generation that still writes is not a former generation of this store.
    /// </summary>
    private async ValueTask CheckForcedDeleteAsync(
        GarbageScanOptions options, MetadataIdentity identity, CancellationToken token)
    {
        var rule = new ForcedDelete(options, identity, _time.GetUtcNow());
        rule.Check(await _metadataStore.IsRebuiltAsync(token));
        rule.Check(await RunAsync(rule.Rehearsal, new GarbageScanProgress(), token));
    }

    /// <summary>A fault stops the whole group at once: it may be that a clock is wrong.</summary>
    private async Task WalkAsync(Run run, PartitionId partition, uint turn, CancellationTokenSource stop)
    {
        try
        {
            if (!await TryWalkAsync(run, partition, turn, stop.Token))
            {
                Log.PartitionSkipped(_logger, partition);
                run.Progress.Skip(partition);
            }
        }
        catch
        {
            stop.Cancel();
            throw;
        }
    }

    private async ValueTask<bool> TryWalkAsync(Run run, PartitionId partition, uint turn, CancellationToken token)
    {
        var replicas = _listing.ReplicasOf(partition);
        if (replicas.Count > 0 && _listing.ReplicasNeededFor(partition) > 1)
        {
            // The fragments of an unfinished write are not replicated, so each replica may have others.
            int first = (int)(turn % replicas.Count);
            replicas = [.. replicas.Skip(first), .. replicas.Take(first)];
        }

        var begun = run.Progress.PositionOf(partition);
        var starts = replicas
            .OrderBy(node => node == begun?.Node ? 0 : 1)
            .Select(node => node == begun?.Node ? begun.Value : BlobListPosition.Start(partition, node));
        foreach (var start in starts.ToList())
        {
            if (await TryWalkAsync(run, start, token))
            {
                run.Progress.Finish(partition);
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns false if the replica stopped responding. Its earlier pages remain valid.</summary>
    private async ValueTask<bool> TryWalkAsync(Run run, BlobListPosition position, CancellationToken token)
    {
        long end = -1;
        int stalls = 0;
        while (stalls < StallsMax)
        {
            var page = await _listing.ReadAsync(position, run.Options.PageRecords, token);
            if (page.Error != RouterError.None)
            {
                return false;
            }

            bool isReplaced = page.Next.Token.Incarnation != position.Token.Incarnation;
            end = end < 0 || isReplaced ? page.LastLsn : end;
            foreach (var blob in page.Blobs
                .Where(blob => !BackupBlobs.Contains(blob.Id) && !DeletionLog.Contains(blob.Id)))
            {
                await ExamineAsync(run, blob, token);
            }

            stalls = page.Next == position ? stalls + 1 : 0;
            position = page.Next;
            run.Progress.MoveTo(position);
            await (run.Progress.Checkpoint?.Invoke(position, token) ?? ValueTask.CompletedTask);
            if (position.Token.Lsn >= end)
            {
                return true;
            }
        }

        return false;
    }

    private async ValueTask ExamineAsync(Run run, BlobListItem blob, CancellationToken token)
    {
        await run.Blobs.SpendAsync(1, token);
        var scanned = await run.Policy.DecideAsync(blob, isFinal: false, token);
        if (scanned.Result == GarbageScanResult.Orphan && !run.Options.IsDryRun)
        {
            scanned = await DeleteAsync(run, blob, token);
        }

        _metrics.Scanned(scanned.Result);
        run.Progress.Count(scanned, run.Options.ListMax);
    }

    /// <summary>Rechecks a blob and deletes it if it is still unreferenced.</summary>
    private async ValueTask<ScannedBlob> DeleteAsync(Run run, BlobListItem blob, CancellationToken token)
    {
        var scanned = await run.Policy.DecideAsync(blob, isFinal: true, token);
        if (scanned.Result != GarbageScanResult.Orphan)
        {
            return scanned;
        }

        // A composite's shared parts are blobs that are checked separately.
        bool isReleased = blob.Id.Kind != BlobKind.Loan || await _sharedParts.TryReleaseAsync(blob.Id, token);
        var error = isReleased
            ? await _router.DeleteAsync(blob.Id, DeleteScope.MetadataBlobOnly, token)
            : RouterError.Unavailable;
        if (error is not (RouterError.None or RouterError.NotFound))
        {
            Log.GarbageNotDeleted(_logger, blob.Id, error);
            return scanned with { Result = GarbageScanResult.DeleteFailed };
        }

        Log.GarbageDeleted(_logger, blob.Id, blob.CreatedAt);
        _metrics.GarbageDeleted(blob.Id.Kind, blob.SizeBytes);
        run.Progress.CountDeleted(blob.SizeBytes);
        await run.Bytes.SpendAsync(blob.SizeBytes, token);
        return scanned;
    }

    private sealed record Run(
        GarbageScanOptions Options,
        GarbageScanProgress Progress,
        GarbagePolicy Policy,
        RateLimit Blobs,
        RateLimit Bytes);
}
