using Ambry.Log;
using Ambry.Store.Index;

namespace Ambry.Store.Summary;

/// <summary>
/// Owns a store's summary. It makes the checks that an opening with the summary has deferred, rewrites the summary
/// when enough files are new, and keeps the filters within their budget. See ADR 0117. One caller at a time; reads,
/// changes and compaction run concurrently.
/// </summary>
internal sealed class Summarizer(StoreServices services, SummaryFile file) : IAsyncDisposable
{
    /// <summary>A rewrite waits until this fraction of the files is new, since it writes all filters.</summary>
    private const int NewFilesDivisor = 128;

    /// <summary>About half a second on a hard disk.</summary>
    private const int ChecksPerStep = 32;

    private static readonly TimeSpan PutsCountFor = TimeSpan.FromHours(1);

    private Queue<uint> _unchecked = [];
    private Dictionary<uint, LogRecoveryHint> _ends = [];
    private long _heldBytes;
    private long _puts = long.MaxValue;
    private long? _putAt;
    private bool _isShortageLogged;

    public StoreSummary? Current { get; private set; }

    /// <summary>Such a store must open without its summary, or it would serve and fail in turn.</summary>
    public bool HasFailedCheck { get; private set; }

    public SealedHeaders Segments => Current?.Segments ?? SealedHeaders.None;

    public async ValueTask ReadAsync(CancellationToken token) => Current = await file.ReadAsync(token);

    /// <summary>Makes the next opening read every file.</summary>
    public async ValueTask DiscardAsync()
    {
        await DisposeAsync();
        await file.DeleteAsync();
    }

    /// <summary>Checks the segments that the summary lacks, and queues the others.</summary>
    /// <param name="indexed">The newest record of each index file.</param>
    /// <exception cref="CorruptRecordException">A segment is an older copy.</exception>
    public async ValueTask CheckNewSegmentsAsync(
        IAppendLog log, IEnumerable<LogRecoveryHint> indexed, CancellationToken token)
    {
        (_unchecked, _ends) = (new(Segments.Numbers.OrderDescending()), []);
        foreach (LogRecoveryHint end in SealedSegmentCheck.FindEnds(log, indexed))
        {
            if (Segments.Contains(end.Position.Segment))
            {
                _ends[end.Position.Segment] = end;
            }
            else
            {
                await SealedSegmentCheck.RunAsync(log, end, token);
            }
        }
    }

    /// <summary>Returns the number of files that it has checked or written.</summary>
    /// <exception cref="IOException">The store must be opened again, and then finds any damage itself.</exception>
    public async ValueTask<int> RunOnceAsync(IndexedLog data, CancellationToken token)
    {
        try
        {
            if (await CheckSomeAsync(data, token) is > 0 and var count)
            {
                return count;
            }
        }
        catch (IOException)
        {
            HasFailedCheck = true;
            throw;
        }

        bool isWritten = await TryWriteAsync(data, token);
        await PlaceFiltersAsync(data.Index, token);
        return isWritten ? 1 : 0;
    }

    /// <summary>Moves the filters that the summary has into memory if they all fit, and otherwise out of it.</summary>
    public async ValueTask PlaceFiltersAsync(BlobIndex index, CancellationToken token)
    {
        (_putAt, _puts) = (index.Puts > _puts ? services.Time.GetTimestamp() : _putAt, index.Puts);
        bool takesPuts = _putAt is { } at && services.Time.GetElapsedTime(at) < PutsCountFor;
        IndexFile[] all = index.View.Files;
        IndexFile[] movable = Array.FindAll(all, one => PlaceInSummary(one)?.Stripes is { IsDamaged: false });
        long wanted = all.Sum(one => (long)one.Outline.Header.FilterBytes);
        long least = wanted - movable.Sum(one => (long)one.Outline.Header.FilterBytes);
        _heldBytes = services.Options.Filters.Exchange(_heldBytes, wanted, least, takesPuts);
        if (_heldBytes < wanted && movable.Any(one => one.Place.Stripes is null))
        {
            Array.ForEach(movable, one => one.Place = PlaceInSummary(one)!);
            index.OnFiltersMoved();
        }
        else if (_heldBytes == wanted && movable.Any(one => one.Place.Stripes is not null)
            && await Current!.Stripes.LoadAsync(token) is { } filters)
        {
            Array.ForEach(movable, one => one.Place = new FilterPlace(filters[PlaceInSummary(one)!.Slot]));
            index.OnFiltersMoved();
        }

        if (_heldBytes < wanted && !_isShortageLogged)
        {
            _isShortageLogged = true;
            Log.FiltersOnDisk(services.Logger, services.Name, wanted - least);
        }

        await RecoverFiltersAsync(index, token);
    }

    public async ValueTask DisposeAsync()
    {
        _heldBytes = services.Options.Filters.Exchange(_heldBytes, 0, 0, takesPuts: false);
        await ReplaceAsync(null);
    }

    private FilterPlace? PlaceInSummary(IndexFile one) =>
        Current is not null && Current.Files.TryGetValue(one.Name, out IndexOutline copy)
        && copy.Header == one.Outline.Header
            ? copy.Place
            : null;

    private async ValueTask<int> CheckSomeAsync(IndexedLog data, CancellationToken token)
    {
        int count = 0;
        for (; count < ChecksPerStep && _unchecked.TryPeek(out uint segment); count++)
        {
            await data.Log.CheckSealedAsync(segment, token);
            if (_ends.TryGetValue(segment, out LogRecoveryHint end))
            {
                await SealedSegmentCheck.RunAsync(data.Log, end, token);
            }

            _unchecked.Dequeue();
        }

        foreach (IndexFile one in data.Index.View.Files.Where(one => !one.IsChecked).Take(ChecksPerStep - count))
        {
            await data.Index.TryReadAsync(one, held => held.CheckAsync(token), new RepairBudget(), token);
            count++;
        }

        return count;
    }

    /// <summary>Gives up a damaged summary, after reading the filters that only it held from the index files.</summary>
    private async ValueTask RecoverFiltersAsync(BlobIndex index, CancellationToken token)
    {
        if (Current is not { Stripes.IsDamaged: true })
        {
            return;
        }

        Log.SummaryUnusable(services.Logger, services.Name, "a stripe of its filters is damaged");
        foreach (IndexFile one in index.View.Files.Where(one => one.Place.Stripes is not null))
        {
            await index.TryReadAsync(one, held => held.LoadFilterAsync(token), new RepairBudget(), token);
        }

        index.OnFiltersMoved();
        await ReplaceAsync(null);
    }

    private async ValueTask<bool> TryWriteAsync(IndexedLog data, CancellationToken token)
    {
        // The last index file of the tail is rewritten under its name, so none of the tail's is included.
        SealedHeaders segments = data.Log.CopySealedHeaders();
        IndexFile[] files = Array.FindAll(data.Index.View.Files, one => segments.Contains(one.Range.LogSegment));
        int added = segments.Numbers.Count(number => !Segments.Contains(number))
            + files.Count(one => PlaceInSummary(one) is null);
        int all = segments.Numbers.Count + files.Length;
        if (added < Math.Max(services.Options.SummaryFilesMin, all / NewFilesDivisor))
        {
            return false;
        }

        StoreSummary? written;
        try
        {
            // A full disk needs its summaries most, and they are a thousandth of its content.
            long headroom = services.Options.HeadroomBytes / 8 * 7;
            written = await file.WriteAsync(segments, Array.ConvertAll(files, one => one.Outline), headroom, token);
        }
        catch (IOException fault)
        {
            Log.SummaryNotWritten(services.Logger, services.Name, fault);
            return false;
        }

        if (written is null)
        {
            return false;
        }

        foreach (IndexFile one in files.Where(one => one.Place.Stripes is not null))
        {
            one.Place = written.Files[one.Name].Place;
        }

        await ReplaceAsync(written);
        return true;
    }

    private ValueTask ReplaceAsync(StoreSummary? next)
    {
        (StoreSummary? former, Current) = (Current, next);
        return former?.Stripes.DisposeAsync() ?? ValueTask.CompletedTask;
    }
}
