using Ambry.Admin;
using Ambry.Admin.Metrics;

namespace Ambry.Host.Serving;

/// <summary>The admin routes of a process.</summary>
internal static class ServerRoutes
{
    /// <param name="node">Null until it is open.</param>
    public static IReadOnlyList<AdminRoute> Create(
        ReadinessState readiness, Func<ServerNode?> node, MetricsText metrics) =>
        [
            .. HealthRoutes.Create(readiness, () => node()?.Fault, () => node()?.WriteFault),
            .. ClusterMapRoutes.Create(() => node()?.Maps, () => node()?.SharedMap),
            BackupRoute.Create(() => node()?.MetadataStore.Store),
            .. StoredBackupRoutes.Create(() => node()?.Maintenance?.Backups, () => node()?.Jobs),
            .. MetadataRoutes.Create(() => node()?.MetadataStore.Store, () => node()?.Jobs),
            .. ConsistencyRoutes.Create(() => node()?.Gateway?.S3?.Consistency, () => node()?.Jobs),
            .. LifecycleRoutes.Create(() => node()?.Gateway?.S3?.Lifecycle, () => node()?.Jobs),
            .. KmsRoutes.Create(() => node()?.Kms, () => node()?.Jobs),
            .. JobRoutes.Create(() => node()?.Jobs, TimeProvider.System),
            BucketRoutes.Create(() => node()?.MetadataStore.Store),
            StatusRoute.Create(node),
            CompactRoute.Create(async token =>
                readiness.Reason is null && node() is { } open ? await open.TryCompactAsync(token) : null),
            .. StorageRoutes.Create(() => node()?.Storage),
            DiskReplaceRoute.Create(node),
            MetricsRoute.Create(metrics, () => readiness.Reason ?? CauseOf(node())),
        ];

    private static string? CauseOf(ServerNode? node) => node switch
    {
        null => "starting",
        { MetadataStore.Fault: not null } => "metadata",
        { Maps.Fault: not null } => "clusterMap",
        { Gateway.IsOpen: false } => "gateway",
        { Fault: not null } => "storage",
        { WriteFault: not null } => "writes",
        _ => null,
    };
}
