using Ambry.Host.Components;
using Ambry.Host.Configuration;
using Ambry.Host.Handles;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>The listeners of this process that clients connect to, drained together. Not thread safe.</summary>
internal sealed class GatewayListeners(LogLevel level) : IAsyncDisposable
{
    private readonly List<Front> _fronts = [];
    private readonly List<string> _places = [];

    /// <summary>The listeners and their addresses, for the log.</summary>
    public IReadOnlyList<string> Places => _places;

    /// <summary>Starts the configured listeners on the node's components.</summary>
    /// <param name="fault">Returns why the process is not ready; null when it is.</param>
    /// <exception cref="StartupException">An address is in use.</exception>
    public async Task StartAsync(
        ServerOptions options, ServerNode node, ILoggerFactory logs, Func<string?> fault, CancellationToken token)
    {
        if (options.S3 is { } s3)
        {
            await StartAsync(s3, node.Gateway!.InvokeAsync, token);
        }

        if (options.Handle is { } handle)
        {
            HandleServer server = await HandleServer.OpenAsync(
                handle, node.Router!, node.Ids, logs, () => fault() ?? node.Fault, token);
            _fronts.Add(new Front(server, server.DrainAsync));
            await server.StartAsync(token);
            _places.Add($"handles {handle.Listen.Url}");
        }
    }

    /// <summary>False when the limit passed before all requests were answered.</summary>
    public async Task<bool> DrainAsync(TimeSpan limit)
    {
        bool[] drained = await Task.WhenAll(_fronts.Select(front => front.DrainAsync(limit)));
        return drained.All(done => done);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Front front in _fronts)
        {
            await front.Server.DisposeAsync();
        }
    }

    private async Task StartAsync(S3Options s3, RequestDelegate answer, CancellationToken token)
    {
        ListenerCertificate? certificate = await ListenerCertificate.TryLoadAsync(s3.Tls, token);
        WebApplication app = HttpServers.Create(
            s3.Listen, S3Component.ConfigureKestrel, level, certificate, S3Component.Places);
        _fronts.Add(new Front(app, limit => HttpServers.DrainAsync(app, limit)));
        app.Run(answer);
        await HttpServers.StartAsync(app, s3.Listen, ServerSettings.S3Listen.Name, token);
        _places.Add($"S3 {s3.Listen.Url}");
    }

    private sealed record Front(IAsyncDisposable Server, Func<TimeSpan, Task<bool>> DrainAsync);
}
