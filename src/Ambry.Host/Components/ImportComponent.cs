using System.Diagnostics.Metrics;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Node;
using Ambry.Node.Workers;
using Ambry.Objects;

namespace Ambry.Host.Components;

/// <summary>Assembles what a gateway's imports work with.</summary>
internal static class ImportComponent
{
    /// <summary>A gateway that has not heard of a change for five seconds serves no request until it has.</summary>
    private static readonly TimeSpan ClusterCacheAge = TimeSpan.FromSeconds(6);

    private static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromMinutes(1));

    public static ImportServices Open(
        ComponentLifetime parts, S3ComponentSetup setup, ShardedMetadataStore metadata, ObjectStore objects)
    {
        NodeContext node = setup.Node;
        Meter meter = node.Meters?.Create(ImportMetrics.MeterName) ?? parts.Own(new Meter(ImportMetrics.MeterName));
        var services = new ImportServices(
            metadata,
            objects,
            new ImportCatalog(metadata.Settings, new OutboundSecrets(metadata.Settings, setup.Seal!)),
            new SourceOpener(node.Options.ImportFolders, node.Time) { Network = node.Options.Outbound },
            new ImportKeys(setup.Kms!.Service, setup.Kms.Store, setup.Kms.Administration),
            setup.Options,
            new ImportMetrics(meter),
            node.Ids,
            node.Time)
        {
            CacheAge = metadata is LocalMetadataStore ? TimeSpan.Zero : ClusterCacheAge,
        };
        parts.Drive("imports", services.RunOnceAsync, Interval, node.Time, node.WorkerLog);
        return services;
    }
}
