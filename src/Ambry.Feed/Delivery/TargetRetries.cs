using Ambry.Protocol;

namespace Ambry.Feed.Delivery;

/// <summary>
/// Paces the attempts of all shards at one target, and collects their outcomes. While the target seems to be away, one
/// retry begins every two seconds. Thread safe; guarded by <c>_gate</c>.
/// </summary>
internal sealed class TargetRetries(FeedServices services, string target, AttemptLimits limits)
{
    private const int FaultLengthMax = 300;

    /// <summary>The probes after each success that need no pause.</summary>
    private const int FreeProbes = 4;

    /// <summary>A timeout counts as several attempts, because the target may do the work each time.</summary>
    private const int TimeoutWeight = 3;

    private static readonly TimeSpan AheadPauseMin = TimeSpan.FromSeconds(5);

    private readonly Backoff _pauses = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(2), services.Ids);
    private readonly SemaphoreSlim _probe = new(1, 1);
    private readonly Lock _gate = new();
    private readonly FaultEvidence _evidence = new();
    private TaskCompletionSource? _nextSuccess;

    // Ends the pause of a probe. An attempt that had nothing to send leaves it completed for the next probe.
    private TaskCompletionSource _nextTurn = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _fault;
    private (long At, TimeSpan Pause) _ahead;
    private volatile bool _hasAnswered;
    private bool _isAway;
    private bool _isLogged;
    private int _probes;
    private int _keys;

    /// <summary>Why the last attempt failed; null if it did not, or if that was the fault of its item.</summary>
    public string? Fault => _fault;

    public bool SuggestsOutage => Locked(() => _isAway || _evidence.SuggestsOutage);

    private Task NextSuccess =>
        Locked(() => (_nextSuccess ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task);

    /// <summary>One line, with the innermost cause, which is the one that names the fault.</summary>
    public static string Describe(Exception fault)
    {
        string cause = fault.GetBaseException().Message;
        string text = fault is OperationCanceledException ? "it did not answer in time"
            : (fault.Message.Contains(cause, StringComparison.Ordinal) ? fault.Message : $"{fault.Message} {cause}")
            .ReplaceLineEndings(" ");
        return text.Length <= FaultLengthMax ? text : $"{text[..FaultLengthMax]}…";
    }

    /// <summary>Counts the keys under way. Without any, no attempt here would clear the fault.</summary>
    public void CountKeys(int change)
    {
        lock (_gate)
        {
            _keys += change;
            if (_keys == 0)
            {
                _fault = null;
            }
        }
    }

    /// <summary>Waits between two attempts of a key. The end of an outage ends the wait.</summary>
    public async Task PauseAsync(TimeSpan pause, bool endsAtSuccess, CancellationToken token)
    {
        Task waiting = endsAtSuccess || Locked(() => _isLogged)
            ? NextSuccess.WaitAsync(pause, services.Time, token)
            : Task.Delay(pause, services.Time, token);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <param name="history">Null for an item that has not failed.</param>
    public async Task WaitForTurnAsync(FailureHistory? history, CancellationToken token)
    {
        if (IsProbe())
        {
            await AttemptLimits.HoldAsync(_probe, WaitAsync, token);
        }

        bool IsProbe() => Locked(() => _isAway || (history is not null && !_evidence.IsPromising(history)));

        async Task WaitAsync()
        {
            Task turn = Locked(() => _nextTurn.Task);
            if (IsProbe() && Locked(() => ++_probes) - FreeProbes is > 0 and var level)
            {
                await turn.WaitAsync(_pauses.After(level), services.Time, token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                lock (_gate)
                {
                    RenewTurnLocked();
                }
            }
        }
    }

    /// <summary>
    /// Allows one attempt out of a key's order, if nothing else can show whether the target works. An outage that ends
    /// just before it reorders that key, so such attempts take at most a hundredth of the time.
    /// </summary>
    public bool TryTakeTurnAhead(FailureHistory history, int attempts, TimeSpan duration)
    {
        lock (_gate)
        {
            bool isDue = !_isAway && _evidence.IsUndecided(history, attempts)
                && services.Time.GetElapsedTime(_ahead.At) >= _ahead.Pause;
            if (isDue)
            {
                _ahead = (services.Time.GetTimestamp(), AheadPauseMin + (100 * duration));
            }

            return isDue;
        }
    }

    /// <summary>Makes one attempt, and notes a success. Only a cancellation throws.</summary>
    /// <param name="send">Returns false if it had nothing to send.</param>
    public async Task<Attempt> AttemptAsync(Func<Task<bool>> send, bool isRetry, CancellationToken token)
    {
        Attempt attempt = default;
        await limits.RunAsync(async () => attempt = await RunAsync(send, isRetry, token), isRetry, token);
        return attempt;
    }

    /// <summary>Notes that the target has taken a part of an item that fails.</summary>
    public void NotePartialSuccess(bool hadFailed) => Succeeded(Locked(_evidence.Begin), hadFailed);

    /// <summary>Notes a successful response. It ends an outage only with an attempt that does not fail.</summary>
    public void NoteAnswer() => _hasAnswered = true;

    /// <summary>Notes that the target was reached by an attempt whose outcome says nothing else about it.</summary>
    public void EndOutage()
    {
        lock (_gate)
        {
            if (_isAway)
            {
                if (_isLogged)
                {
                    Log.TargetWorks(services.Logger, target);
                }

                (_isAway, _fault, _isLogged) = (false, null, false);
                _nextTurn.TrySetResult();
            }
        }
    }

    /// <summary>Returns the key's history with a failed attempt. One that found no connection adds nothing.</summary>
    public FailureHistory? Failed(FailureHistory? history, Attempt attempt)
    {
        lock (_gate)
        {
            (_isAway, _hasAnswered) = (attempt.IsAway, false);
            if (!_isAway)
            {
                history = _evidence.Failed(history, attempt.Began, attempt.IsTimeout ? TimeoutWeight : 1);
            }

            _fault = _isAway || !history!.HasCounted ? Describe(attempt.Fault!) : null;
            if (!_isLogged && _fault is { } fault && (_isAway || _probes > 1))
            {
                _isLogged = true;
                Log.TargetFails(services.Logger, target, fault);
            }

            return history;
        }
    }

    private async Task<Attempt> RunAsync(Func<Task<bool>> send, bool isRetry, CancellationToken token)
    {
        var (began, started) = (Locked(_evidence.Begin), services.Time.GetTimestamp());
        try
        {
            bool hasSent = await send();
            if (hasSent)
            {
                Succeeded(began, isRetry);
            }
            else
            {
                // It has not failed, so the next probe need not wait.
                Locked(() => (_isAway || isRetry) && _nextTurn.TrySetResult());
                if (_hasAnswered)
                {
                    EndOutage();
                }
            }

            return new Attempt(began, services.Time.GetElapsedTime(started), hasSent, null);
        }
        catch (Exception fault)
        {
            token.ThrowIfCancellationRequested();
            services.Metrics.Attempted(target, "failed");
            return new Attempt(began, services.Time.GetElapsedTime(started), HasSent: false, fault);
        }
    }

    private void Succeeded(long began, bool hadFailed)
    {
        lock (_gate)
        {
            _evidence.Succeeded(began, hadFailed);
            _nextSuccess?.SetResult();
            _nextTurn.TrySetResult();
            RenewTurnLocked();
            if (_isLogged)
            {
                Log.TargetWorks(services.Logger, target);
            }

            (_nextSuccess, _fault, _isAway, _isLogged, _probes) = (null, null, false, false, 0);
        }
    }

    private void RenewTurnLocked() =>
        _nextTurn = _nextTurn.Task.IsCompleted ? new(TaskCreationOptions.RunContinuationsAsynchronously) : _nextTurn;

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }
}

/// <param name="Began">See <see cref="FaultEvidence.Begin"/>.</param>
internal readonly record struct Attempt(long Began, TimeSpan Duration, bool HasSent, Exception? Fault)
{
    public bool IsAway => TargetAwayException.IsShownBy(Fault);

    public bool IsTimeout => Fault is OperationCanceledException && !IsAway;
}
