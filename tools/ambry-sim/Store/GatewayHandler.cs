using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.Simulator.Store;

/// <summary>Hands a client's HTTP request to the gateway of a serving process, as a load balancer would.</summary>
internal sealed class GatewayHandler(SimWorld world) : HttpMessageHandler
{
    /// <exception cref="HttpRequestException">No process serves, or the connection broke.</exception>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token)
    {
        await world.WaitAsync(0.0002, 0.002);
        if (world.Serving.ToList() is not [_, ..] serving)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, "No process serves.");
        }

        SimProcess process = world.Pick(serving);
        DefaultHttpContext context = await ToContextAsync(request, token);
        var body = new MemoryStream();
        var lifetime = new Lifetime();
        context.Response.Body = body;
        context.Features.Set<IHttpRequestLifetimeFeature>(lifetime);
        try
        {
            await process.RunAsync(async () =>
            {
                await process.Node!.Gateway!.InvokeAsync(context);
                return true;
            });
        }
        catch (ProcessEndedException)
        {
            lifetime.Abort();
        }

        return lifetime.IsAborted
            ? throw new HttpRequestException(HttpRequestError.ResponseEnded, "The connection broke.")
            : ToMessage(context.Response, body.ToArray());
    }

    private static async Task<DefaultHttpContext> ToContextAsync(HttpRequestMessage request, CancellationToken token)
    {
        var context = new DefaultHttpContext();
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = request.RequestUri!.PathAndQuery;
        (context.Request.Method, context.Request.Scheme) = (request.Method.Method, "http");
        (context.Request.Protocol, context.Connection.RemoteIpAddress) = ("HTTP/1.1", IPAddress.Loopback);
        foreach (var (name, values) in request.Headers.NonValidated.Concat(request.Content?.Headers.NonValidated ?? []))
        {
            context.Request.Headers[name] = values.ToString();
        }

        if (request.Content is { } content)
        {
            context.Request.Body = new MemoryStream(await content.ReadAsByteArrayAsync(token));
            context.Request.ContentLength = context.Request.Body.Length;
        }

        return context;
    }

    private static HttpResponseMessage ToMessage(HttpResponse response, byte[] body)
    {
        var message = new HttpResponseMessage((HttpStatusCode)response.StatusCode)
        {
            Content = new ByteArrayContent(body),
        };
        foreach (var (name, values) in response.Headers)
        {
            message.Headers.TryAddWithoutValidation(name, values.ToString());
        }

        return message;
    }

    private sealed class Lifetime : IHttpRequestLifetimeFeature
    {
        public CancellationToken RequestAborted { get; set; }

        public bool IsAborted { get; private set; }

        public void Abort() => IsAborted = true;
    }
}
