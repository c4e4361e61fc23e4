using Ambry.Access;
using Ambry.Gateway;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.Admin;

/// <summary>
/// Serves the routes that are not typed operations yet. It goes with the last of them, as do AdminRoute, AdminCall,
/// AdminActions, ServerRoutes and the `partial` of this class.
/// </summary>
internal sealed partial class AdminServer
{
    public void MapOldRoutes(WebApplication app, IEnumerable<AdminRoute> routes)
    {
        foreach (AdminRoute route in routes)
        {
            int count = 0;
            string template = string.Join(
                '/', route.Template.Split('/').Select(name => name == "{}" ? $"{{p{count++}}}" : name));
            app.MapMethods(template, MethodsOf(route.Method), context => AnswerAsync(context, route, count));
        }
    }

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

    private async Task AnswerAsync(HttpContext context, AdminRoute route, int count)
    {
        (Principal caller, Refusal? fault) = await access.IdentifyAsync(context, _logger);
        bool isPage = route.Right != OperatorRight.None && AdminAccess.IsFromPage(context.Request, route.Method);
        if (isPage || AccessRules.DecideOperation(caller, route.Action).Grant is null)
        {
            await RefuseAsync(context, isPage ? Refusal.WebPage : fault ?? Refusal.TooLittle, caller);
            return;
        }

        if (route.Right != OperatorRight.None)
        {
            context.Features.Get<IClientConnection>()?.Trust();
        }

        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } body)
        {
            body.MaxRequestBodySize = route.BodyBytesMax;
        }

        using var limit = new CancellationTokenSource(route.Limit, TimeProvider.System);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, context.RequestAborted);
        string[] names = [.. Enumerable.Range(0, count).Select(i => (string)context.Request.RouteValues[$"p{i}"]!)];
        var call = new AdminCall(context, names, stop.Token) { Caller = caller };
        try
        {
            await route.Answer(call);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await FailAsync(context, StatusCodes.Status504GatewayTimeout, "it took too long");
        }
        catch (Exception failure)
        {
            Log.AdminFailed(_logger, route.Method, route.Template, failure);
            await FailAsync(context, StatusCodes.Status500InternalServerError, "failed; see the log");
        }

        if (route.Right == OperatorRight.Operate)
        {
            HttpRequest request = context.Request;
            new AuditLog(logs).Note(
                caller,
                context.Connection.RemoteIpAddress,
                $"{request.Method} {request.Path.ToUriComponent()}{request.QueryString.Value}",
                context.Response.StatusCode,
                call.Note,
                context.RequestAborted.IsCancellationRequested);
        }
    }
}
