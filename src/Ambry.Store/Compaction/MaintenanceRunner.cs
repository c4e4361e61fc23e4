using Ambry.Protocol;
using Ambry.Store.Index;

namespace Ambry.Store.Compaction;

/// <summary>
/// Runs the background tasks of a store one at a time, concurrently with reads and changes. It records their findings
/// and cancels them when the store closes. Thread safe.
/// </summary>
internal sealed class MaintenanceRunner(StoreServices services, StoreLifecycle lifecycle) : IDisposable
{
    /// <summary>The most index entries, of 72 bytes each, that a task holds at once.</summary>
    public const int EntriesPerBatch = 4096;

    /// <summary>An estimate of a record's size without its content.</summary>
    public const int RecordOverheadBytes = 512;

    /// <summary>
    /// The <see cref="CompactionRules.FirstLsn"/> outside a compaction cycle: no PUT counts as dropped together with
    /// its tombstone.
    /// </summary>
    public const long NoCycle = long.MaxValue;

    private readonly SemaphoreSlim _permit = new(1, 1);
    private readonly CancellationTokenSource _closing = new();

    public MaintenanceState State { get; } = new();

    public CancellationToken Closing => _closing.Token;

    public static ValueTask SpendAsync(CompactionThrottle? throttle, long bytes, CancellationToken token) =>
        throttle?.SpendAsync(bytes, token) ?? ValueTask.CompletedTask;

    /// <summary>Runs a task exclusively. The result is Unavailable if the store is not running or closes.</summary>
    public ValueTask<T> RunAsync<T>(
        Func<CancellationToken, ValueTask<T>> task, Func<PeerError, T> refuse, CancellationToken token) =>
        RunAsync(task, refuse, isExclusive: true, token);

    public async ValueTask<T> RunAsync<T>(
        Func<CancellationToken, ValueTask<T>> task,
        Func<PeerError, T> refuse,
        bool isExclusive,
        CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (!lifecycle.TryEnter())
        {
            return refuse(PeerError.ReplicaUnavailable);
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, _closing.Token);
        bool entered = false;
        try
        {
            if (isExclusive)
            {
                await EnterAsync();
            }

            entered = isExclusive;
            stop.Token.ThrowIfCancellationRequested();
            return await task(stop.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return refuse(PeerError.ReplicaUnavailable);
        }
        catch (IOException fault)
        {
            return refuse(lifecycle.OnFault(fault));
        }
        finally
        {
            if (entered)
            {
                _permit.Release();
            }

            lifecycle.Exit();
        }
    }

    /// <summary>Fixes the rules of one task. The store's clock never falls below their reference time again.</summary>
    public CompactionRules FreezeRules(long firstLsn)
    {
        long reference = Records.UnixMillis.From(services.Clock.Freeze());
        long retention = (long)services.Options.DeletedRetention.TotalMilliseconds;
        return new CompactionRules(reference, retention, firstLsn, services.Options.TombstoneFloorLsn())
        {
            Limit = services.Retention.Freeze(reference),
        };
    }

    public void ReportDamage(in IndexEntry entry, string reason)
    {
        State.Report(
            new DamagedRecord(entry.Id, entry.Kind, entry.Lsn, entry.Position, reason, services.Time.GetUtcNow()));
        services.Damaged.Add(entry, services.Time.GetUtcNow());
        services.Metrics.ScrubError(services.Disk);
        Log.DamagedRecord(services.Logger, services.Name, entry.Lsn, entry.Id.ToString(), reason);
    }

    public void Cancel() => _closing.Cancel();

    public void Dispose()
    {
        _permit.Dispose();
        _closing.Dispose();
    }

    // No token: a cancelled wait would complete off the simulator's thread. The running task ends soon anyway.
    private Task EnterAsync() => _permit.WaitAsync();
}
