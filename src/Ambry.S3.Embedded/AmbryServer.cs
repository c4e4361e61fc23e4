using System.Diagnostics.Metrics;
using System.Globalization;
using Ambry.Configuration;
using Ambry.Host.Serving;
using Ambry.Metadata.Feed;
using Ambry.Node;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Ambry.S3.Embedded;

/// <summary>
/// An S3 server inside this process that listens on 127.0.0.1. Any number can run at once. Disposing it closes its
/// port, ends its threads and deletes its temporary folder. Thread safe.
/// </summary>
public sealed class AmbryServer : IAsyncDisposable, IDisposable
{
    /// <summary>A test that leaves a response unread must not delay its own end for long.</summary>
    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(1);

    private readonly EmbeddedSettings _settings;
    private readonly TemporaryFolder? _temporary;
    private readonly GatewayListeners _listeners;

    /// <summary>Owns the node's meters. Gauges on the static placeholders would keep a stopped node alive.</summary>
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stopping = new();
    private ServerNode? _node;

    // Guarded by _gate.
    private Task? _closing;

    private AmbryServer(EmbeddedSettings settings)
    {
        _settings = settings;
        _temporary = settings.Folder is null ? new TemporaryFolder() : null;
        _listeners = new GatewayListeners(LogLevel.Debug, certificate: null)
        {
            Middleware = new(_ => true, ServeInvariantlyAsync),
            LogOutput = new ForwardedLogs(settings.Logs),
        };
        DataFolder = settings.Folder ?? _temporary!.FullName;
    }

    /// <summary>The address of the server.</summary>
    public Uri Endpoint { get; private set; } = null!;

    /// <summary>The address as text without a trailing slash, for <c>AmazonS3Config.ServiceURL</c>.</summary>
    public string ServiceUrl => Endpoint.GetLeftPart(UriPartial.Authority);

    /// <summary>The region that signatures must name, for <c>AmazonS3Config.AuthenticationRegion</c>.</summary>
    public string Region => _settings.Region;

    /// <summary>Always true, because bucket names are not host names here.</summary>
    public bool ForcePathStyle => true;

    /// <summary>The access key of the root account.</summary>
    public string AccessKey => _settings.AccessKey;

    /// <summary>The secret key of the root account.</summary>
    public string SecretKey => _settings.SecretKey;

    /// <summary>The full path of the folder that holds the data.</summary>
    public string DataFolder { get; }

    private ChangeFeed Feed => _node!.MetadataStore.Store!.Feed;

    /// <summary>Starts a server, which serves requests once the task completes. A failed start holds nothing.</summary>
    /// <param name="options">Null for an empty, temporary server on a free port, with random keys.</param>
    /// <param name="cancellationToken">Cancels the start; it has no effect afterwards.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    /// <exception cref="IOException">The port or the folder is in use, unusable or incomplete.</exception>
    public static async Task<AmbryServer> StartAsync(
        AmbryServerOptions? options = null, CancellationToken cancellationToken = default)
    {
        var server = new AmbryServer(new EmbeddedSettings(options ?? new AmbryServerOptions()));
        await RunDetachedAsync(() => server.OpenAsync(cancellationToken)).ConfigureAwait(false);
        return server;
    }

    /// <summary>Returns the cursor after all changes so far. The first call turns the change feed on.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<string> GetChangeCursorAsync(CancellationToken cancellationToken = default) =>
        Task.Run(() => StoreChanges.GetCursorAsync(Feed, cancellationToken), cancellationToken);

    /// <summary>
    /// Returns every change of an object after a cursor, in the order of each key, and waits for further ones until the
    /// server stops. The enumeration throws a <see cref="ChangeCursorException"/> rather than skip a change.
    /// </summary>
    /// <param name="cursor">From <see cref="GetChangeCursorAsync"/> or from a change.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    /// <exception cref="ArgumentException">The cursor is malformed.</exception>
    public IAsyncEnumerable<StoreChange> ReadChangesAsync(
        string cursor, CancellationToken cancellationToken = default) =>
        StoreChanges.ReadAsync(
            Feed,
            FeedCursor.TryParse(cursor) ?? throw new ArgumentException("The cursor is malformed.", nameof(cursor)),
            _stopping.Token,
            cancellationToken);

    /// <summary>Stops the server. Requests under way get one second to finish. Further calls do nothing.</summary>
    public ValueTask DisposeAsync() => new(CloseOnceAsync());

#pragma warning disable RS0030 // The caller asked to block, and the task does not need the caller's thread.
    /// <summary>Stops the server as <see cref="DisposeAsync"/> does, and blocks until then.</summary>
    public void Dispose() => CloseOnceAsync().GetAwaiter().GetResult();
#pragma warning restore RS0030

    /// <summary>
    /// The server's loops outlive the call that starts them. They must not inherit its synchronization context, its
    /// culture, or async locals such as a test's trace or the host builder hooks of WebApplicationFactory.
    /// </summary>
    private static Task RunDetachedAsync(Func<Task> work)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(async () =>
            {
                CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
                await work();
            });
        }
    }

    /// <summary>The server is written for invariant globalization. An async method restores the culture.</summary>
    private static async Task ServeInvariantlyAsync(HttpContext context, RequestDelegate gateway)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        await gateway(context);
    }

    private async Task OpenAsync(CancellationToken token)
    {
        try
        {
            ServerOptions options = _settings.ToServerOptions(DataFolder);
            var meters = _services.GetRequiredService<IMeterFactory>();
            _node = await ServerNode.OpenAsync(options, Machine.Real, _settings.Logs, meters, token);
            await _listeners.StartAsync(options, _node, _settings.Logs, () => null, token);
            Endpoint = _listeners.S3Url;
        }
        catch (StartupException fault)
        {
            await CloseAsync();

            // The listener's own message names a flag of the executable.
            string cause = _node is null ? fault.Message : (fault.InnerException ?? fault).Message;
            cause = cause.Replace(
                AcceptLossFlag.Name, $"{nameof(AmbryServerOptions.AcceptLoss)} for", StringComparison.Ordinal);
            throw new IOException($"The S3 server cannot start: {cause}", fault);
        }
        catch
        {
            await CloseAsync();
            throw;
        }
    }

    private Task CloseOnceAsync()
    {
        lock (_gate)
        {
            return _closing ??= RunDetachedAsync(CloseAsync);
        }
    }

    /// <summary>Closes the listener, then the node, then the folder, also if one of them fails.</summary>
    private async Task CloseAsync()
    {
        using (_temporary)
        await using (_services)
        await using (_node)
        await using (_listeners)
        {
            await _stopping.CancelAsync();
            await _listeners.DrainAsync(DrainLimit);
            await (_node?.DeliverBucketLogsAsync() ?? Task.CompletedTask);
        }
    }

    /// <summary>Passes Kestrel's log to a factory that the caller owns.</summary>
    private sealed class ForwardedLogs(ILoggerFactory logs) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => logs.CreateLogger(categoryName);

        public void Dispose()
        {
        }
    }
}
