namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Coalesces callers into shared requests. A response is valid for all callers that arrived before the request was
/// sent. One request is in flight at a time; later callers share the next. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class CatchUpRounds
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
