using Ambry.Access;
using Ambry.Gateway;
using Ambry.Gateway.InProcess;
using Ambry.Import.Copying;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;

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

    /// <summary>Set once, before any job runs: the gateway is built over the fall-back, which needs the rest.</summary>
    public S3Gateway Gateway { get; set; } = null!;

    /// <summary>How long other gateways may go on with a bucket's former settings.</summary>
    public TimeSpan CacheAge { get; init; }

    /// <summary>Held while users are imported, because a second import would take over unfinished keys.</summary>
    public SemaphoreSlim UsersGate { get; } = new(1, 1);

    /// <summary>The account that owns the imported buckets.</summary>
    public Requester Root =>
        Requester.Worker(new Principal(PrincipalKind.Account, Options.OwnerId, Options.OwnerDisplayName));

    /// <summary>Whether a run may still add older versions to the bucket's keys.</summary>
    public async ValueTask<bool> IsCopyingAsync(BucketRecord bucket, CancellationToken token) =>
        BucketSetup.ImportOf(bucket) is { } name && await Catalog.FindAsync(name, token) is { IsIdle: false } import
        && import.Unsettled.Contains(bucket.Name);

    public async Task<IImportSource> OpenAsync(ImportDefinition import, bool isPatient, CancellationToken token) =>
        Sources.Open(import, await Catalog.FindKeysAsync(import.Name, token), isPatient);
}
