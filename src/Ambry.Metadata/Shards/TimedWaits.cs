namespace Ambry.Metadata.Shards;

/// <summary>Waits that .NET limits only by the system's clock. Stateless.</summary>
internal static class TimedWaits
{
    /// <summary>Takes a permit. Returns false if none is free within the limit.</summary>
    public static async ValueTask<bool> TryWaitAsync(
        this SemaphoreSlim permits, TimeSpan limit, TimeProvider time, CancellationToken token)
    {
        using var late = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        try
        {
            await permits.WaitAsync(either.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return false;
        }
    }
}
