using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// One hedged read of a stored blob. It asks one replica, a second if the first is slower than most, and the next at
/// once after a failure. At most two requests are in flight, and the first success wins. The loser's response is
/// dropped on arrival; its reservation is held until then, unless reclaimed. The read ends only when every outstanding
/// response is accounted for. <c>_gate</c> guards everything; no external code runs under it.
/// </summary>
internal sealed class FetchRace
{
    private const int InFlightMax = 2;

    private readonly Lock _gate = new();
    private readonly List<FetchAttempt> _running = new(InFlightMax);
    private readonly TaskCompletionSource<FetchResult> _decided =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly RouterServices _services;
    private readonly ClusterView _view;
    private readonly OperationTracker _tracker;
    private readonly FetchRequest _request;
    private ITimer? _timer;
    private bool _isDecided;
    private bool _isCancelled;

    // Bytes reserved for a second response, in addition to the caller's reservation for the first.
    private int _spareBytes;
    private AheadReservation? _offer;

    public FetchRace(RouterServices services, ClusterView view, OperationTracker tracker, FetchRequest request)
    {
        _services = services;
        _view = view;
        _tracker = tracker;
        _request = request;
    }

    /// <summary>Call once. Cancellation throws after the peer requests have ended.</summary>
    public async ValueTask<FetchResult> RunAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        _services.Hedging.OnRequest();
        FetchAttempt? first;
        lock (_gate)
        {
            first = TakeNextLocked(AttemptReason.First);
        }

        if (first is null)
        {
            return new FetchResult(_tracker.Result, null);
        }

        using CancellationTokenRegistration registration =
            token.UnsafeRegister(static state => ((FetchRace)state!).Cancel(), this);
        _ = AskAsync(first);
        FetchResult result = await _decided.Task;

        // Cancellation applies only before the decision, so there is no response to dispose.
        return _isCancelled ? throw new OperationCanceledException(token) : result;
    }

    private FetchAttempt? TakeNextLocked(AttemptReason reason)
    {
        if (!_tracker.TryNext(out Replica replica))
        {
            return null;
        }

        bool isLocal = replica.DataCenter == _view.LocalDataCenter;
        var attempt = new FetchAttempt(replica, isLocal, reason, _services.Time.GetTimestamp());
        _running.Add(attempt);
        return attempt;
    }

    private async Task AskAsync(FetchAttempt attempt)
    {
        // A request to a replica whose probe is due acts as the probe, and is hedged after the usual delay.
        attempt.IsProbe = _services.FailureDetector.Check(attempt.Replica) == ReplicaHealth.Probe;
        ValueTask<GetBlobResponse> pending = _request.AskAsync(_services, attempt.Replica, attempt, attempt.Token);
        if (!pending.IsCompleted)
        {
            WatchClock(attempt);
        }

        GetBlobResponse response = await pending;
        PeerError error = _request.CheckBlock(_services, attempt.Replica, response);
        _request.Learn(_services, attempt, error);
        Finish(attempt, response, error);
    }

    private void Finish(FetchAttempt attempt, GetBlobResponse response, PeerError error)
    {
        FetchAttempt? next = null;
        FetchResult? result = null;
        AheadReservation? offer = null;
        int spareBytes = 0;
        bool won = false;
        lock (_gate)
        {
            _running.Remove(attempt);
            won = !_isDecided && !_isCancelled && error == PeerError.None;
            if (won)
            {
                result = new FetchResult(RouterError.None, response);
            }
            else
            {
                result = _isDecided ? null : LoseLocked(attempt, error, out next);
                if (_running.Count < InFlightMax)
                {
                    // This response is dropped or empty. A single attempt needs only the caller's reservation.
                    (spareBytes, _spareBytes) = (_spareBytes, 0);
                    (offer, _offer) = (_offer, null);
                }
            }

            _isDecided |= result is not null;
        }

        if (!won)
        {
            response.Dispose();
            _services.Budget.TakeBack(offer);
            _services.Budget.Release(spareBytes);
        }

        if (next is not null)
        {
            _ = AskAsync(next);
        }

        if (result is { } decided)
        {
            Decide(decided, attempt, won);
        }
    }

    /// <summary>
    /// Returns the final result or the next attempt, or neither while another response is outstanding.
    /// </summary>
    private FetchResult? LoseLocked(FetchAttempt attempt, PeerError error, out FetchAttempt? next)
    {
        next = null;
        if (_isCancelled)
        {
            return _running.Count == 0 ? new FetchResult(RouterError.Internal, null) : null;
        }

        _tracker.Report(attempt.Replica, error);
        next = TakeNextLocked(AttemptReason.Failure);
        bool isOver = next is null && (_tracker.IsFinal || _running.Count == 0);
        return isOver ? new FetchResult(_tracker.Result, null, _tracker.IsAbsent, _tracker.WasBusy) : null;
    }

    private void Decide(FetchResult result, FetchAttempt last, bool won)
    {
        if (won)
        {
            _services.Metrics.ReadAnswered(last.Reason, last.IsLocal);
        }

        FetchAttempt? loser;
        int spareBytes;
        lock (_gate)
        {
            _timer?.Dispose();
            _timer = null;
            loser = _running.Count > 0 ? _running[0] : null;
            spareBytes = loser is null ? 0 : _spareBytes;
            if (loser is not null && spareBytes > 0)
            {
                _offer = new AheadReservation(spareBytes, loser.Abort);
            }
        }

        if (loser is not null && spareBytes > 0)
        {
            OfferToOthers(_offer);
        }

        _decided.TrySetResult(result);
    }

    /// <summary>Offers the loser's reservation for reclaiming, unless its response has arrived meanwhile.</summary>
    private void OfferToOthers(AheadReservation? offer)
    {
        if (offer is null)
        {
            return;
        }

        _services.Budget.Offer(offer);
        bool isStale;
        lock (_gate)
        {
            isStale = !ReferenceEquals(_offer, offer);
        }

        if (isStale)
        {
            _services.Budget.TakeBack(offer);
        }
    }

    private void Cancel()
    {
        FetchAttempt[] running;
        lock (_gate)
        {
            if (_isDecided)
            {
                return;
            }

            _isCancelled = true;
            running = [.. _running];
        }

        foreach (FetchAttempt attempt in running)
        {
            attempt.Abort();
        }
    }

    private void WatchClock(FetchAttempt attempt)
    {
        TimeSpan wait = _services.Latencies.GetHedgeWait(attempt.IsLocal, _request.Size);
        TimeSpan patience = _services.Latencies.GetPatience(attempt.IsLocal, _request.Size);
        lock (_gate)
        {
            if (!_isDecided && !_isCancelled && _running.Count == 1 && _tracker.HasNext)
            {
                SetTimerLocked(wait < patience ? wait : patience);
            }
        }
    }

    private void SetTimerLocked(TimeSpan wait)
    {
        if (_timer is null)
        {
            _timer = _services.Time.CreateTimer(
                static state => ((FetchRace)state!).OnTimer(), this, wait, Timeout.InfiniteTimeSpan);
        }
        else
        {
            _timer.Change(wait, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTimer()
    {
        FetchAttempt slow;
        lock (_gate)
        {
            if (!MayHedgeLocked())
            {
                return;
            }

            slow = _running[0];
        }

        TimeSpan left = _services.Latencies.GetPatience(slow.IsLocal, _request.Size)
            - _services.Time.GetElapsedTime(slow.StartedAt);
        bool isHanging = left <= TimeSpan.Zero;

        // The allowance covers a replica that gets its share of the reads. One in this process gets nearly all.
        bool isExempt = slow.IsProbe || (isHanging && _services.IsInProcess(slow.Replica.Node));
        bool hasSpent = !isExempt && _services.Hedging.TrySpend(isHanging);
        if (!isExempt && !hasSpent)
        {
            WaitOn(isHanging ? null : left);
            return;
        }

        if (_services.Budget.TryReserve(_request.AnswerBytes))
        {
            StartSecond(slow, isHanging, hasSpent);
            return;
        }

        if (hasSpent)
        {
            _services.Hedging.Refund(isHanging);
        }

        // No memory for two responses: a hung attempt is aborted for the next, and a merely slow one continues.
        TimeSpan rest = isHanging ? left + _request.TransferTime : left;
        if (rest <= TimeSpan.Zero)
        {
            slow.Abort();
        }
        else
        {
            WaitOn(rest);
        }
    }

    private bool MayHedgeLocked() =>
        !_isDecided && !_isCancelled && _running.Count is > 0 and < InFlightMax && _tracker.HasNext;

    private void StartSecond(FetchAttempt slow, bool isHanging, bool hasSpent)
    {
        FetchAttempt? second = null;
        lock (_gate)
        {
            if (MayHedgeLocked() && ReferenceEquals(_running[0], slow))
            {
                second = TakeNextLocked(isHanging ? AttemptReason.Hanging : AttemptReason.Hedge);
                _spareBytes = second is null ? 0 : _request.AnswerBytes;
            }
        }

        if (second is null)
        {
            _services.Budget.Release(_request.AnswerBytes);
            if (hasSpent)
            {
                _services.Hedging.Refund(isHanging);
            }

            return;
        }

        _services.Metrics.Hedged(second.Reason);
        _ = AskAsync(second);
    }

    private void WaitOn(TimeSpan? left)
    {
        lock (_gate)
        {
            if (left is { } wait && MayHedgeLocked())
            {
                SetTimerLocked(wait);
            }
        }
    }
}
