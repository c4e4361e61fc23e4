using Ambry.Node.Local;
using Ambry.Node.Workers;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Node.MetadataStore;

/// <summary>
/// The worker `deletion log`, which runs where the system shard is led. Its disposal records the last deletions, so it
/// must follow the end of its loop. One run at a time.
/// </summary>
internal sealed class DeletionLogWorker(
    ProcessMetadata metadata, IBlobRouter router, IBlobListing listing, LocalNodes local, TimeProvider time)
    : IAsyncDisposable
{
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1)).OrUntilWork();

    /// <summary>A store with very many buckets runs less often.</summary>
    private const double TalliesPerSecond = 5000;

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(1);

    /// <summary>A run after a failure may list every replica.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);

    private DeletionLogWriter? _writer;
    private (long At, TimeSpan Pause, string? Fault) _ran;
    private int _failures;

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (_writer is null)
        {
            var store = await metadata.StoreAsync(token);
            await local.WaitForMarkAsync(token);
            _writer = new DeletionLogWriter(store, router, listing, time);
        }

        if (!metadata.Leads(0))
        {
            return 0;
        }

        if (_ran.Pause == TimeSpan.Zero || time.GetElapsedTime(_ran.At) >= _ran.Pause)
        {
            await WriteAsync(token);
        }

        if (_ran.Fault is { } fault)
        {
            WorkerStatus.Fail(fault);
        }

        return 0;
    }

    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(StopLimit, time);
        try
        {
            await (_writer is not null && metadata.Leads(0) ? WriteAsync(limit.Token) : Task.CompletedTask);
        }
        catch (OperationCanceledException)
        {
            // The next start catches up.
            return;
        }
    }

    private async Task WriteAsync(CancellationToken token)
    {
        try
        {
            int tallies = await _writer!.RunOnceAsync(token);
            (_ran, _failures) = ((time.GetTimestamp(), TimeSpan.FromSeconds(tallies / TalliesPerSecond), null), 0);
        }
        catch (IOException fault)
        {
            // The metadata store and the router log their own outages.
            _failures = Math.Min(_failures + 1, 10);
            var pause = Backoff.Doubled(Interval.Pause / 4, PauseMax, _failures);
            _ran = (time.GetTimestamp(), pause, fault.Message);
        }
    }
}
