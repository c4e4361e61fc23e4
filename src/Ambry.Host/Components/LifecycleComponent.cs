using Ambry.Gateway.Lifecycle;
using Ambry.Metadata;
using Ambry.Node.Workers;
using Ambry.Objects;
using Ambry.Objects.Lifecycle;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Components;

/// <summary>Runs a gateway's lifecycle worker.</summary>
internal static class LifecycleComponent
{
    /// <summary>How soon a pass starts after midnight or after a change of rules.</summary>
    private const double PollSecondsMax = 5;

    public static LifecycleServices Open(
        ComponentLifetime lifetime, S3ComponentSetup setup, ShardedMetadataStore metadata, ObjectsMetrics? metrics)
    {
        var logger = setup.Logs.CreateLogger<LifecycleWorker>();
        var services = new LifecycleServices(metadata, LifecycleDocument.RulesOf, setup.Ids, setup.Time, logger)
        {
            Day = setup.Options.LifecycleDay,
            RemovalsPerSecond = setup.LifecycleRate,
            Metrics = metrics,
        };
        if (services.Day.TotalDays < 1)
        {
            Log.LifecycleDayIsShort(logger, services.Day);
        }

        var poll = LoopInterval.WhenIdle(TimeSpan.FromSeconds(Math.Min(PollSecondsMax, services.Day.TotalSeconds / 4)));
        lifetime.Drive("lifecycle", new LifecycleWorker(services).RunOnceAsync, poll, setup.Time, logger);
        return services;
    }
}
