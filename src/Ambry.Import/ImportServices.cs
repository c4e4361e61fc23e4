using Ambry.Access;
using Ambry.Gateway;
using Ambry.Gateway.InProcess;
using Ambry.Import.Copying;
using Ambry.Import.Repair;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.S3.Client;

namespace Ambry.Import;

/// <summary>What the imports of one gateway process work with. Thread safe.</summary>
/// <param name="Store">Without the fall-back.</param>
internal sealed record ImportServices(
    ShardedMetadataStore Metadata,
    ObjectStore Store,
    ImportCatalog Catalog,
    SourceOpener Sources,
    ImportKeys Keys,
    GatewayOptions Options,
    ImportMetrics Metrics,
    IIdSource Ids,
    TimeProvider Time)
{
    public ObjectImports Objects { get; } = Store.OpenImports(Metadata.Imports);

    public BucketLedgers Ledgers { get; } = new(Metadata);

    public Leftovers Leftovers { get; } = new(Metadata);

    public ImportOrigins Origins { get; } = new(Metadata.Settings);

    public MisreadCheck Misreads => field ?? Interlocked.CompareExchange(ref field, new(this), null) ?? field;

    /// <summary>Whether the operator wants misread content served as it is.</summary>
    public bool ServesMisread { get; init; }

    /// <summary>Set once, before any job runs: the gateway is built over the fall-back, which needs the rest.</summary>
    public S3Gateway Gateway { get; set; } = null!;

    /// <summary>Set once, before any job runs or any request arrives.</summary>
    public IBackupRestores Restores { get; set; } = null!;

    /// <summary>How long other gateways may go on with a bucket's former settings.</summary>
    public TimeSpan CacheAge { get; init; }

    /// <summary>Held while users are imported, because a second import would take over unfinished keys.</summary>
    public SemaphoreSlim UsersGate { get; } = new(1, 1);

    /// <summary>The account that owns the imported buckets.</summary>
    public Requester Root =>
        Requester.Worker(new Principal(PrincipalKind.Account, Options.OwnerId, Options.OwnerDisplayName));

    /// <summary>For what the import itself has made. The source's policy must not keep that from following.</summary>
    public Requester Maker => Root with { Exemption = PolicyExemption.Whole };

    /// <summary>Whether a run may still add older versions to the bucket's keys.</summary>
    public async ValueTask<bool> IsCopyingAsync(BucketRecord bucket, CancellationToken token) =>
        BucketSetup.ImportOf(bucket) is { } name && await Catalog.FindAsync(name, token) is { IsIdle: false } import
        && import.Unsettled.Contains(bucket.Name);

    /// <summary>Keeps the result of a job for the status and the metrics of all gateways.</summary>
    /// <param name="problemsMin">1 for a job that has failed.</param>
    public async Task RecordResultAsync(string name, IImportJob job, long problemsMin, CancellationToken token)
    {
        long problems = Math.Max(job.CountOf(ImportCounters.Problems), problemsMin);
        long waived = job.CountOf(ImportCounters.Waived);
        await Catalog.ChangeAsync(
            name, now => now is null ? null : now with { ProblemCount = problems, WaivedCount = waived }, token);
        Metrics.Publish(await Catalog.ListAsync(token));
    }

    /// <summary>The worker: publishes the metrics, and removes the receipts of deleted buckets.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        try
        {
            Metrics.Publish(await Catalog.ListAsync(token));
            return await Ledgers.RemoveUnusedAsync(token);
        }
        catch (IOException)
        {
            // The metadata store reports its own outages, and this work can wait.
            return 0;
        }
    }

    public async Task<IImportSource> OpenAsync(ImportDefinition import, bool isPatient, CancellationToken token) =>
        import.Restore is null
            ? Sources.Open(import, await Catalog.FindKeysAsync<S3Keys>(import.Name, token), isPatient)
            : await Restores.OpenAsync(import, token);
}
