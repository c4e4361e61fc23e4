using Ambry.ClusterMap;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Client;

/// <summary>
/// Stores, reads and deletes blobs directly on the data nodes of a cluster, and follows changes of the cluster map.
/// Thread safe; a process needs one. Failures of the cluster are <see cref="AmbryException"/>s.
/// </summary>
public sealed class AmbryClient : IAsyncDisposable
{
    /// <summary>The period of both background tasks; the servers poll for maps as often.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LastDeletesLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly CancellationTokenSource _closing = new();
    private readonly TcpPeerClient _peers;
    private readonly LiveClusterMap _map;
    private readonly BlobRouter _router;
    private readonly BlobDescriptions _blobs;
    private readonly ILogger _logger;
    private readonly Task _background;
    private int _isDisposed;

    private AmbryClient(AmbryClientOptions options, ClientSettings settings, TcpPeerClient peers, ClusterView view)
    {
        ILoggerFactory logs = options.LoggerFactory ?? NullLoggerFactory.Instance;
        var ids = new RandomIdSource();
        _peers = peers;
        _map = new LiveClusterMap(view);
        _logger = logs.CreateLogger<AmbryClient>();
        _blobs = new BlobDescriptions(options.AccountId, options.ContainerId);
        _router = new BlobRouter(
            _map,
            peers,
            new RouterOptions { MemoryBudgetBytes = options.MemoryBudgetBytes },
            ids,
            Time,
            logs.CreateLogger<BlobRouter>(),
            meters: options.MeterFactory);
        _background = Task.WhenAll(
            RepeatAsync(new ClusterMapFollower(_map, peers, settings.Nodes, ids, _logger).RunOnceAsync),
            RepeatAsync(token => _router.BackgroundDeleter.RunOnceAsync(token).AsTask()));
    }

    /// <summary>The version of the cluster map that the client uses now. It only increases.</summary>
    public long ClusterMapVersion => _map.Current.Layout.Version;

    /// <summary>Authenticates at the given nodes and fetches the cluster map.</summary>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="ClusterAuthenticationException">The secret or the certificate is wrong.</exception>
    /// <exception cref="ClusterUnavailableException">No node returned the map in time.</exception>
    public static Task<AmbryClient> ConnectAsync(
        AmbryClientOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var settings = ClientSettings.From(options);
        return Task.Run(() => OpenAsync(options, settings, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// Reads a stream to its end and stores it. Returns the blob's id once the content is durable. The stream stays
    /// open, and its exceptions propagate.
    /// </summary>
    /// <exception cref="ClusterUnavailableException">Too few replicas stored the content.</exception>
    /// <exception cref="ClusterFullException">No partition accepts new blobs.</exception>
    public async Task<string> PutAsync(
        Stream content, PutOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(content);
        long? sizeHint = content.CanSeek ? Math.Max(0, content.Length - content.Position) : null;
        PutBlobOptions described = _blobs.Describe(options ?? new PutOptions(), sizeHint, Time.GetUtcNow());
        PutBlobResult put = await RunAsync(token => _router.PutAsync(described, content, token), cancellationToken)
            .ConfigureAwait(false);
        return put.Error == RouterError.None
            ? put.Id.ToString()
            : throw ClientErrorMap.ToException(put.Error, "store the blob");
    }

    /// <summary>Opens a whole blob as a forward-only stream, which holds memory until it is disposed.</summary>
    /// <exception cref="ArgumentException">The text is not the id of a blob in the client's account.</exception>
    /// <exception cref="BlobNotFoundException">The blob does not exist.</exception>
    public Task<Stream> GetAsync(string id, CancellationToken cancellationToken = default) =>
        GetRangeAsync(id, 0, long.MaxValue, cancellationToken);

    /// <summary>Opens a range of a blob. The stream ends where the range or the blob ends.</summary>
    /// <inheritdoc cref="GetAsync" path="/exception"/>
    public async Task<Stream> GetRangeAsync(
        string id, long offset, long length, CancellationToken cancellationToken = default)
    {
        BlobId blob = _blobs.ParseId(id);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        OpenBlobResult opened = await RunAsync(
            token => _router.OpenReadAsync(blob, offset, length, ReadScope.Live, token), cancellationToken)
            .ConfigureAwait(false);
        return new BlobStream(blob, opened.Reader ?? throw ClientErrorMap.ToException(opened.Error, $"read blob {id}"));
    }

    /// <summary>Returns the size, times, content type and metadata of a blob.</summary>
    /// <inheritdoc cref="GetAsync" path="/exception"/>
    public async Task<StoredBlob> GetPropertiesAsync(string id, CancellationToken cancellationToken = default)
    {
        BlobId blob = _blobs.ParseId(id);
        BlobPropertiesResult found = await RunAsync(token => _router.GetPropertiesAsync(blob, token), cancellationToken)
            .ConfigureAwait(false);
        return found.Error == RouterError.None
            ? BlobDescriptions.ToStoredBlob(blob, found)
            : throw ClientErrorMap.ToException(found.Error, $"read blob {id}");
    }

    /// <summary>Deletes a blob. A missing blob is no error. Repeat a delete that fails or is cancelled.</summary>
    /// <exception cref="ArgumentException">The text is not the id of a blob in the client's account.</exception>
    public async Task DeleteAsync(string id, CancellationToken cancellationToken = default)
    {
        BlobId blob = _blobs.ParseId(id);
        RouterError error = await RunAsync(
            token => _router.DeleteAsync(blob, DeleteScope.Whole, token), cancellationToken).ConfigureAwait(false);
        if (error is not (RouterError.None or RouterError.NotFound))
        {
            throw ClientErrorMap.ToException(error, $"delete blob {id}");
        }
    }

    /// <summary>Deletes the chunks of failed puts, then closes the connections. Running operations fail.</summary>
    public ValueTask DisposeAsync() =>
        Interlocked.Exchange(ref _isDisposed, 1) == 0 ? new(Task.Run(CloseAsync)) : default;

    private static async Task<AmbryClient> OpenAsync(
        AmbryClientOptions options, ClientSettings settings, CancellationToken token)
    {
        ILogger logger = (options.LoggerFactory ?? NullLoggerFactory.Instance).CreateLogger<TcpPeerClient>();
        AmbryClient? client = null;
        DataNodeId Locate(DataNodeId node) => client is null
            ? node with { Host = settings.FirstHosts.GetValueOrDefault(node, node.Host) }
            : NodeAddresses.Of(client._map.Current.Layout, node);
        var peers = new TcpPeerClient(settings.Peers with { Locate = Locate }, new NetworkServices(Time, logger));
        try
        {
            ClusterView view = await FirstClusterMap.FetchAsync(settings, peers, Time, token);
            return client = new AmbryClient(options, settings, peers, view);
        }
        catch
        {
            await peers.DisposeAsync();
            throw;
        }
    }

    /// <summary>The router resumes on the context that calls it, which must not be a program's UI thread.</summary>
    private Task<T> RunAsync<T>(Func<CancellationToken, ValueTask<T>> operation, CancellationToken token)
    {
        ObjectDisposedException.ThrowIf(Volatile.Read(ref _isDisposed) != 0, this);
        return Task.Run(() => operation(token).AsTask(), token);
    }

    private async Task RepeatAsync(Func<CancellationToken, Task> run)
    {
        CancellationToken token = _closing.Token;
        while (!token.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(Period, Time, token);
                await run(token);
            }
            catch (OperationCanceledException) when (token.IsCancellationRequested)
            {
                return;
            }
            catch (Exception fault)
            {
                Log.RunFailed(_logger, fault);
            }
        }
    }

    private async Task CloseAsync()
    {
        await _closing.CancelAsync();
        await _background;
        _closing.Dispose();

        // The garbage scan keeps out of this account, so no other process deletes these blobs.
        using var limit = new CancellationTokenSource(LastDeletesLimit, Time);
        Task deletes = _router.BackgroundDeleter.RunOnceAsync(limit.Token).AsTask();
        await deletes.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_router.BackgroundDeleter.Count is > 0 and var left)
        {
            Log.DeletesLeft(_logger, left);
        }

        await _peers.DisposeAsync();
    }
}
