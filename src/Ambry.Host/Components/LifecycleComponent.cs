using Ambry.Feed;
using Ambry.Feed.Replication;
using Ambry.Gateway.Lifecycle;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Node;
using Ambry.Node.Workers;
using Ambry.Objects;
using Ambry.Objects.Lifecycle;
using Ambry.Sites;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Components;

/// <summary>Runs a gateway's lifecycle worker.</summary>
internal static class LifecycleComponent
{
    /// <summary>How soon a pass starts after midnight or after a change of rules.</summary>
    private const double PollSecondsMax = 5;

    public static LifecycleServices Open(
        ComponentLifetime lifetime,
        S3ComponentSetup setup,
        ShardedMetadataStore metadata,
        ObjectsMetrics? metrics,
        Action<BucketRecord, DueItem> onRemoved,
        SiteNode sites,
        TargetHost targets,
        IReplicationHolds restores)
    {
        NodeContext node = setup.Node;
        var logger = node.Logs.CreateLogger<LifecycleWorker>();
        sites.Holds.Local = new ReplicationHolds(targets);
        var services = new LifecycleServices(metadata, LifecycleDocument.RulesOf, node.Ids, node.Time, logger)
        {
            Day = setup.Options.LifecycleDay,
            RemovalsPerSecond = node.Options.S3!.LifecycleRate,
            Metrics = metrics,
            OnRemoved = onRemoved,
            MayExpireAsync = sites.MayExpireAsync,
            Holds = [sites.Holds.Local, sites.Holds, restores],
            MayAbortAsync = sites.MayAbortAsync,
        };
        if (services.Day.TotalDays < 1)
        {
            Log.LifecycleDayIsShort(logger, services.Day);
        }

        var poll = LoopInterval.WhenIdle(TimeSpan.FromSeconds(Math.Min(PollSecondsMax, services.Day.TotalSeconds / 4)));
        lifetime.Drive("lifecycle", new LifecycleWorker(services).RunOnceAsync, poll, node.Time, logger);
        return services;
    }
}
