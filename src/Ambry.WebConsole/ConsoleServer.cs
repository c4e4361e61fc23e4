using System.Diagnostics.Metrics;
using System.Text.Json;
using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Gateway;
using Ambry.Identity.Query;
using Ambry.S3.Errors;
using Ambry.WebConsole.Endpoints;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.WebConsole;

/// <summary>
/// The web console, a middleware of the admin listener. It serves the pages, finds the session of each API request and
/// turns failures into one line of text. Thread safe.
/// </summary>
internal sealed class ConsoleServer : IDisposable
{
    private const string Api = "/api/";

    private readonly ConsoleSettings _settings;
    private readonly WebsiteSettings _website;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ILogger _audit;
    private readonly RunningRequests _running;
    private readonly Meter _meter = new(ConsoleMetrics.MeterName);
    private readonly SessionCookies _cookies;
    private readonly SignInEndpoints _signIn;
    private readonly SignOnEndpoints _signOn;
    private readonly List<OidcClient> _oidc;
    private readonly ListedGateways _gateways;
    private readonly AdminRelay _admin;
    private readonly ArchiveEndpoints _archives;
    private volatile Func<ConsoleBackend?> _findBackend = () => null;

    public ConsoleServer(ServerOptions options, AdminDispatcher dispatcher, TimeProvider time, ILoggerFactory logs)
    {
        (_settings, _time, _logger) = (options.Console, time, logs.CreateLogger("Ambry.Console"));
        (_audit, _website) = (logs.CreateLogger(AuditLog.Category), options.Website);
        _running = new RunningRequests(time);
        _cookies = new SessionCookies(_settings, time);
        var metrics = new ConsoleMetrics(_meter, () => _cookies.Count);
        _oidc = OidcClient.OpenAll(options, time);
        _gateways = new ListedGateways(_settings.Gateways, options.Outbound);
        _admin = new AdminRelay(dispatcher, _gateways, time);
        _signIn = new SignInEndpoints(_settings, _cookies, _oidc, _admin, metrics, logs);
        _signOn = new SignOnEndpoints(options, _oidc);
        _archives = new ArchiveEndpoints(time);
    }

    /// <summary>Null if the admin listener always requires a token.</summary>
    public PublishedPort? Port { get; init; }

    /// <param name="findBackend">Returns null until the gateway is open.</param>
    public void Use(Func<ConsoleBackend?> findBackend) => _findBackend = findBackend;

    /// <inheritdoc cref="RunningRequests.DrainAsync"/>
    public Task<bool> DrainAsync(TimeSpan limit) => _running.DrainAsync(limit);

    public Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        HttpRequest request = http.Request;
        bool isOwn = request.Path.StartsWithSegments("/console", StringComparison.Ordinal, out PathString rest);
        if (isOwn && rest.Value is { Length: > 0 } path)
        {
            return path.StartsWith(Api, StringComparison.Ordinal)
                ? AnswerAsync(http, path[Api.Length..])
                : StaticFiles.SendAsync(http, path);
        }

        if (request.Path == OidcClient.MinioCallback)
        {
            // Only the API's folder receives the cookie of the sign-in.
            ResponsePolicy.Apply(http.Response, ResponsePolicy.Data);
            http.Response.Redirect($"console/api/callback{request.QueryString}");
            return Task.CompletedTask;
        }

        if (!isOwn && (request.Path != "/" || !request.Headers.Accept.ToString().Contains("text/html")))
        {
            return next(http);
        }

        // Relative, so that it holds below a proxy's base path.
        http.Response.Redirect("console/");
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        _oidc.ForEach(client => client.Dispose());
        _gateways.Dispose();
        _meter.Dispose();
    }

    private static ConsoleException Unavailable() => new(
        StatusCodes.Status503ServiceUnavailable, "The server is starting or stopping, or cannot reach its metadata.");

    private async Task AnswerAsync(HttpContext http, string route)
    {
        // The admin listener runs requests on socket threads, and these may compute for a while.
        await Task.Yield();
        ResponsePolicy.Apply(http.Response, ResponsePolicy.Data);
        try
        {
            ConsoleBackend backend = (_running.TryAdd(http) ? _findBackend() : null) ?? throw Unavailable();
            backend.S3.Proxies.Note(http);
            var call = new ConsoleCall(http, backend, _time.GetUtcNow()) { OnSignedIn = () => NoteSignInAsync(http) };
            await RouteAsync(call, route);
        }
        catch (Exception fault)
        {
            await FailAsync(http, fault);
        }
        finally
        {
            _running.Remove(http);
        }
    }

    private Task RouteAsync(ConsoleCall call, string route) => (call.Http.Request.Method, route) switch
    {
        // The provider's site sends the browser here. The state ties the request to the browser that began.
        ("GET", "callback") => _signIn.FinishOidcAsync(call),
        _ when call.Http.Request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site" =>
            throw new ConsoleException(StatusCodes.Status403Forbidden, "Other sites cannot use the console."),
        ("GET", "resume") => _signIn.ResumeAsync(call),
        ("GET", "session") when call.IsFromScript => _signIn.DescribeAsync(call),
        ("POST", "session") when call.IsFromScript => _signIn.SignInAsync(call),
        ("POST", "oidc") when call.IsFromScript => _signIn.BeginOidcAsync(call),
        _ => RouteSignedInAsync(call, route),
    };

    private async Task RouteSignedInAsync(ConsoleCall call, string route)
    {
        HttpRequest request = call.Http.Request;
        string? token = call.IsFromScript ? request.Headers[ConsoleCall.TokenHeader].ToString()
            : (request.Method, route) is ("GET", "s3" or "archive") ? $"{request.Query[ConsoleCall.TokenParameter]}"
            : null;
        bool IsMeant(StoredSession session) =>
            Secrets.AreEqual(session.Token, token) || (route == "s3" && GatewayRelay.HasTicket(call, session, token));
        bool showsHealth = route is "session" or "admin/status" or "admin/status/node" or "admin/status/history"
            or "admin/audit" or "admin/jobs/all" or "admin/workers";
        call.Session = await _cookies.FindAsync(call, IsMeant, showsHealth) ?? throw ConsoleException.SignedOut();

        // The listener's reserved places are for admin tokens, and browsers would use them up.
        call.Http.Features.Set<IClientConnection>(new UnreservedConnection());

        // The gateway counts the requests of S3 itself, archives have their own places, and operators are trusted.
        bool isCounted = route is not ("s3" or "archive") && !route.StartsWith("admin/", StringComparison.Ordinal);
        using IDisposable? place = isCounted ? await call.Backend.S3.AdmitCallAsync(call.Caller, call.Http) : null;
        await ((request.Method, route) switch
        {
            ("DELETE", "session") => _signIn.SignOutAsync(call),
            (_, "s3") => GatewayRelay.CallS3Async(call),
            ("POST", "iam") => GatewayRelay.CallIamAsync(call),
            ("POST", "password") => _signIn.ChangePasswordAsync(call),
            _ when route.StartsWith("minio/", StringComparison.Ordinal) =>
                MinioRelay.CallAsync(call, route["minio/".Length..]),
            ("GET", "buckets") => RightsEndpoints.ListBucketsAsync(call),
            ("GET", "sign-on") => _signOn.DescribeAsync(call),
            ("POST", "sign-on") => _signOn.TestAsync(call),
            ("POST", "search") => SearchEndpoint.FindAsync(call),
            ("POST", "allowed") => RightsEndpoints.DecideAsync(call),
            ("POST", "policy-check") => RightsEndpoints.CheckPolicyAsync(call),
            ("GET", "address") => AddressEndpoint.FindAsync(call, _settings, _website),
            ("POST", "share") => ShareEndpoint.CreateAsync(call, _settings, _audit),
            ("DELETE", "share") => ShareEndpoint.RevokeAsync(call, _audit),
            ("POST", "archive") => _archives.PrepareAsync(call),
            ("GET", "archive") => _archives.SendAsync(call),
            _ when route.StartsWith("admin/", StringComparison.Ordinal) =>
                _admin.CallAsync(call, route["admin".Length..]),
            _ => throw new ConsoleException(StatusCodes.Status404NotFound, "The console has no such call."),
        });
    }

    /// <summary>A browser that returns from an OIDC provider sends no Origin, but used the configured URL.</summary>
    private Task NoteSignInAsync(HttpContext http)
    {
        bool isCallback = HttpMethods.IsGet(http.Request.Method);
        string? page = isCallback ? _settings.Url?.AbsoluteUri : http.Request.Headers.Origin.FirstOrDefault();
        return Port?.NoteSignInAsync(http, page) ?? Task.CompletedTask;
    }

    private async Task FailAsync(HttpContext http, Exception fault)
    {
        ConsoleException? refusal = fault switch
        {
            ConsoleException own => own,
            QueryException query => new(query.Error.Status, query.Message),
            S3Exception refused => new(refused.Error.Status, refused.Message),
            JsonException => new(StatusCodes.Status400BadRequest, "The request is not the expected JSON."),
            BadHttpRequestException bad => new(bad.StatusCode, bad.Message),
            IOException or OperationCanceledException => Unavailable(),
            _ => null,
        };
        if (!http.RequestAborted.IsCancellationRequested && (refusal is null || http.Response.HasStarted))
        {
            Log.RequestFailed(_logger, fault);
        }

        if (http.Response.HasStarted)
        {
            http.Abort();
            return;
        }

        http.Response.Headers.ContentDisposition = default;
        refusal ??= new(StatusCodes.Status500InternalServerError, "It failed. The server's log has the cause.");
        await AdminServer.WriteAsync(http, refusal.Status, refusal.Message);
    }

    private sealed class UnreservedConnection : IClientConnection
    {
        public void Trust()
        {
        }
    }
}
