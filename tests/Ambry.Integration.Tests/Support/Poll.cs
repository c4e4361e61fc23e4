namespace Ambry.Integration.Tests.Support;

/// <summary>Waits for the effects of background work.</summary>
internal static class Poll
{
    /// <summary>Only a hang reaches this limit, also on a busy machine. tools/bench measures speeds.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>Fails with the description if the condition does not hold within the limit.</summary>
    public static Task UntilAsync(Func<Task<bool>> holds, TimeSpan limit, string what) =>
        UntilAsync(holds, limit, () => what);

    /// <param name="what">Called only on failure, so it can describe the state at that time.</param>
    public static async Task UntilAsync(Func<Task<bool>> holds, TimeSpan limit, Func<string> what)
    {
        long began = TimeProvider.System.GetTimestamp();
        using var timer = new PeriodicTimer(Interval);
        while (!await holds())
        {
            TimeSpan waited = TimeProvider.System.GetElapsedTime(began);
            waited.ShouldBeLessThan(limit, waited < limit ? null : what());
            await timer.WaitForNextTickAsync();
        }
    }
}
