using Ambry.Import;
using Ambry.Import.Sources;
using Ambry.Protocol;

namespace Ambry.Backup.Restore;

/// <summary>Repeats the steps of a restore while this store or the backup's target is away. Thread safe.</summary>
/// <param name="report">Receives the cause of a long wait.</param>
internal sealed class Patience(ImportServices services, IImportReport report)
{
    /// <summary>After these, a wait has lasted longer than an election.</summary>
    private const int SilentFailures = 7;

    /// <summary>Longer than a restart of either takes.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(30);

    private readonly Backoff _pauses = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5), services.Ids);

    // 1 once the present wait is reported, which many steps share.
    private int _waiting;

    /// <exception cref="TimeoutException">It stayed away. No caller repeats that.</exception>
    public async Task RepeatAsync(Func<CancellationToken, Task> step, CancellationToken token)
    {
        (long failedAt, int failures) = (0, 0);
        while (true)
        {
            long began = services.Time.GetTimestamp();
            try
            {
                await step(token);
                if (failures > 0)
                {
                    Volatile.Write(ref _waiting, 0);
                }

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

                if (failures == SilentFailures && Interlocked.Exchange(ref _waiting, 1) == 0)
                {
                    report.Note($"the restore waits for up to {WaitMax.TotalMinutes} minutes: {fault.Message}");
                }
            }

            await Task.Delay(_pauses.After(failures), services.Time, token);
        }
    }
}
