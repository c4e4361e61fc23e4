using System.Net;
using Ambry.Access;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Admin.Handlers;
using Ambry.Admin.Metrics;
using Ambry.Configuration;
using Ambry.Host.Serving;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Access;

/// <summary>An operators' listener on a free port of the loopback, with a route for each right.</summary>
internal sealed class AdminListener : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly MetricsText _metrics;

    private AdminListener(WebApplication app, MetricsText metrics, string? scheme)
    {
        _app = app;
        _metrics = metrics;
        Port = new Uri(app.Urls.Single()).Port;
        Url = new Uri($"{scheme ?? "http"}://127.0.0.1:{Port}");
        Client = new HttpClient { BaseAddress = Url };
    }

    public int Port { get; }

    public Uri Url { get; }

    public HttpClient Client { get; }

    public static async Task<AdminListener> StartAsync(
        IReadOnlyList<AdminTokenSetting>? tokens = null,
        ListenerCertificate? certificate = null,
        params AdminHandler[] more)
    {
        var address = new ListenAddress("127.0.0.1", 0) { IsSecure = certificate is not null };
        WebApplication app = AdminEndpoint.Create(address, LogLevel.None, certificate);
        AdminHandler[] handlers =
        [
            HealthHandlers.Live, HealthHandlers.Ready, HealthHandlers.Read,
            Echo("GET /metrics", OperatorRight.Metrics), Echo("GET /mapping/backup", OperatorRight.Operate),
            Echo(AccountApi.List), Echo(AccountApi.Create), Echo(AccountApi.Delete), .. more,
        ];
        var metrics = new MetricsText();
        var view = new ProcessView(new ReadinessState(), metrics, TimeProvider.System);
        AdminEndpoint.Serve(
            app,
            new AdminDispatcher(handlers, view, NullLoggerFactory.Instance),
            await AdminAccess.OpenAsync(address, tokens ?? [], default));
        await app.StartAsync();
        return new AdminListener(app, metrics, certificate is null ? null : "https");
    }

    public async Task<(HttpStatusCode Status, string Text)> AskAsync(
        string target, string? token = null, params (string Name, string Value)[] headers)
    {
        string[] words = target.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(words[0]), words[1]);
        foreach ((string name, string value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value).ShouldBeTrue();
        }

        if (token is not null)
        {
            request.Headers.Add("Authorization", $"Bearer {token}");
        }

        using HttpResponseMessage answer = await Client.SendAsync(request);
        return (answer.StatusCode, (await answer.Content.ReadAsStringAsync()).Trim());
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        _metrics.Dispose();
        await _app.DisposeAsync();
    }

    /// <summary>Answers an operation with the name of its caller.</summary>
    private static AdminHandler Echo(AdminOperation operation) =>
        new(operation, (call, _) => Task.FromResult(new AdminResult(AdminStatus.Ok, new TextLine(call.Caller.Name))));

    private static AdminHandler Echo(string route, OperatorRight right) =>
        Echo(new AdminOperation<NoRequest, TextLine>(route, "ambry:Echo", right, ""));
}
