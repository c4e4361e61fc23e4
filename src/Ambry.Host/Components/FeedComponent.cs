using System.Diagnostics.Metrics;
using Ambry.Admin;
using Ambry.Feed;
using Ambry.Feed.Targets;
using Ambry.Gateway;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Node;
using Ambry.Node.MetadataStore;
using Ambry.Node.Workers;

namespace Ambry.Host.Components;

/// <summary>Assembles the consumers of the change feed in a gateway process.</summary>
internal static class FeedComponent
{
    private const string Category = "Ambry.Feed";

    /// <summary>How soon a gateway starts a new target.</summary>
    private static readonly LoopInterval TargetInterval =
        LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1)).OrUntilWork();

    /// <summary>The feed exceeds its size by the records of this time.</summary>
    private static readonly LoopInterval TrimInterval = LoopInterval.WhenIdle(TimeSpan.FromSeconds(5)).OrUntilWork();

    private static readonly LoopInterval BlobInterval =
        LoopInterval.WhenIdle(TimeSpan.FromMilliseconds(250)).OrEveryTick();

    /// <summary>
    /// Learns whether the feed is on, so that the first requests describe themselves. If the store does not answer now,
    /// the follower of its settings learns it later.
    /// </summary>
    public static async Task LearnStateAsync(ChangeFeed feed, CancellationToken token) =>
        await ((Task)feed.RefreshAsync(token).AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Returns targets that do nothing until <see cref="Drive"/>.</summary>
    public static TargetHost Create(ComponentLifetime parts, S3ComponentSetup setup, ShardedMetadataStore metadata)
    {
        NodeContext node = setup.Node;
        Meter meter = node.Meters?.Create(FeedMetrics.MeterName) ?? parts.Own(new Meter(FeedMetrics.MeterName));
        var secrets = new OutboundSecrets(metadata.Settings, setup.Seal!);
        return new TargetHost(new FeedServices(
            metadata,
            new TargetCatalog(metadata.Settings, secrets, node.Options.Feed.Targets)
            {
                Network = node.Options.Outbound,
            },
            node.Options.Feed,
            setup.Options,
            new FeedMetrics(meter, node.Time),
            node.Ids,
            node.Time,
            node.Logs.CreateLogger(Category))
        {
            IsShared = node.Options.SharesMetadata,
            Refusal = node.Options.Fork is null ? null : Configuration.StoreFork.Refusal,
            Activity = node.Activity,
            Audit = node.Logs.CreateLogger(AuditLog.Category),
        });
    }

    public static string PublicUrlOf(Configuration.ServerOptions options) =>
        options.Minio?.PublicUrl?.GetLeftPart(UriPartial.Authority)
        ?? (options.S3!.Listen is { Host: "*" or "0.0.0.0" or "[::]" } all
            ? (all with { Host = System.Net.Dns.GetHostName() }).Url
            : options.S3.Listen.Url);

    public static void Drive(ComponentLifetime parts, NodeContext node, TargetHost targets, S3Gateway gateway)
    {
        targets.Services.Gateway = gateway;
        parts.Own(targets);
        parts.Drive("targets", targets.RunOnceAsync, TargetInterval, node.Time, node.WorkerLog);
        parts.Drive("replication rules", targets.Rules.RunOnceAsync, TrimInterval, node.Time, node.WorkerLog);
        parts.Drive("feed", new FeedTrimmer(targets.Services).RunOnceAsync, TrimInterval, node.Time, node.WorkerLog);
    }

    /// <summary>Returns null unless the process serves the handle API and has or asks a metadata store.</summary>
    public static BlobRecorder? OpenRecorder(NodeContext node, ProcessMetadata metadata)
    {
        if (node.Options.Handle is null || metadata.Place == Configuration.MetadataPlace.None)
        {
            return null;
        }

        var recorder = node.Lifetime.Own(
            new BlobRecorder(() => metadata.Store?.Feed, node.Time, node.Logs.CreateLogger(Category)));
        node.Lifetime.Drive(
            "blob changes", recorder.RunOnceAsync, BlobInterval, node.Time, node.WorkerLog, () => recorder.Backlog);
        return recorder;
    }
}
