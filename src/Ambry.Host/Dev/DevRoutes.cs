using Ambry.Host.Admin;
using Ambry.Host.Metrics;
using Ambry.Server;

namespace Ambry.Host.Dev;

/// <summary>The admin routes of `ambry dev`.</summary>
internal static class DevRoutes
{
    /// <param name="store">Null until it is open.</param>
    public static IReadOnlyList<AdminRoute> Create(
        ReadinessState readiness, Func<EmbeddedStore?> store, MetricsText metrics) =>
        [
            .. HealthRoutes.Create(readiness, () => store()?.Fault, () => store()?.WriteFault),
            MetricsRoute.Create(metrics, () => readiness.Reason ?? ReadinessMetrics.CauseOf(store())),
            CompactRoute.Create(token => TryCompactAsync(store(), readiness, token)),
            BackupRoute.Create(() => store()?.MetadataStore),
            .. MetadataRoutes.Create(() => store()?.MetadataStore, () => store()?.Jobs),
            .. ConsistencyRoutes.Create(() => store()?.Consistency, () => store()?.Jobs),
            .. JobRoutes.Create(() => store()?.Jobs, TimeProvider.System),
            .. CredentialRoutes.Create(() => store()?.MetadataStore.Settings, () => store()!.Seal, TimeProvider.System),
            BucketRoutes.Create(() => store()?.MetadataStore),
            .. UserRoutes.Create(() => store()?.MetadataStore, () => store()!.Seal, TimeProvider.System),
        ];

    /// <summary>Null while the store is starting, draining or already compacting.</summary>
    private static async Task<CompactionRound?> TryCompactAsync(
        EmbeddedStore? store, ReadinessState readiness, CancellationToken token) =>
        store is null || readiness.Reason is not null ? null : await store.TryCompactAsync(token);
}
