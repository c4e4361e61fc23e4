using System.Net;
using System.Text.Json;
using Ambry.Host.Serving;
using Ambry.Node.Formation;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Formation;

/// <summary>The path on the S3 port at which machines ask each other. Thread safe.</summary>
internal sealed class FormationRoute
{
    public const string Path = "/minio/ambry/formation/1";

    /// <summary>Distinguishes the messages from requests for a key of a bucket named "minio".</summary>
    public const string ContentType = "application/vnd.ambry.formation";

    /// <summary>Strangers can cause the line, so it is rare.</summary>
    private static readonly TimeSpan RefusalLogInterval = TimeSpan.FromMinutes(1);

    private readonly MachineFormation _formation;
    private readonly ExchangeServer _server;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private long _refusalLoggedAt;

    public FormationRoute(MachineFormation formation, RootKeyExchange exchange, TimeProvider time, ILogger logger)
    {
        (_formation, _time, _logger) = (formation, time, logger);
        _server = new ExchangeServer(exchange, AnswerAsync, time);
    }

    public static bool Claims(HttpRequest request) =>
        request.Path.Value == Path && HttpMethods.IsPost(request.Method) && request.ContentType == ContentType;

    /// <summary>Puts the route in front of other middleware.</summary>
    public GatewayMiddleware Before(GatewayMiddleware next) => new(
        request => Claims(request) || next.Claims(request),
        (context, gateway) => Claims(context.Request) ? InvokeAsync(context) : next.InvokeAsync(context, gateway));

    public async Task InvokeAsync(HttpContext context)
    {
        string source = context.Connection.RemoteIpAddress?.ToString() ?? "";
        ExchangeMessage answer;
        try
        {
            answer = await ReadAsync(context) is { } message
                ? await _server.AnswerAsync(source, message, context.RequestAborted)
                : new(HttpStatusCode.BadRequest, []);
        }
        catch (JsonException)
        {
            answer = new(HttpStatusCode.BadRequest, []);
        }

        if (answer.Status == HttpStatusCode.Forbidden)
        {
            LogRefusal(source);
        }

        context.Response.StatusCode = (int)answer.Status;
        context.Response.ContentType = ContentType;
        context.Response.ContentLength = answer.Body.Length;
        await context.Response.Body.WriteAsync(answer.Body, context.RequestAborted);
    }

    /// <summary>Null for a body that is too long or cut short.</summary>
    private static async Task<byte[]?> ReadAsync(HttpContext context)
    {
        if (context.Request.ContentLength is not ({ } length and <= ExchangeServer.MessageBytesMax))
        {
            return null;
        }

        try
        {
            byte[] message = new byte[length];
            await context.Request.Body.ReadExactlyAsync(message, context.RequestAborted);
            return message;
        }
        catch (IOException)
        {
            // The caller has gone, or sends too slowly.
            return null;
        }
    }

    private async Task<byte[]> AnswerAsync(byte[] plain, CancellationToken token)
    {
        FormationRequest request =
            JsonSerializer.Deserialize(plain, FormationJson.Default.FormationRequest) ?? throw new JsonException();
        return JsonSerializer.SerializeToUtf8Bytes(
            await _formation.AnswerAsync(request, token), FormationJson.Default.FormationReply);
    }

    private void LogRefusal(string source)
    {
        long last = Volatile.Read(ref _refusalLoggedAt);
        if ((last == 0 || _time.GetElapsedTime(last) >= RefusalLogInterval)
            && Interlocked.CompareExchange(ref _refusalLoggedAt, _time.GetTimestamp(), last) == last)
        {
            Log.OtherRootKeys(_logger, source);
        }
    }
}
