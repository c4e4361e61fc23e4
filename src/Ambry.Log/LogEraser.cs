using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// Erases the content of records in the sealed segments of an open log. Durability order: the erase journal, the
/// overwritten records, the removal of the erase journal.
/// </summary>
internal sealed class LogEraser(
    IDisk disk, string folder, LogSegmentSet segments, AppendQueue queue, SegmentEditor editor)
{
    public async ValueTask EraseAsync(
        IReadOnlyList<LogPosition> records, byte erasedKind, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfZero(erasedKind);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(records.Count, EraseJournal.MaxRecords, nameof(records));
        token.ThrowIfCancellationRequested();
        queue.ThrowIfClosed();
        await editor.RunExclusiveAsync(() => EraseLockedAsync(records, erasedKind, token));
    }

    private async ValueTask EraseLockedAsync(
        IReadOnlyList<LogPosition> records, byte erasedKind, CancellationToken token)
    {
        var held = new Dictionary<uint, LogSegment>();
        try
        {
            List<ErasedRecord> erased = await PlanErasureAsync(records, erasedKind, held, token);
            if (erased.Count > 0)
            {
                await CarryOutAsync(erased, held);
            }
        }
        finally
        {
            foreach (LogSegment segment in held.Values)
            {
                segment.Release();
            }
        }
    }

    /// <summary>Computes the new headers of the records that are not yet erased, and acquires their segments.</summary>
    private async ValueTask<List<ErasedRecord>> PlanErasureAsync(
        IReadOnlyList<LogPosition> records,
        byte erasedKind,
        Dictionary<uint, LogSegment> held,
        CancellationToken token)
    {
        List<ErasedRecord> erased = new(records.Count);
        foreach (LogPosition position in records)
        {
            if (!held.TryGetValue(position.Segment, out LogSegment? segment))
            {
                LiveSegment live = Array.Find(segments.Live, live => live.Number == position.Segment)
                    ?? throw editor.Absent(position);
                if (live.IsTail)
                {
                    throw new InvalidOperationException(
                        $"Segment {position.Segment} of log {folder} still gets records.");
                }

                ObjectDisposedException.ThrowIf(!live.Segment.TryAcquire(), typeof(AppendLog));
                held[position.Segment] = segment = live.Segment;
            }

            var bytes = new byte[RecordCodec.HeaderBytes];
            await LogReader.FillAsync(segment, position.Offset, bytes, token);
            if (!RecordCodec.TryRead(
                    bytes, segment.Identity, position.Offset, out LogRecordHeader header, out long durable)
                || header.Kind == RecordCodec.MarkKind
                || position.Offset + RecordCodec.SizeOf(header.Lengths) > segment.SizeBytes)
            {
                throw segment.Corrupt(position.Offset, "no valid record header");
            }

            if (header.Kind != erasedKind)
            {
                erased.Add(new ErasedRecord(position, RecordEraser.Erased(header, erasedKind), durable));
            }
        }

        return erased;
    }

    /// <summary>
    /// Once the erase journal may exist, a fault fails the log. The next opening finishes the erasure.
    /// </summary>
    private async ValueTask CarryOutAsync(List<ErasedRecord> erased, Dictionary<uint, LogSegment> held)
    {
        var eraser = new RecordEraser(disk, folder);
        await eraser.StageAsync(segments.Tail.Segment.LogId, erased);
        try
        {
            await eraser.PublishAsync();
            await eraser.EraseAsync(erased, held);
            await eraser.RemoveJournalAsync();
        }
        catch (IOException fault)
        {
            queue.Poison(fault);
            throw fault is DiskFullException ? new IOException(fault.Message, fault) : queue.Poisoned(fault);
        }
    }
}
