using Ambry.Admin;

namespace Ambry.Host.Serving;

/// <summary>The admin routes of a process.</summary>
internal static class ServerRoutes
{
    /// <param name="node">Null until it is open.</param>
    public static IReadOnlyList<AdminRoute> Create(Func<ServerNode?> node) =>
        [
            .. LifecycleRoutes.Create(() => node()?.Gateway?.S3?.Lifecycle, () => node()?.Jobs),
            .. KmsRoutes.Create(() => node()?.Kms, () => node()?.Jobs),
            BucketRoutes.Create(() => node()?.MetadataStore.Store),
        ];
}
