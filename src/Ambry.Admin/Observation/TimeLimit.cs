namespace Ambry.Admin.Observation;

internal static class TimeLimit
{
    /// <summary>Returns null if the answer does not come in time.</summary>
    public static async Task<T?> TryAskAsync<T>(
        Func<CancellationToken, ValueTask<T>> ask, TimeSpan limit, TimeProvider time, CancellationToken token)
        where T : class
    {
        using var late = new CancellationTokenSource(limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        try
        {
            return await ask(either.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }
}
