using Ambry.Import;
using Ambry.Import.Sources;
using Ambry.Protocol;

namespace Ambry.Backup.Restore;

/// <summary>Repeats a step of a restore while this store or the backup's target is away. Stateless.</summary>
internal static class Patience
{
    /// <summary>Longer than a restart of either takes.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(30);

    /// <exception cref="TimeoutException">It stayed away. No caller repeats that.</exception>
    public static async Task RepeatAsync(
        ImportServices services, Func<CancellationToken, Task> step, CancellationToken token)
    {
        (long failedAt, int failures) = (0, 0);
        while (true)
        {
            long began = services.Time.GetTimestamp();
            try
            {
                await step(token);
                return;
            }
            catch (IOException fault) when (
                StoreException.IsTransient(fault) || fault is SourceException { Fault: SourceFault.Unavailable })
            {
                // A walk that has gone on for long meets a new outage.
                failures = services.Time.GetElapsedTime(began) >= WaitMax ? 1 : failures + 1;
                failedAt = failures == 1 ? services.Time.GetTimestamp() : failedAt;
                if (services.Time.GetElapsedTime(failedAt) >= WaitMax)
                {
                    throw new TimeoutException($"{fault.Message}; start the restore again to continue it", fault);
                }
            }

            var pauses = new Backoff(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5), services.Ids);
            await Task.Delay(pauses.After(failures), services.Time, token);
        }
    }
}
