namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Lets any number of callers share a question whose answer counts for all who asked before it was sent: one is under
/// way at a time, and who comes meanwhile shares the next one. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class CatchUpPermits
{
    private readonly Lock _gate = new();
    private Task<MetadataError> _current = Task.FromResult(MetadataError.None);
    private Task<MetadataError>? _next;

    public async ValueTask<MetadataError> RunAsync(Func<ValueTask<MetadataError>> ask, CancellationToken token)
    {
        Task<MetadataError> permit;
        lock (_gate)
        {
            permit = _next ??= StartAfterAsync(_current, ask);
        }

        return await permit.WaitAsync(token).ConfigureAwait(false);
    }

    private async Task<MetadataError> StartAfterAsync(Task<MetadataError> previous, Func<ValueTask<MetadataError>> ask)
    {
        // Lets the caller store this task first.
        await Task.Yield();
        await ((Task)previous).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            _current = _next!;
            _next = null;
        }

        return await ask().ConfigureAwait(false);
    }
}
