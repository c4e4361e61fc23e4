using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// One request sent to several replicas in parallel. <see cref="Decided"/> completes with the tracker's result, and
/// <see cref="Settled"/> after the last response. It owns the tracker until then.
/// </summary>
internal sealed class FanOut
{
    private readonly IAnswerTracker _tracker;
    private readonly RouterServices _services;

    // Null for one replica: its response decides and settles at once, and nothing is left to abandon.
    private readonly Several? _several;
    private Task _lastSent = Task.CompletedTask;
    private volatile bool _wasHanging;

    private FanOut(RouterServices services, IAnswerTracker tracker, int replicas)
    {
        _services = services;
        _tracker = tracker;
        _several = replicas > 1 ? new Several() : null;
    }

    public Task Decided => _several?.Decided.Task ?? _lastSent;

    public Task Settled => _several?.Settled.Task ?? _lastSent;

    /// <summary>
    /// Sends to all replicas at once, or as the check allows. The data that <paramref name="send"/> uses must stay
    /// valid until <see cref="Settled"/>.
    /// </summary>
    public static FanOut Start(
        RouterServices services,
        IReadOnlyList<Replica> replicas,
        IAnswerTracker tracker,
        Func<Replica, CancellationToken, ValueTask<PeerError>> send,
        RoomCheck? check = null)
    {
        Invariant.Check(replicas.Count > 0);
        var fanOut = new FanOut(services, tracker, replicas.Count);
        for (int i = 0; i < replicas.Count; i++)
        {
            fanOut._lastSent = fanOut.SendAsync(replicas[i], send, check);
        }

        return fanOut;
    }

    /// <summary>Cancels the outstanding requests, once their responses no longer matter.</summary>
    /// <param name="areHanging">Whether they had enough time, so that they count as failures of their nodes.</param>
    public void Abandon(bool areHanging)
    {
        _wasHanging |= areHanging;
        _several?.Abandoned.Cancel();
    }

    private async Task SendAsync(
        Replica replica, Func<Replica, CancellationToken, ValueTask<PeerError>> send, RoomCheck? check)
    {
        if (check is not null && !await check.MaySendAsync(replica.Node))
        {
            _several!.Report(_tracker, replica, PeerError.PartitionReadOnly);
            return;
        }

        PeerError error;
        bool wasUnderWay = false;
        long sentAt = _services.Time.GetTimestamp();
        CancellationToken abandoned = _several?.Abandoned.Token ?? CancellationToken.None;
        try
        {
            error = await send(replica, abandoned);
        }
        catch (RequestWithdrawnException)
        {
            // The link is slow or congested.
            error = PeerError.Unreachable;
            wasUnderWay = true;
        }
        catch (OperationCanceledException)
        {
            error = PeerError.Unreachable;
        }
        catch (Exception e)
        {
            Log.PeerThrew(_services.Logger, replica.Node, replica.Partition, e);
            error = PeerError.Internal;
        }

        // A slow replica cannot keep up with fast ones. It pulls what it has missed.
        bool hasHung = _wasHanging && !wasUnderWay && !replica.IsSlow;
        if (error != PeerError.Unreachable || !abandoned.IsCancellationRequested || hasHung)
        {
            _services.Report(replica, error, sentAt);
        }

        if (_several is null)
        {
            _tracker.Report(replica, error);
        }
        else
        {
            _several.Report(_tracker, replica, error);
            check?.Report(error);
        }
    }

    /// <summary>The state that concurrent responses share. <c>_gate</c> guards the tracker.</summary>
    private sealed class Several
    {
        private readonly Lock _gate = new();

        public CancellationTokenSource Abandoned { get; } = new();

        public TaskCompletionSource Decided { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Settled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Report(IAnswerTracker tracker, Replica replica, PeerError error)
        {
            bool decided;
            bool settled;
            lock (_gate)
            {
                tracker.Report(replica, error);
                decided = tracker.IsDecided;
                settled = tracker.AllAnswered;
            }

            if (decided)
            {
                Decided.TrySetResult();
            }

            if (settled)
            {
                Settled.TrySetResult();
            }
        }
    }
}
