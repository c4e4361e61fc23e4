using System.Net;
using System.Text;
using Ambry.Access;
using Ambry.Gateway;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>Routes an admin request, authorizes it and enforces the route's limits. Thread safe.</summary>
internal sealed class AdminServer
{
    private readonly IReadOnlyList<AdminRoute> _routes;
    private readonly AdminAccess _access;
    private readonly Action<IPAddress?, Refusal> _refused;
    private readonly AuditLog _audit;
    private readonly ILogger _logger;

    public AdminServer(
        IReadOnlyList<AdminRoute> routes, AdminAccess access, Action<IPAddress?, Refusal> refused, ILoggerFactory logs)
    {
        _routes = routes;
        _access = access;
        _refused = refused;
        _audit = new AuditLog(logs);
        _logger = logs.CreateLogger("Ambry.Host.Admin");
    }

    public static Task WriteAsync(HttpContext context, int status, string line)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        string body = line + "\n";
        context.Response.ContentLength = Encoding.UTF8.GetByteCount(body);
        return HttpMethods.IsHead(context.Request.Method) ? Task.CompletedTask : context.Response.WriteAsync(body);
    }

    public Task AnswerAsync(HttpContext context)
    {
        string path = context.Request.Path.Value ?? "";
        var allowed = new List<string>();
        foreach (AdminRoute route in _routes)
        {
            if (!route.Matches(path, out string[] names))
            {
                continue;
            }

            if (route.Takes(context.Request.Method))
            {
                return AnswerAsync(context, route, names);
            }

            allowed.Add(HttpMethods.IsGet(route.Method) ? "GET, HEAD" : route.Method);
        }

        if (allowed.Count == 0)
        {
            return WriteAsync(context, StatusCodes.Status404NotFound, "not found: try /health/live or /health/ready");
        }

        context.Response.Headers.Allow = string.Join(", ", allowed);
        string use = string.Join(" or ", allowed.Select(method => method.Split(',')[0]));
        return WriteAsync(context, StatusCodes.Status405MethodNotAllowed, $"use {use}");
    }

    private async Task AnswerAsync(HttpContext context, AdminRoute route, string[] names)
    {
        (Principal caller, Refusal? fault) = await _access.DecideAsync(context, route, _logger);
        if (fault is { } reason)
        {
            _refused(context.Connection.RemoteIpAddress, reason);
            await RefuseAsync(context, reason, caller);
            return;
        }

        if (route.Right != OperatorRight.None)
        {
            context.Features.Get<IClientConnection>()?.Trust();
        }

        await RunAsync(context, route, names, caller);
    }

    private static Task RefuseAsync(HttpContext context, Refusal reason, Principal caller)
    {
        (int status, string line) = reason switch
        {
            Refusal.WebPage => (StatusCodes.Status403Forbidden, "not from a web page"),
            Refusal.TooLittle => (
                StatusCodes.Status403Forbidden, $"the token '{caller.Name}' may not do that: show one that may"),
            Refusal.ForeignHost => (
                StatusCodes.Status403Forbidden,
                "without a token only this machine is answered: ask for localhost or a loopback address"),
            _ => (StatusCodes.Status401Unauthorized, "show the token: Authorization: Bearer …"),
        };
        if (status == StatusCodes.Status401Unauthorized)
        {
            context.Response.Headers.WWWAuthenticate = "Bearer";
        }

        return WriteAsync(context, status, line);
    }

    private async Task RunAsync(HttpContext context, AdminRoute route, string[] names, Principal caller)
    {
        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } body)
        {
            body.MaxRequestBodySize = route.BodyBytesMax;
        }

        using var limit = new CancellationTokenSource(route.Limit, TimeProvider.System);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, context.RequestAborted);
        var call = new AdminCall(context, names, stop.Token) { Caller = caller };
        try
        {
            await route.Answer(call);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await FailAsync(context, StatusCodes.Status504GatewayTimeout, "it took too long");
        }
        catch (Exception fault)
        {
            Log.AdminFailed(_logger, route.Method, route.Template, fault);
            await FailAsync(context, StatusCodes.Status500InternalServerError, "failed; see the log");
        }

        if (route.Right == OperatorRight.Operate)
        {
            _audit.Note(call);
        }
    }

    /// <summary>Reports a failure. A response that has started is aborted, so that its truncation is visible.</summary>
    private static Task FailAsync(HttpContext context, int status, string line)
    {
        if (!context.Response.HasStarted)
        {
            context.Response.Clear();
            return WriteAsync(context, status, line);
        }

        context.Abort();
        return Task.CompletedTask;
    }
}
