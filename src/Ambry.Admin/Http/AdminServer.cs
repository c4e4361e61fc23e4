using System.Net;
using System.Text;
using Ambry.Access;
using Ambry.Admin.Api;
using Ambry.Gateway;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin;

/// <summary>The HTTP front end of the admin operations: it routes a request and identifies its caller.</summary>
/// <param name="refused">Called for every request that is not authorized.</param>
internal sealed class AdminServer(
    AdminDispatcher dispatcher, AdminAccess access, Action<IPAddress?, Refusal> refused, ILoggerFactory logs)
{
    private readonly ILogger _logger = logs.CreateLogger("Ambry.Host.Admin");

    public static Task WriteAsync(HttpContext context, int status, string line)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.Headers.CacheControl = "no-store";
        string body = line + "\n";
        context.Response.ContentLength = Encoding.UTF8.GetByteCount(body);
        return HttpMethods.IsHead(context.Request.Method) ? Task.CompletedTask : context.Response.WriteAsync(body);
    }

    /// <summary>Adds an endpoint for each operation.</summary>
    public void MapTo(WebApplication app)
    {
        app.Use(ExplainMissAsync);
        foreach (AdminOperation operation in dispatcher.Operations)
        {
            string[] methods = HttpMethods.IsGet(operation.Method) ? ["GET", "HEAD"] : [operation.Method];
            app.MapMethods(operation.Template, methods, context => AnswerAsync(context, operation));
        }
    }

    /// <summary>Adds a line to the 404 or 405 of the framework, which has no body.</summary>
    private static async Task ExplainMissAsync(HttpContext context, RequestDelegate next)
    {
        await next(context);
        if (context.GetEndpoint() is not RouteEndpoint)
        {
            string[] allowed = context.Response.Headers.GetCommaSeparatedValues("Allow");
            await WriteAsync(context, context.Response.StatusCode, allowed.Length == 0
                ? "not found: try /health/live or /health/ready"
                : $"use {string.Join(" or ", allowed.Where(method => !HttpMethods.IsHead(method)))}");
        }
    }

    private async Task AnswerAsync(HttpContext context, AdminOperation operation)
    {
        if (operation.Action.Right != OperatorRight.None && AdminAccess.IsFromPage(context.Request, operation.Method))
        {
            await RefuseAsync(context, Refusal.WebPage, Principal.Anonymous);
            return;
        }

        var (caller, fault, cause) = await access.IdentifyAsync(context, operation.Action.Right, _logger);
        var exchange = new HttpExchange(context, operation);
        AdminResult result = await dispatcher.RunAsync(
            operation, exchange, caller, context.Connection.RemoteIpAddress, context.RequestAborted);
        if (result.Status == AdminStatus.Denied && !context.Response.HasStarted)
        {
            await RefuseAsync(context, fault ?? Refusal.TooLittle, caller, cause);
        }
    }

    private Task RefuseAsync(HttpContext context, Refusal reason, Principal caller, string? cause = null)
    {
        refused(context.Connection.RemoteIpAddress, reason);
        (int status, string line) = reason switch
        {
            Refusal.WebPage => (StatusCodes.Status403Forbidden, "not from a web page"),
            Refusal.TooLittle => (
                StatusCodes.Status403Forbidden, $"the token '{caller.Name}' may not do that: show one that may"),
            Refusal.ForeignHost => (
                StatusCodes.Status403Forbidden,
                "without a token only this machine is answered: ask for localhost or a loopback address"),
            Refusal.Proxy => (
                StatusCodes.Status401Unauthorized,
                $"show the token of the file admin-token, because {cause}: Authorization: Bearer …"),
            _ => (StatusCodes.Status401Unauthorized, "show the token: Authorization: Bearer …"),
        };
        if (status == StatusCodes.Status401Unauthorized)
        {
            context.Response.Headers.WWWAuthenticate = "Bearer";
        }

        return WriteAsync(context, status, line);
    }
}
