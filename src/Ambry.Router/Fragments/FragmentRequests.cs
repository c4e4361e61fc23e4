using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Concurrent requests for fragments, whose responses one caller takes in the order of their arrival. After disposal
/// the open requests go on and their responses are dropped, because only its end tells a slow replica from a failed
/// one. <c>_gate</c> guards the state; no external code runs under it.
/// </summary>
internal sealed class FragmentRequests(RouterServices services, FetchRequest fetch) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly List<FetchAttempt> _open = [];
    private readonly Queue<FragmentResponse> _arrived = new();
    private TaskCompletionSource? _waiter;
    private bool _isDisposed;

    /// <summary>The requests whose responses the caller has not taken.</summary>
    public int Outstanding { get; private set; }

    /// <summary>The replicas that have not responded.</summary>
    public Replica[] Silent => Array.ConvertAll(GetOpen(), attempt => attempt.Replica);

    public void Start(Replica replica, int start, int length)
    {
        var attempt = new FetchAttempt(replica, isLocal: true, AttemptReason.First, services.Time.GetTimestamp());
        lock (_gate)
        {
            _open.Add(attempt);
        }

        Outstanding++;
        _ = AskAsync(attempt, new FragmentRange(replica.Fragment!.Value.Number, start, length));
    }

    /// <summary>
    /// Returns null if no response arrives in time. The caller owns the response. Cancellation aborts all requests.
    /// </summary>
    public async ValueTask<FragmentResponse?> TakeAsync(TimeSpan wait, CancellationToken token)
    {
        TaskCompletionSource? waiter;
        lock (_gate)
        {
            waiter = _waiter = _arrived.Count > 0
                ? null
                : new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        if (waiter is not null)
        {
            using ITimer timer = services.Time.CreateTimer(Wake, waiter, wait, Timeout.InfiniteTimeSpan);
            using CancellationTokenRegistration registration = token.UnsafeRegister(Wake, waiter);
            await waiter.Task;
        }

        if (token.IsCancellationRequested)
        {
            Array.ForEach(GetOpen(), attempt => attempt.Abort());
            token.ThrowIfCancellationRequested();
        }

        lock (_gate)
        {
            Outstanding -= _arrived.Count > 0 ? 1 : 0;
            return _arrived.TryDequeue(out FragmentResponse? response) ? response : null;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        // Nothing is added any more.
        while (_arrived.TryDequeue(out FragmentResponse? left))
        {
            left.Response.Dispose();
        }
    }

    private FetchAttempt[] GetOpen()
    {
        lock (_gate)
        {
            return [.. _open];
        }
    }

    private static void Wake(object? waiter) => ((TaskCompletionSource)waiter!).TrySetResult();

    private async Task AskAsync(FetchAttempt attempt, FragmentRange range)
    {
        Replica replica = attempt.Replica;

        // A request to a replica whose probe is due acts as the probe.
        services.FailureDetector.Check(replica);
        var get = fetch.Get with { Offset = range.Start, Length = range.Length, Fragment = replica.Fragment };
        var request = new FetchRequest(get, null, fetch.AnswerBytes);
        GetBlobResponse response = await request.AskAsync(services, replica, attempt, attempt.Token);
        request.Learn(services, attempt, response.Error);
        TaskCompletionSource? waiter;
        bool isLate;
        lock (_gate)
        {
            _open.Remove(attempt);
            (waiter, isLate) = (_waiter, _isDisposed);
            if (!isLate)
            {
                _arrived.Enqueue(new FragmentResponse(replica, range, response));
            }
        }

        if (isLate)
        {
            response.Dispose();
        }

        waiter?.TrySetResult();
    }
}

/// <param name="Asked">The requested range, which the replica clips at the fragment's end.</param>
internal sealed record FragmentResponse(Replica Replica, FragmentRange Asked, GetBlobResponse Response)
{
    public int Number => Asked.Number;

    public bool Covers(FragmentRange range) =>
        range.Number == Number && range.Start >= Asked.Start && range.End <= Asked.Start + Response.Content.Length;

    public ReadOnlyMemory<byte> Slice(FragmentRange range) =>
        Response.Content.Slice(range.Start - Asked.Start, range.Length);
}
