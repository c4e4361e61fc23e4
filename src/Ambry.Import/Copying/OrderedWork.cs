namespace Ambry.Import.Copying;

/// <summary>Works on items concurrently, and reports them in their order, so that a position can be kept.</summary>
internal static class OrderedWork
{
    /// <summary>How far the work runs ahead of one slow item.</summary>
    private const int WindowItems = 4096;

    /// <summary>Returns or throws only after all work has ended.</summary>
    /// <param name="report">Called for one item at a time.</param>
    public static async Task RunAsync<TItem, TResult>(
        IAsyncEnumerable<TItem> items,
        int parallel,
        Func<TItem, CancellationToken, Task<TResult>> work,
        Func<TResult, Task> report,
        CancellationToken token)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        using var places = new SemaphoreSlim(parallel);
        var window = new Queue<Task<TResult>>();
        try
        {
            await foreach (TItem item in items)
            {
                await places.WaitAsync(token);
                window.Enqueue(RunOneAsync(item));
                while (window.Count > 0 && (window.Count >= WindowItems || window.Peek().IsCompleted))
                {
                    await report(await window.Dequeue());
                }
            }

            while (window.Count > 0)
            {
                await report(await window.Dequeue());
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(window.ToArray<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<TResult> RunOneAsync(TItem item)
        {
            try
            {
                return await work(item, stop.Token);
            }
            finally
            {
                places.Release();
            }
        }
    }
}
