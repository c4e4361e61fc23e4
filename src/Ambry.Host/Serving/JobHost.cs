using Ambry.Admin.Jobs;
using Ambry.Admin.Undo;
using Ambry.Configuration;
using Ambry.Metadata;

namespace Ambry.Host.Serving;

/// <summary>Finds the work of a stored job among the components of a node. Thread safe.</summary>
internal sealed class JobHost(ServerNode node, TimeProvider time) : IJobHost
{
    /// <summary>The other processes may be starting too, and a member needs a moment to record a rollback.</summary>
    private static readonly TimeSpan ClusterPause = TimeSpan.FromSeconds(15);

    public ValueTask<string?> FindEpochAsync(CancellationToken token) => StoreProvenance.FindEpochAsync(
        node.MetadataStore.Settings ?? throw new IOException("the metadata store has not answered yet"), token);

    public async Task<JobWork?> WaitForWorkAsync(string kind, CancellationToken token)
    {
        if (node.Maintenance is null)
        {
            return null;
        }

        await node.MetadataStore.StoreAsync(token);
        await node.Local.WaitForMarkAsync(token);
        await (node.Gateway?.Opening.WaitAsync(token) ?? Task.CompletedTask);
        await Task.Delay(node.MetadataStore.Place == MetadataPlace.Local ? TimeSpan.Zero : ClusterPause, time, token);
        return (kind, node.Gateway?.S3) switch
        {
            (BackupJobs.FindKind, _) => new BackupJobs(node.Maintenance.Backups!).FindAsync,
            (ConsistencyJobs.VerifyKind, { } s3) => s3.Consistency.VerifyAsync,
            (ConsistencyJobs.ScanKind, { } s3) => s3.Consistency.ScanGarbageAsync,
            (LifecycleDryRun.Kind, { } s3) => new LifecycleDryRun(s3.Lifecycle).RunAsync,
            (ImportJobs.Kind or ImportJobs.RestoreKind, { } s3) => new ImportJobs(s3.Imports, node).RunAsync,
            (ImportJobs.FreeKind, { } s3) => new ImportJobs(s3.Imports, node).FreeAsync,
            (RestoreJob.Kind, { } s3) => new RestoreJob(node.MetadataStore.Store!, s3.Gateway, time).RunAsync,
            _ => null,
        };
    }
}
