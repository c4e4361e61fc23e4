using System.Threading.Tasks.Sources;

namespace Ambry.Disks;

/// <summary>
/// One call on a disk thread, run once and awaited once. The thread or the timeout completes it; the second completion
/// is ignored. Thread safe.
/// </summary>
internal abstract class DiskCall : IValueTaskSource<int>, IValueTaskSource
{
    private const int Open = 0;
    private const int Touching = 1;
    private const int Answered = 2;

    // Continuations run elsewhere, so that the disk thread can take the next call.
    private ManualResetValueTaskSourceCore<int> _core = new() { RunContinuationsAsynchronously = true };
    private int _state;
    private Action? _onProgress;

    public ValueTask<int> Task => new(this, _core.Version);

    public ValueTask Done => new(this, _core.Version);

    /// <summary>When the call was submitted, by the disk threads' clock.</summary>
    public long AskedAt { get; set; }

    public bool IsAnswered => Volatile.Read(ref _state) == Answered;

    /// <summary>Runs on the disk thread. An exception becomes the call's result.</summary>
    /// <param name="onProgress">Called after each piece of a long read.</param>
    public void Run(byte[] piece, Action onProgress)
    {
        _onProgress = onProgress;
        try
        {
            int result = Make(piece);
            if (TryAnswer())
            {
                _core.SetResult(result);
            }
        }
        catch (Exception fault) when (fault is not OperationCanceledException)
        {
            TryFail(fault);
        }
    }

    /// <summary>Returns false if the call has completed or is copying bytes to the caller.</summary>
    public bool TryFail(Exception fault)
    {
        bool isFirst = TryAnswer();
        if (isFirst)
        {
            _core.SetException(fault);
        }

        return isFirst;
    }

    int IValueTaskSource<int>.GetResult(short token) => _core.GetResult(token);

    void IValueTaskSource.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<int>.GetStatus(short token) => _core.GetStatus(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource<int>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);

    /// <param name="piece">The thread's own memory.</param>
    protected abstract int Make(byte[] piece);

    /// <summary>
    /// Claims the caller's memory and defers completion until <see cref="EndTouch"/>. Returns false if the call has
    /// completed, because the memory may have been reused.
    /// </summary>
    protected bool TryTouch() => Interlocked.CompareExchange(ref _state, Touching, Open) == Open;

    protected void EndTouch()
    {
        _onProgress?.Invoke();
        Volatile.Write(ref _state, Open);
    }

    private bool TryAnswer() => Interlocked.CompareExchange(ref _state, Answered, Open) == Open;
}
