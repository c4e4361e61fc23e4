namespace Ambry.Backup;

/// <summary>Waits for tasks that run beside their caller, without leaving the caller's scheduler.</summary>
internal static class Waits
{
    /// <summary>Ends the wait, but not the task, which others may share.</summary>
    public static async Task<T> UnlessCancelledAsync<T>(this Task<T> task, CancellationToken token)
    {
        if (!task.IsCompleted)
        {
            var ended = new TaskCompletionSource();
            using CancellationTokenRegistration watch = token.Register(() => ended.TrySetCanceled(token));
            _ = SignalAsync(task, ended);
            await ended.Task;
        }

        return await task;
    }

    /// <summary>Returns the target's fault or the cancellation that ended the task, or null.</summary>
    public static async Task<Exception?> CatchAsync(this Task task)
    {
        try
        {
            await task;
            return null;
        }
        catch (Exception fault) when (fault is BackupException or OperationCanceledException)
        {
            return fault;
        }
    }

    private static async Task SignalAsync(Task task, TaskCompletionSource ended)
    {
        try
        {
            await task.CatchAsync();
        }
        finally
        {
            ended.TrySetResult();
        }
    }
}
