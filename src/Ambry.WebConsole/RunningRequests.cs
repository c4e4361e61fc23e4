using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole;

/// <summary>
/// The console's requests that use the node. The admin listener outlives the node, so these must end before the node
/// closes. Thread safe under <c>_gate</c>.
/// </summary>
internal sealed class RunningRequests(TimeProvider time)
{
    private static readonly TimeSpan AbortLimit = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HashSet<HttpContext> _requests = [];
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isDraining;

    public bool TryAdd(HttpContext request)
    {
        lock (_gate)
        {
            return !_isDraining && _requests.Add(request);
        }
    }

    public void Remove(HttpContext request)
    {
        lock (_gate)
        {
            _requests.Remove(request);
            SignalLocked();
        }
    }

    /// <summary>Admits no more requests. Returns false if the limit passed and the rest were aborted.</summary>
    public async Task<bool> DrainAsync(TimeSpan limit)
    {
        lock (_gate)
        {
            _isDraining = true;
            SignalLocked();
        }

        if (await EndsWithinAsync(limit))
        {
            return true;
        }

        lock (_gate)
        {
            _requests.ToList().ForEach(request => request.Abort());
        }

        await EndsWithinAsync(AbortLimit);
        return false;
    }

    private async Task<bool> EndsWithinAsync(TimeSpan limit)
    {
        await _drained.Task.WaitAsync(limit, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _drained.Task.IsCompleted;
    }

    private void SignalLocked()
    {
        if (_isDraining && _requests.Count == 0)
        {
            _drained.TrySetResult();
        }
    }
}
