using System.Diagnostics.Metrics;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Host.Minio;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Repair;
using Ambry.Import.Sources;
using Ambry.Log;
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

    private static readonly LoopInterval RepairInterval =
        LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(2)).OrUntilWork();

    public static ImportServices Open(
        ComponentLifetime parts, S3ComponentSetup setup, ShardedMetadataStore metadata, ObjectStore objects)
    {
        NodeContext node = setup.Node;
        Meter meter = node.Meters?.Create(ImportMetrics.MeterName) ?? parts.Own(new Meter(ImportMetrics.MeterName));
        var services = new ImportServices(
            metadata,
            objects,
            new ImportCatalog(metadata.Settings, new OutboundSecrets(metadata.Settings, setup.Seal!)),
            OpenerOf(node.Options, node.Time, setup.Layout),
            new ImportKeys(setup.Kms!.Service, setup.Kms.Store, setup.Kms.Administration),
            setup.Options,
            new ImportMetrics(meter),
            node.Ids,
            node.Time)
        {
            CacheAge = metadata is LocalMetadataStore ? TimeSpan.Zero : ClusterCacheAge,
            ServesMisread = node.Options.Import.ServesMisread,
        };
        parts.Drive("imports", services.RunOnceAsync, Interval, node.Time, node.WorkerLog);
        bool isShared = metadata is not LocalMetadataStore && services.Sources.Own is null;
        var repair = new MisreadWorker(services, isShared);
        parts.Drive("import repair", repair.RunOnceAsync, RepairInterval, node.Time, node.WorkerLog);
        return services;
    }

    /// <param name="layout">Returns the store's present layout; null before its first start.</param>
    public static SourceOpener OpenerOf(ServerOptions options, TimeProvider time, Func<ClusterLayout>? layout = null) =>
        new(options.Import.Folders, time)
        {
            Network = options.Outbound,
            Expand = Expand,
            Root = (
                options.Variables(RootCredentials.AccessKeyVariable),
                options.Variables(RootCredentials.SecretKeyVariable)),
            Own = options.MinioDrives is [_, ..] paths
                ? new OwnDrives(
                    paths,
                    new MinioWatch(paths, Expand, time),
                    new DriveRoom(paths, options.Import.ReserveBytes, time),
                    new DriveMarks(options.Folders),
                    IsDurable: options.Durability != DurabilityMode.Interval)
                {
                    KmsSecret = options.Minio?.KmsSecret,
                    FindShapeAsync = token => StoreShapes.FindAsync(options, layout?.Invoke(), token),
                }
                : null,
        };

    private static IReadOnlyList<string> Expand(string path)
    {
        try
        {
            return Ellipsis.Expand(path);
        }
        catch (StartupException)
        {
            // It is a plain name then.
            return [path];
        }
    }
}
