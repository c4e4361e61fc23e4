using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>Answers an S3 client at the admin listener with an S3 error, and logs the first one. Thread safe.</summary>
internal sealed class WrongPort(ILogger logger)
{
    private const string Cause = "This is the port of the console and the admin API. Send S3 requests to the S3 port.";

    private int _hasLogged;

    public Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        HttpRequest request = context.Request;
        if (context.GetEndpoint() is RouteEndpoint || request.Path.StartsWithSegments("/console") || !IsSigned(request))
        {
            return next(context);
        }

        if (Interlocked.Exchange(ref _hasLogged, 1) == 0)
        {
            Log.WrongPort(logger, context.Connection.LocalPort, Cause);
        }

        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        context.Response.ContentType = "application/xml";
        return context.Response.WriteAsync(
            $"<Error><Code>InvalidArgument</Code><Message>{Cause}</Message></Error>", context.RequestAborted);
    }

    private static bool IsSigned(HttpRequest request) =>
        request.Headers.Authorization.ToString().StartsWith("AWS", StringComparison.Ordinal)
        || request.Query.ContainsKey("X-Amz-Signature") || request.Query.ContainsKey("AWSAccessKeyId");
}
