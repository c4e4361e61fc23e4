using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Checks timeouts periodically, and in an idle process at its shared ticks. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class SweepTimer : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly ProcessActivity? _activity;
    private readonly TimeSpan _period;
    private readonly Action _sweep;
    private readonly ITimer _timer;
    private bool _isStopped;
    private bool _isDisposed;

    /// <param name="sweep">Must not throw.</param>
    public SweepTimer(NetworkServices services, TimeSpan period, Action sweep)
    {
        (_activity, _period, _sweep) = (services.Activity, period, sweep);
        _timer = services.Time.CreateTimer(_ => OnTimer(), null, period, period);
    }

    public ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        return _timer.DisposeAsync();
    }

    private void OnTimer()
    {
        _sweep();
        if (_activity is { IsIdle: true } && TrySwitch(isStopped: true))
        {
            _ = ResumeAsync(_activity);
        }
    }

    private async Task ResumeAsync(ProcessActivity activity)
    {
        await activity.WaitForWorkAsync(_period, ProcessActivity.Tick, CancellationToken.None).ConfigureAwait(false);
        TrySwitch(isStopped: false);
    }

    /// <summary>Only the timer sweeps, so its disposal waits for the last sweep.</summary>
    private bool TrySwitch(bool isStopped)
    {
        lock (_gate)
        {
            if (_isDisposed || _isStopped == isStopped)
            {
                return false;
            }

            _isStopped = isStopped;
            return _timer.Change(isStopped ? Timeout.InfiniteTimeSpan : TimeSpan.Zero, _period);
        }
    }
}
