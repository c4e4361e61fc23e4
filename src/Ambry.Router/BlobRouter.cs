using System.Buffers;
using System.Diagnostics.Metrics;
using Ambry.ClusterMap;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Router;

/// <summary>
/// Stores and reads blobs of any size on a cluster's replicas. The map may change; each operation on a stored blob
/// keeps the view it began with. Thread safe. It owns no threads, only the queue of <see cref="BackgroundDeleter"/>,
/// which the host drives.
/// </summary>
public sealed class BlobRouter : IBlobRouter
{
    private readonly RouterServices _services;
    private readonly ChunkWriter _writer;
    private readonly WriteWatch _writes;
    private readonly ReadOperation _reads;
    private readonly DeleteOperation _deletes;
    private readonly ChangeOperation _changes;

    /// <summary>For a cluster whose map never changes.</summary>
    /// <inheritdoc cref="BlobRouter(LiveClusterMap, IPeerClient, RouterOptions, IIdSource, TimeProvider,
    /// ILogger{BlobRouter}, MemoryPool{byte}, IMeterFactory, MachineLiveness)"/>
    public BlobRouter(
        ClusterView view,
        IPeerClient peers,
        RouterOptions options,
        IIdSource ids,
        TimeProvider time,
        ILogger<BlobRouter> logger,
        MemoryPool<byte>? pool = null,
        IMeterFactory? meters = null)
        : this(new LiveClusterMap(view), peers, options, ids, time, logger, pool, meters)
    {
    }

    /// <param name="map">The cluster map; new views take effect as they arrive.</param>
    /// <param name="peers">Has to answer every request within a bounded time.</param>
    /// <param name="pool">The pool for chunk buffers; the shared pool unless a test counts them.</param>
    /// <param name="meters">The meter factory; null disables metrics.</param>
    /// <param name="machines">The instance that the process's layers share; by default the router has its own.</param>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public BlobRouter(
        LiveClusterMap map,
        IPeerClient peers,
        RouterOptions options,
        IIdSource ids,
        TimeProvider time,
        ILogger<BlobRouter> logger,
        MemoryPool<byte>? pool = null,
        IMeterFactory? meters = null,
        MachineLiveness? machines = null)
    {
        options.Validate();
        RouterMetrics metrics = meters is null ? RouterMetrics.None : new RouterMetrics(meters);
        machines ??= new MachineLiveness(time, node => map.Current.MachineOf(node));
        _services = new RouterServices(
            map, peers, options, ids, time, logger, pool ?? MemoryPool<byte>.Shared, metrics, machines);
        var selector = new ReplicaSelector(_services);
        var fetcher = new BlobFetcher(_services, selector);
        BackgroundDeleter = new BackgroundDeleter(options, time, logger, metrics);
        _deletes = new DeleteOperation(_services, fetcher, BackgroundDeleter.EnqueueAgain);
        BackgroundDeleter.Use(_deletes);
        _changes = new ChangeOperation(_services, fetcher);
        _reads = new ReadOperation(_services, fetcher);
        var chooser = new PartitionChoosers(_services);
        _writer = new ChunkWriter(_services, chooser, selector, BackgroundDeleter);
        _writes = new WriteWatch(_services, chooser, _writer, BackgroundDeleter);
        metrics.Watch(_services.Budget, _services.UploadShares, BackgroundDeleter);
    }

    /// <summary>Deletes the blobs that failed puts left behind.</summary>
    public BackgroundDeleter BackgroundDeleter { get; }

    /// <summary>
    /// Why puts are refused, in one line, or null. Updated only while the host drives <see cref="WatchWritesAsync"/>.
    /// </summary>
    public string? WriteFault => _writes.Fault;

    /// <summary>Bytes of content that all operations hold now.</summary>
    public long BytesInUse =>
        _services.Budget.InUseBytes + _services.SmallReadReserve.InUseBytes + _services.CodingBudget.InUseBytes;

    /// <summary>
    /// Checks whether the cluster accepts puts, using small probe puts while it does not. Call it about every second.
    /// Always returns 0.
    /// </summary>
    public ValueTask<int> WatchWritesAsync(CancellationToken token) => _writes.RunOnceAsync(token);

    public async ValueTask<PutBlobResult> PutAsync(PutBlobOptions options, Stream content, CancellationToken token)
    {
        long startedAt = _services.Time.GetTimestamp();
        PutBlobResult result = IsValid(options)
            ? await new PutOperation(_services, _writer, BackgroundDeleter, options, content).RunAsync(token)
            : new PutBlobResult(RouterError.BadRequest, default, 0);
        _writes.Report(result.Error, options.SizeHint, result.SizeBytes);
        Finished("put", result.Error, startedAt);
        return result;
    }

    public async ValueTask<PutBlobResult> StitchAsync(
        PutBlobOptions options, IReadOnlyList<BlobPart> parts, CancellationToken token)
    {
        long startedAt = _services.Time.GetTimestamp();
        PutBlobResult result = IsValid(options)
            ? await CompositeWriter.WriteAsync(_services, _writer, options, parts, token)
            : new PutBlobResult(RouterError.BadRequest, default, 0);
        Finished("stitch", result.Error, startedAt);
        return result;
    }

    public async ValueTask<OpenBlobResult> OpenReadAsync(
        BlobId id, long offset, long length, ReadScope scope, CancellationToken token)
    {
        long startedAt = _services.Time.GetTimestamp();
        OpenBlobResult result = await _reads.OpenAsync(
            id, offset, length, includeDeleted: scope == ReadScope.IncludeDeleted, token);
        Finished("get", result.Error, startedAt);
        return result;
    }

    public ValueTask<BlobPropertiesResult> GetPropertiesAsync(BlobId id, CancellationToken token) =>
        GetPropertiesAsync(id, ReadScope.Live, token);

    public async ValueTask<BlobPropertiesResult> GetPropertiesAsync(
        BlobId id, ReadScope scope, CancellationToken token)
    {
        long startedAt = _services.Time.GetTimestamp();
        BlobPropertiesResult result = await _reads.GetPropertiesAsync(
            id, includeDeleted: scope == ReadScope.IncludeDeleted, token);
        Finished("properties", result.Error, startedAt);
        return result;
    }

    public ValueTask<FragmentSurvey?> SurveyFragmentsAsync(BlobId id, CancellationToken token) =>
        _services.Map.Current.FindPartition(id.Partition) is { ServesFragments: true } partition
            ? FragmentSurvey.RunAsync(_services, partition.Serving, id, token)
            : default;

    public async ValueTask<BlobPartsResult> GetPartsAsync(BlobId id, ReadScope scope, CancellationToken token)
    {
        long startedAt = _services.Time.GetTimestamp();
        BlobPartsResult result = await _reads.GetPartsAsync(
            id, includeDeleted: scope == ReadScope.IncludeDeleted, token);
        Finished("parts", result.Error, startedAt);
        return result;
    }

    public ValueTask<RouterError> DeleteAsync(BlobId id, DeleteScope scope, CancellationToken token) =>
        TimedAsync("delete", _deletes.RunAsync(id, scope, token));

    public bool CanDeleteTogether(BlobId id) => _deletes.FindBatchReplica(id) is not null;

    public async ValueTask<bool[]> DeleteTogetherAsync(IReadOnlyList<BlobId> ids, DeleteScope scope = DeleteScope.Whole)
    {
        long startedAt = _services.Time.GetTimestamp();
        bool[] deleted = await _deletes.DeleteTogetherAsync(ids, scope);
        for (int left = deleted.AsSpan().Count(true); left > 0; left--)
        {
            Finished("delete", RouterError.None, startedAt);
        }

        return deleted;
    }

    public ValueTask<RouterError> UpdateTtlAsync(BlobId id, DateTimeOffset? expiresAt, CancellationToken token) =>
        TimedAsync("update_ttl", _changes.UpdateTtlAsync(id, expiresAt, token));

    public ValueTask<RouterError> UndeleteAsync(BlobId id, CancellationToken token) =>
        TimedAsync("undelete", _changes.UndeleteAsync(id, token));

    private static bool IsValid(PutBlobOptions options) =>
        options.UserMetadata.Length <= BlobLimits.MaxUserMetadataBytes && options.SizeHint is null or >= 0;

    private async ValueTask<RouterError> TimedAsync(string operation, ValueTask<RouterError> pending)
    {
        long startedAt = _services.Time.GetTimestamp();
        RouterError error = await pending;
        Finished(operation, error, startedAt);
        return error;
    }

    private void Finished(string operation, RouterError outcome, long startedAt) =>
        _services.Metrics.Finished(operation, outcome, _services.Time.GetElapsedTime(startedAt));
}
