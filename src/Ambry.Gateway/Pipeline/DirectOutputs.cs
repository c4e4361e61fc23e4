using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

internal static class DirectOutputs
{
    /// <summary>Null unless the connection has one and the response's body is sent without framing.</summary>
    public static IDirectOutput? Of(HttpContext http) =>
        HttpProtocol.IsHttp11(http.Request.Protocol)
        && HttpMethods.IsGet(http.Request.Method)
        && http.Response.ContentLength is not null
            ? http.Features.Get<IDirectOutput>()
            : null;
}
