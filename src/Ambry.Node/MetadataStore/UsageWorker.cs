using System.Diagnostics.Metrics;
using Ambry.Metadata;
using Ambry.Node.Workers;
using Ambry.Protocol;

namespace Ambry.Node.MetadataStore;

/// <summary>Refreshes the usage metrics and completes interrupted bucket transfers. One run at a time.</summary>
internal sealed class UsageWorker(IQuotas quotas, IMeterFactory? meters)
{
    /// <summary>A common scrape interval.</summary>
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(15));

    private readonly UsageMetrics? _metrics = meters is null ? null : new UsageMetrics(meters);

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        try
        {
            await quotas.ReconcileOwnersAsync(token);
            _metrics?.Publish(await quotas.ReadAsync(token));
        }
        catch (IOException fault)
        {
            // An unavailable shard is reported elsewhere. Missing values are better than stale ones.
            _metrics?.Publish(null);
            WorkerStatus.Fail(fault.Message);
        }

        return 0;
    }
}
