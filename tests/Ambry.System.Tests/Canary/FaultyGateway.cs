using System.Collections.Concurrent;
using System.Net;
using Ambry.S3.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.SystemTests.Canary;

public enum PlantedFault
{
    None,

    /// <summary>One bit of each object's content is flipped.</summary>
    WrongByte,

    /// <summary>Each listing of objects or versions repeats the first answer to the same request.</summary>
    StaleListing,

    /// <summary>A PUT loses its If-None-Match.</summary>
    IgnoredCondition,
}

/// <summary>A proxy before a store, with one fault. It signs each signed request anew. Thread safe.</summary>
internal sealed class FaultyGateway(Uri store, S3Keys keys, PlantedFault fault) : IAsyncDisposable
{
    private static readonly string[] OwnHeaders =
        ["host", "authorization", "content-length", "transfer-encoding", "x-amz-date", "x-amz-content-sha256"];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, MaxResponseDrainSize = 0 });
    private readonly ConcurrentDictionary<string, byte[]> _listings = new();
    private WebApplication? _server;

    /// <summary>Runs before a request is passed on.</summary>
    public Func<ClientRequest, Task> Before { get; init; } = _ => Task.CompletedTask;

    /// <summary>Returns the proxy's address.</summary>
    public async Task<string> StartAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _server = builder.Build();
        _server.Run(ForwardAsync);
        await _server.StartAsync();
        return _server.Urls.Single();
    }

    public async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _http.Dispose();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        string target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        ClientRequest request = await ReadAsync(context.Request, target);
        await Before(request);
        S3Keys? signer = context.Request.Headers.Authorization.Count > 0 ? keys : null;
        using HttpRequestMessage message = S3.Client.RequestSigner.Create(
            store, request, signer, "us-east-1", TimeProvider.System.GetUtcNow(), value => value);
        using HttpResponseMessage response = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);
        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var (name, values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
        {
            context.Response.Headers[name] = values.ToString();
        }

        context.Response.Headers.Remove("transfer-encoding");
        if (context.Request.Query.ContainsKey("events"))
        {
            await context.Response.Body.FlushAsync();
            await response.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
        }
        else if (await response.Content.ReadAsByteArrayAsync() is { Length: > 0 } body)
        {
            bool isRead = response.IsSuccessStatusCode && request.Method == HttpMethod.Get;
            body = isRead ? Spoil(request, target, body) : body;
            context.Response.ContentLength = body.Length;
            await context.Response.Body.WriteAsync(body);
        }
    }

    private async Task<ClientRequest> ReadAsync(HttpRequest request, string target)
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        bool dropsCondition = fault == PlantedFault.IgnoredCondition && request.Method == "PUT";
        return new ClientRequest(HttpMethod.Parse(request.Method), Uri.UnescapeDataString(target.Split('?')[0][1..]))
        {
            Query = [.. request.Query.Select(one => (one.Key, (string?)one.Value.ToString()))],
            Headers =
            [
                .. request.Headers.Select(one => (Name: one.Key.ToLowerInvariant(), one.Value.ToString()))
                    .Where(one => !OwnHeaders.Contains(one.Name) && !(dropsCondition && one.Name == "if-none-match")),
            ],
            Body = body.ToArray(),
        };
    }

    private byte[] Spoil(ClientRequest request, string target, byte[] body)
    {
        if (fault == PlantedFault.WrongByte && request.Path.Contains('/') && request.Query.Count == 0)
        {
            body[body.Length / 2] ^= 1;
        }

        // The canary's removal gets the first, empty listing of its bucket too.
        bool listsVersions = request.Query.Any(one => one.Name == "versions");
        bool isStale = fault == PlantedFault.StaleListing && request.Query.All(one => one.Name != "uploads")
            && request.Query.Any(one => one.Name == "encoding-type");
        return isStale ? _listings.GetOrAdd(listsVersions ? request.Path : target, body) : body;
    }
}
