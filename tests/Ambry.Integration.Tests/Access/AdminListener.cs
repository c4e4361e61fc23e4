using System.Net;
using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Host.Serving;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Integration.Tests.Access;

/// <summary>An operators' listener on a free port of the loopback, with a route for each right.</summary>
internal sealed class AdminListener : IAsyncDisposable
{
    private readonly WebApplication _app;

    private AdminListener(WebApplication app, string? scheme)
    {
        _app = app;
        Port = new Uri(app.Urls.Single()).Port;
        Url = new Uri($"{scheme ?? "http"}://127.0.0.1:{Port}");
        Client = new HttpClient { BaseAddress = Url };
    }

    public int Port { get; }

    public Uri Url { get; }

    public HttpClient Client { get; }

    public static async Task<AdminListener> StartAsync(
        IReadOnlyList<AdminTokenSetting>? tokens = null, ListenerCertificate? certificate = null)
    {
        var address = new ListenAddress("127.0.0.1", 0) { IsSecure = certificate is not null };
        WebApplication app = AdminEndpoint.Create(address, LogLevel.None, certificate);
        AdminRoute[] routes =
        [
            .. HealthRoutes.Create(new ReadinessState(), () => null, () => null),
            Route("GET", "/metrics"), Route("GET", "/users"), Route("POST", "/users"), Route("DELETE", "/users/{}"),
            Route("GET", "/mapping/backup"),
        ];
        AdminEndpoint.Serve(app, routes, await AdminAccess.OpenAsync(address, tokens ?? [], default));
        await app.StartAsync();
        return new AdminListener(app, certificate is null ? null : "https");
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
        await _app.DisposeAsync();
    }

    private static AdminRoute Route(string method, string path) =>
        new(method, path, call => call.LineAsync(StatusCodes.Status200OK, call.Caller.Name));
}
