using Microsoft.AspNetCore.Http;

namespace Ambry.Host.Serving;

/// <summary>
/// Code that runs before the S3 gateway and may answer in its place. It gets only the requests that it claims, and
/// those never run on a socket thread, however much their paths look like those of objects.
/// </summary>
/// <param name="InvokeAsync">Receives the request and the gateway.</param>
internal sealed record GatewayMiddleware(
    Func<HttpRequest, bool> Claims, Func<HttpContext, RequestDelegate, Task> InvokeAsync)
{
    public RequestDelegate Before(RequestDelegate gateway) =>
        context => Claims(context.Request) ? InvokeAsync(context, gateway) : gateway(context);
}
