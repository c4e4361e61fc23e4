namespace Ambry.Network;

/// <summary>
/// The sending end of a connection. Senders queue frames, and the first one writes for all that arrive meanwhile, so
/// that small frames share a system call. The senders' permits bound the queue. Bulk frames are written one at a time,
/// after the queued small ones, so that on a slow link a small message waits for only one of them. Thread safe; state
/// guarded by <c>_gate</c>.
/// </summary>
/// <param name="broken">Called once, when writing failed.</param>
internal sealed class FrameOutput(FrameSink sink, TimeProvider time, Action<Exception> broken)
{
    /// <summary>
    /// How long a writer lets other waiting work run first, which may queue more frames. A system call and the wake-up
    /// of the peer cost more than the rest of a small request.
    /// </summary>
    private static readonly TimeSpan GatherMax = TimeSpan.FromMicroseconds(200);

    private const int GatherTurnsMax = 32;

    private readonly Lock _gate = new();
    private readonly List<OutgoingFrame> _queue = [];
    private readonly List<OutgoingFrame> _batch = [];
    private bool _isWriting;
    private bool _isHeld;
    private bool _isClosed;
    private long _writingSince;
    private long _writingFrom;

    /// <summary>When the peer stopped accepting pending data; 0 if none is pending.</summary>
    public long StalledSince()
    {
        lock (_gate)
        {
            if (!_isWriting)
            {
                return 0;
            }

            long moved = sink.MovedBytes;
            if (moved != _writingFrom)
            {
                _writingFrom = moved;
                _writingSince = time.GetTimestamp();
            }

            return _writingSince;
        }
    }

    /// <summary>Queues a frame without waiting for the peer. A closed connection ends the frame unsent.</summary>
    public void Send(OutgoingFrame frame)
    {
        if (!TryQueue(frame, out bool isWriter))
        {
            End(frame);
        }
        else if (isWriter)
        {
            _ = WriteAsync(gathers: !frame.IsBulk);
        }
    }

    /// <summary>Buffers frames until <see cref="Resume"/>, because more are about to follow.</summary>
    public void Hold()
    {
        lock (_gate)
        {
            _isHeld = true;
        }
    }

    public void Resume()
    {
        bool isWriter;
        lock (_gate)
        {
            _isHeld = false;
            isWriter = _queue.Count > 0 && TryBecomeWriterLocked();
        }

        if (isWriter)
        {
            _ = WriteAsync(gathers: false);
        }
    }

    /// <summary>Ends the queued frames. A running write ends when its connection is closed.</summary>
    public void Close()
    {
        List<OutgoingFrame> left;
        lock (_gate)
        {
            _isClosed = true;
            left = [.. _queue];
            _queue.Clear();
        }

        left.ForEach(End);
    }

    private static void End(OutgoingFrame frame)
    {
        frame.ReleaseHead();
        frame.EndWrite();
    }

    private bool TryQueue(OutgoingFrame frame, out bool isWriter)
    {
        lock (_gate)
        {
            isWriter = false;
            if (!_isClosed)
            {
                _queue.Add(frame);
                isWriter = !_isHeld && TryBecomeWriterLocked();
            }

            return !_isClosed;
        }
    }

    private bool TryBecomeWriterLocked()
    {
        if (_isWriting)
        {
            return false;
        }

        _isWriting = true;
        _writingSince = time.GetTimestamp();
        _writingFrom = 0;
        return true;
    }

    private async Task WriteAsync(bool gathers)
    {
        try
        {
            long begun = time.GetTimestamp();
            for (int turn = 0; gathers && MayGather(turn, begun); turn++)
            {
                await Task.Yield();
            }

            while (TryTakeBatch())
            {
                await WriteBatchAsync().ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            Close();
            sink.Dispose();
            broken(exception);
        }
    }

    /// <summary>An idle process sends at once.</summary>
    private bool MayGather(int turn, long begun) =>
        turn < GatherTurnsMax && ThreadPool.PendingWorkItemCount > 0 && time.GetElapsedTime(begun) < GatherMax;

    /// <summary>Returns false if the queue is empty; another sender may then become the writer.</summary>
    private bool TryTakeBatch()
    {
        lock (_gate)
        {
            if (_queue.Count > 0)
            {
                FillBatchLocked();
                return true;
            }

            _isWriting = false;
            sink.Dispose();
            return false;
        }
    }

    private void FillBatchLocked()
    {
        OutgoingFrame? bulk = null;
        int left = 0;
        for (int i = 0; i < _queue.Count; i++)
        {
            OutgoingFrame frame = _queue[i];
            if (!frame.IsBulk)
            {
                _batch.Add(frame);
            }
            else if (bulk is null)
            {
                bulk = frame;
            }
            else
            {
                _queue[left++] = frame;
            }
        }

        _queue.RemoveRange(left, _queue.Count - left);
        if (bulk is not null)
        {
            _batch.Add(bulk);
        }
    }

    private async ValueTask WriteBatchAsync()
    {
        int written = 0;
        try
        {
            for (; written < _batch.Count; written++)
            {
                await WriteFrameAsync(_batch[written]).ConfigureAwait(false);
            }

            await sink.FlushAsync().ConfigureAwait(false);
        }
        finally
        {
            for (; written < _batch.Count; written++)
            {
                End(_batch[written]);
            }

            _batch.Clear();
        }
    }

    private async ValueTask WriteFrameAsync(OutgoingFrame frame)
    {
        if (frame.TryBeginWrite())
        {
            await sink.WriteAsync(frame.Head.Bytes).ConfigureAwait(false);
            await frame.WriteContentAsync(sink).ConfigureAwait(false);
        }

        End(frame);
    }
}
