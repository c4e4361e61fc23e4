namespace Ambry.Admin.Observation;

/// <summary>
/// Bounds the polls that other machines can cause. They run one at a time and begin at least a second apart, and their
/// callers share them. Thread safe; guarded by <c>_gate</c>.
/// </summary>
/// <param name="ageMax">With zero, each caller gets a poll that began after its call.</param>
internal sealed class SharedPoll<T>(Func<Task<T>> poll, TimeSpan ageMax, TimeProvider time)
{
    private readonly TimeSpan _spacing = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private Task _turn = Task.CompletedTask;
    private Task<T>? _last;
    private Task<T>? _next;
    private long _beganAt;

    public Task<T> JoinAsync()
    {
        lock (_gate)
        {
            return _last is not null && time.GetElapsedTime(_beganAt) < ageMax ? _last : _next ??= RunAsync(_turn);
        }
    }

    private async Task<T> RunAsync(Task turn)
    {
        await Task.Yield();
        await turn;
        var ended = new TaskCompletionSource();
        lock (_gate)
        {
            (_last, _next, _beganAt) = (_next, null, time.GetTimestamp());
            _turn = Task.WhenAll(ended.Task, Task.Delay(_spacing, time));
        }

        try
        {
            return await poll();
        }
        finally
        {
            ended.SetResult();
        }
    }
}
