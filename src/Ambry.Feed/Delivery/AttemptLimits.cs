namespace Ambry.Feed.Delivery;

/// <summary>
/// Bounds the attempts in flight at one target. A slow attempt leaves its place to the next, and retries take at most
/// half of all places, so items that hang do not hold up the others. Thread safe.
/// </summary>
/// <param name="promptMax">The attempts in flight that are not slow.</param>
internal sealed class AttemptLimits(int promptMax, TimeProvider time)
{
    public const int InFlightMax = 256;

    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _all = new(InFlightMax);
    private readonly SemaphoreSlim _retries = new(InFlightMax / 2);
    private readonly SemaphoreSlim _prompt = new(promptMax);

    public Task RunAsync(Func<Task> attempt, bool isRetry, CancellationToken token) => isRetry
        ? HoldAsync(_retries, () => RunAsync(attempt, isRetry: false, token), token)
        : HoldAsync(_all, () => StartAsync(attempt, token), token);

    public static async Task HoldAsync(SemaphoreSlim places, Func<Task> work, CancellationToken token)
    {
        await places.WaitAsync(token);
        try
        {
            await work();
        }
        finally
        {
            places.Release();
        }
    }

    private async Task StartAsync(Func<Task> attempt, CancellationToken token)
    {
        Task running = Task.CompletedTask;
        await HoldAsync(
            _prompt,
            async () => await (running = attempt()).WaitAsync(SlowAfter, time, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing),
            token);
        await running;
    }
}
