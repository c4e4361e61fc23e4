using Ambry.Feed.Targets;
using Ambry.Protocol;

namespace Ambry.Feed.Delivery;

/// <summary>
/// Delivers the items of one key in their order. It repeats each until it arrives, or until its failure is proven to be
/// its own, and then sets it aside. One caller at a time.
/// </summary>
internal sealed class KeyDelivery(FeedServices services, RunningTarget target, DeliveryQueue queue)
{
    /// <summary>For an item that the target refuses by name, and for all while the queue is full.</summary>
    private const int FewAttempts = 2;

    private const int LoggedAtFailure = 3;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OutagePauseMax = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan SlowPauseMax = TimeSpan.FromMinutes(10);

    // The next item inherits the history of one that was set aside, if it fails for the same cause.
    private FailureHistory? _history;
    private string? _asideCause;
    private TimeSpan _duration;
    private bool _isRefused;
    private int _turnsAhead;

    private TargetRetries Retries => target.Retries;

    private int Attempts => _isRefused || queue.IsFull ? FewAttempts : target.Attempts;

    /// <summary>Whether the item has had its attempts, and no other item shows the state of the target.</summary>
    private bool IsAlone =>
        _history is { HasCounted: false, Doubts: 0 } && _history.Failures >= Attempts && !Retries.SuggestsOutage;

    /// <summary>Returns once the item has arrived or is set aside. Only a cancellation throws.</summary>
    public async Task DeliverAsync(TargetItem item, CancellationToken token)
    {
        for (int failures = 0; ;)
        {
            TargetItem? ahead = failures > 0 ? TakeTurnAhead(item) : null;
            if (ahead is null)
            {
                await Retries.WaitForTurnAsync(failures > 0 ? _history : null, token);
            }

            if (await TryAsync(item, failures > 0, token) is not { } pause)
            {
                return;
            }

            if (pause == TimeSpan.Zero)
            {
                continue;
            }

            if (++failures == LoggedAtFailure && !item.IsRecorded)
            {
                Log.ItemFails(services.Audit, target.Known.Name, NameOf(item), item.Cause!);
            }

            if (ahead is null || !await TryAheadAsync(item, ahead, token))
            {
                await Retries.PauseAsync(pause, endsAtSuccess: IsAlone, token);
            }
        }
    }

    private static PlainText NameOf(TargetItem item) => (PlainText)$"{item.BucketName}/{item.Id.Key}";

    /// <summary>Returns the pause before the next attempt: zero without a connection, and null at the end.</summary>
    private async Task<TimeSpan?> TryAsync(TargetItem item, bool isRetry, CancellationToken token)
    {
        Attempt attempt = await Retries.AttemptAsync(() => item.SendAsync(isAhead: false, token), isRetry, token);
        if (attempt.Fault is not { } fault)
        {
            _history = null;
            return null;
        }

        if (attempt.IsAway)
        {
            Retries.Failed(_history, attempt);
            return TimeSpan.Zero;
        }

        queue.Fail(item, TargetRetries.Describe(fault));
        if (item.IsRepeat && await TryRecordAsync(item, setsAside: false, token))
        {
            if (fault is RejectedException)
            {
                Retries.EndOutage();
            }

            return null;
        }

        (_duration, _isRefused) = (attempt.Duration, fault is RejectedException);
        _history = Retries.Failed(isRetry || item.Cause == _asideCause ? _history : null, attempt)!;
        bool isProven = item.IsOvertaken || FaultEvidence.IsProven(_history, Attempts);

        // A later scan finds such an item again, so it need not take the room of a record.
        bool leaves = isProven || (item.Record is null && queue.HasManyFailures);
        if ((leaves || _isRefused) && await TryRecordAsync(item, isProven, token) && leaves)
        {
            _asideCause = item.Cause;
            return null;
        }

        return _history.HasCounted ? Pause(PauseMin, PauseMax, _history.Counted)
            : !IsAlone ? Pause(PauseMin, OutagePauseMax, _history.Failures)
            : attempt.IsTimeout || _duration > OutagePauseMax
                ? Pause(_duration + PauseMin, SlowPauseMax, (_history.Failures - Attempts) / 2)
            : Pause(PauseMin, _isRefused ? PauseMax : OutagePauseMax, _history.Failures);
    }

    private TimeSpan Pause(TimeSpan min, TimeSpan max, int level) => new Backoff(min, max, services.Ids).After(level);

    /// <summary>Turns alternate between the oldest and the newest later item, which may be the only good one.</summary>
    private TargetItem? TakeTurnAhead(TargetItem item)
    {
        TargetItem[] later = item.IsOfWholeKey ? [item] : queue.ListBehind(item);
        return later.Length == 0 || !Retries.TryTakeTurnAhead(_history!, Attempts, _duration) ? null
            : _turnsAhead++ % 2 == 0 ? later.MinBy(one => one.AttemptsAhead)
            : later[^1];
    }

    private async Task<bool> TryAheadAsync(TargetItem item, TargetItem ahead, CancellationToken token)
    {
        ahead.AttemptsAhead++;
        Attempt attempt = await Retries.AttemptAsync(() => ahead.SendAsync(isAhead: true, token), false, token);
        if (attempt.HasSent && ahead != item)
        {
            await queue.RemoveAheadAsync(ahead);
        }

        return attempt.HasSent;
    }

    /// <summary>An item whose failure cannot be stored stays in the queue.</summary>
    private async Task<bool> TryRecordAsync(TargetItem item, bool setsAside, CancellationToken token)
    {
        try
        {
            await target.Limits.RunAsync(RecordAsync, isRetry: true, token);
            return true;
        }
        catch (Exception fault)
        {
            token.ThrowIfCancellationRequested();
            queue.Fail(item, TargetRetries.Describe(new IOException($"{item.Cause};", fault)));
            return false;
        }

        async Task RecordAsync()
        {
            await item.RecordFailureAsync(token);
            if (!item.IsRecorded && !item.IsRepeat)
            {
                services.Metrics.Attempted(target.Known.Name, "rejected");
                Log.ItemSetAside(services.Audit, target.Known.Name, NameOf(item), item.Cause!);
            }

            item.IsRecorded = true;
            if (setsAside)
            {
                await item.SetAsideAsync(token);
            }
        }
    }
}
