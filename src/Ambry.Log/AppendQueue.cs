using System.Threading.Channels;
using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// The bounded queue between callers and the <see cref="AppendLoop"/>. It also records that the log is closed or has
/// failed, and refuses requests from then on. Thread safe, with one reader.
/// </summary>
internal sealed class AppendQueue(IDisk disk, string folder, AppendLogOptions options)
{
    private readonly Channel<PendingAppend> _queue = Channel.CreateBounded<PendingAppend>(
        new BoundedChannelOptions(options.MaxQueuedAppends) { SingleReader = true });

    private volatile Exception? _fault;
    private volatile bool _closed;
    private int _unanswered;

    public ChannelReader<PendingAppend> Reader => _queue.Reader;

    public Exception? Fault => _fault;

    public bool IsClosed => _closed;

    /// <summary>Whether an append is waiting for room, queued, or in the loop's current batch.</summary>
    public bool HasUnanswered => Volatile.Read(ref _unanswered) > 0;

    public ValueTask<AppendedRecord> AppendAsync(LogAppend record, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        ThrowIfClosed();
        PendingAppend pending = PendingAppend.Create(record, options.SmallestSegmentBytes - SegmentHeader.Bytes);
        Interlocked.Increment(ref _unanswered);
        return EnqueueAsync(pending, token);
    }

    public ValueTask<AppendedRecord> EnqueueAsync(PendingAppend pending, CancellationToken token) =>
        _queue.Writer.TryWrite(pending)
            ? new ValueTask<AppendedRecord>(pending.Task)
            : EnqueueWhenThereIsRoomAsync(pending, token);

    public void MarkAnswered(int appends) => Interlocked.Add(ref _unanswered, -appends);

    /// <summary>Wakes the loop. If the queue is full, the loop is awake anyway.</summary>
    public void Wake() => _queue.Writer.TryWrite(PendingAppend.WakeUp);

    /// <summary>Fails the log from outside the loop. The loop fails the waiting requests when it wakes.</summary>
    public void Poison(Exception fault)
    {
        _fault = fault;
        Wake();
    }

    /// <summary>Refuses further requests after the loop has failed, and returns the first fault.</summary>
    public Exception Fail(Exception fault)
    {
        Exception first = _fault ??= fault;
        _queue.Writer.TryComplete();
        return first;
    }

    /// <summary>Refuses further requests and keeps the queued ones. Returns true for the first call.</summary>
    public bool Close()
    {
        bool first = !Interlocked.Exchange(ref _closed, true);
        _queue.Writer.TryComplete();
        return first;
    }

    public void ThrowIfClosed()
    {
        if (_fault is { } fault)
        {
            throw Poisoned(fault);
        }

        ObjectDisposedException.ThrowIf(_closed, typeof(AppendLog));
    }

    public IOException Poisoned(Exception fault) =>
        new($"Log {folder} on {disk.Name} has failed and must be opened anew: {fault.Message}", fault);

    private async ValueTask<AppendedRecord> EnqueueWhenThereIsRoomAsync(PendingAppend pending, CancellationToken token)
    {
        bool entered = false;
        try
        {
            await _queue.Writer.WriteAsync(pending, token);
            entered = true;
        }
        catch (ChannelClosedException)
        {
            ThrowIfClosed();
            throw;
        }
        finally
        {
            if (!entered && pending is { IsSync: false, IsSeal: false })
            {
                Interlocked.Decrement(ref _unanswered);
            }
        }

        return await pending.Task;
    }
}
