using Ambry.Protocol;
using Polly;
using Polly.CircuitBreaker;

namespace Ambry.Network;

/// <summary>
/// The circuit breaker of one peer. It opens when three in four recent calls fail, so that one hung disk out of two
/// does not trip it. Single trial calls then test for recovery. Thread safe.
/// </summary>
internal sealed class PeerBreaker
{
    /// <summary>
    /// The sampling window. It exceeds a silent peer's timeout, so that sequential calls can trip the breaker.
    /// </summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(12);

    /// <summary>
    /// A call cancelled after this long counts as a failure, or hedged requests would hide a hung peer. It is many
    /// times the latency of a small request.
    /// </summary>
    private static readonly TimeSpan SuspectAfter = TimeSpan.FromSeconds(0.25);

    private readonly CircuitBreakerStateProvider _state = new();
    private readonly TimeProvider _time;
    private readonly ResiliencePipeline<PeerAnswer> _pipeline;
    private bool _isAway;
    private long _openUntil;

    public PeerBreaker(DataNodeId peer, TcpPeerClientOptions options, NetworkServices services)
    {
        _time = services.Time;
        var breaker = new CircuitBreakerStrategyOptions<PeerAnswer>
        {
            FailureRatio = 0.75,
            MinimumThroughput = 2,
            SamplingDuration = Window,
            StateProvider = _state,
            BreakDurationGenerator = arguments => ValueTask.FromResult(PauseAfter(options, arguments.HalfOpenAttempts)),
            ShouldHandle = static arguments =>
                ValueTask.FromResult(arguments.Outcome.Result.Error == PeerError.Unreachable),
            OnOpened = arguments =>
            {
                Volatile.Write(ref _openUntil, EndOf(arguments.BreakDuration));

                // Reports an outage once, not at every trial call.
                if (!Interlocked.Exchange(ref _isAway, true))
                {
                    Log.BreakerOpened(services.Logger, peer, arguments.BreakDuration.TotalSeconds);
                }
                else
                {
                    Log.BreakerOpenedAgain(services.Logger, peer, arguments.BreakDuration.TotalSeconds);
                }

                return default;
            },
            OnClosed = _ =>
            {
                Volatile.Write(ref _isAway, false);
                Volatile.Write(ref _openUntil, 0);
                Log.BreakerClosed(services.Logger, peer);
                return default;
            },
        };
        _pipeline = new ResiliencePipelineBuilder<PeerAnswer> { TimeProvider = services.Time }
            .AddCircuitBreaker(breaker)
            .Build();
    }

    /// <summary>Whether the breaker is open, so that a call can fail without waiting for a permit.</summary>
    public bool IsOpen => Volatile.Read(ref _openUntil) is not 0 and long until && _time.GetTimestamp() < until;

    /// <summary>Runs the call, or returns Unreachable if the breaker is open.</summary>
    public async ValueTask<PeerAnswer> RunAsync<TState>(
        Func<TState, CancellationToken, ValueTask<PeerAnswer>> call, TState state, CancellationToken token)
    {
        ResilienceContext context = ResilienceContextPool.Shared.Get(continueOnCapturedContext: false, token);
        try
        {
            Outcome<PeerAnswer> outcome = await _pipeline.ExecuteOutcomeAsync(
                static (context, all) => all.breaker.TryAsync(all.call, all.state, context.CancellationToken),
                context,
                (breaker: this, call, state)).ConfigureAwait(false);
            if (outcome.Exception is null or BrokenCircuitException)
            {
                PeerAnswer answer = outcome.Exception is null ? outcome.Result : new(PeerError.Unreachable);
                if (answer.Error == PeerError.Unreachable)
                {
                    token.ThrowIfCancellationRequested();
                }

                return answer;
            }

            outcome.ThrowIfException();
            return default;
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    private static TimeSpan PauseAfter(TcpPeerClientOptions options, int attempts) =>
        Backoff.Doubled(options.BreakMin, options.BreakMax, attempts);

    private long EndOf(TimeSpan pause) =>
        _time.GetTimestamp() + (long)(pause.TotalSeconds * _time.TimestampFrequency);

    private async ValueTask<Outcome<PeerAnswer>> TryAsync<TState>(
        Func<TState, CancellationToken, ValueTask<PeerAnswer>> call, TState state, CancellationToken token)
    {
        long started = _time.GetTimestamp();
        try
        {
            return Outcome.FromResult(await call(state, token).ConfigureAwait(false));
        }
        catch (RequestWithdrawnException exception)
        {
            return Outcome.FromException<PeerAnswer>(exception);
        }
        catch (OperationCanceledException)
            when (_state.CircuitState == CircuitState.HalfOpen || _time.GetElapsedTime(started) >= SuspectAfter)
        {
            return Outcome.FromResult(new PeerAnswer(PeerError.Unreachable));
        }
        catch (Exception exception)
        {
            return Outcome.FromException<PeerAnswer>(exception);
        }
    }
}
