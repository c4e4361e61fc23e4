using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Ambry.Integration.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Ambry.Integration.Tests.Feed;

/// <summary>A webhook on the loopback that keeps the messages it takes.</summary>
internal sealed class EventReceiver : IAsyncDisposable
{
    private readonly WebApplication _app;
    private int _refusals;

    private EventReceiver()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    public string Url => _app.Urls.Single();

    /// <summary>Chooses the status for a body.</summary>
    public Func<string, int> Status { get; set; } = _ => 200;

    /// <summary>Chooses where a path leads; null for no redirect.</summary>
    public Func<string, string?> Redirect { get; set; } = _ => null;

    public int Refusals => Volatile.Read(ref _refusals);

    public ConcurrentQueue<(string Body, Dictionary<string, string> Headers)> Messages { get; } = new();

    public List<JsonNode> Records =>
        [.. Messages.Select(one => JsonNode.Parse(one.Body)!["Records"]?[0]).OfType<JsonNode>()];

    /// <summary>The name and the key of each record, in the order of arrival.</summary>
    public List<string> Events => [.. Records.Select(one => $"{one["eventName"]} {one["s3"]!["object"]!["key"]}")];

    public static async Task<EventReceiver> StartAsync()
    {
        var receiver = new EventReceiver();
        await receiver._app.StartAsync();
        return receiver;
    }

    public Task WaitAsync(Func<EventReceiver, bool> holds) => Poll.UntilAsync(
        () => Task.FromResult(holds(this)), TimeSpan.FromMinutes(2), "the webhook does not get its events");

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task AnswerAsync(HttpContext context)
    {
        string body = await new StreamReader(context.Request.Body).ReadToEndAsync();
        string? location = Redirect(context.Request.Path);
        context.Response.Headers.Location = location;
        context.Response.StatusCode = location is null ? Status(body) : 307;
        if (context.Response.StatusCode == 200)
        {
            Messages.Enqueue((body, context.Request.Headers.ToDictionary(one => one.Key, one => $"{one.Value}")));
        }
        else
        {
            Interlocked.Increment(ref _refusals);
        }
    }
}
