using System.Net;
using System.Text;
using System.Text.Json;
using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Gateway.Pipeline;
using Ambry.Host.Serving;
using Ambry.Node.Formation;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Formation;

/// <summary>The path on the S3 port at which machines ask each other. Thread safe.</summary>
internal sealed class FormationRoute(
    MachineFormation formation, RootKeyExchange exchange, SeedGate gate, TimeProvider time, ILoggerFactory logs)
{
    public const string Path = "/minio/ambry/formation/1";

    /// <summary>Distinguishes the messages from requests for a key of a bucket named "minio".</summary>
    public const string ContentType = "application/vnd.ambry.formation";

    /// <summary>Strangers can cause the line, so it is rare.</summary>
    private static readonly TimeSpan RefusalLogInterval = TimeSpan.FromMinutes(1);

    private readonly ExchangeServer _server = new(exchange, time);
    private readonly ILogger _logger = logs.CreateLogger("Ambry.Host.Formation");
    private readonly AuditLog _audit = new(logs);
    private long _refusalLoggedAt;
    private volatile AuditLine? _lastRefused;

    public SeedGate Gate => gate;

    public static bool Claims(HttpRequest request) =>
        request.Path.Value == Path && HttpMethods.IsPost(request.Method) && request.ContentType == ContentType;

    /// <summary>Puts the route in front of other middleware.</summary>
    public GatewayMiddleware Before(GatewayMiddleware next) => new(
        request => Claims(request) || next.Claims(request),
        (context, gateway) => Claims(context.Request) ? InvokeAsync(context) : next.InvokeAsync(context, gateway));

    public async Task InvokeAsync(HttpContext context)
    {
        IPAddress? address = ClientOrigin.Of(context, []).Address;
        ExchangeMessage answer;
        try
        {
            answer = await ReadAsync(context) is { } message
                ? await _server.AnswerAsync(SourceOf(address), message, plain => AnswerAsync(context, plain))
                : new(HttpStatusCode.BadRequest, []);
        }
        catch (JsonException)
        {
            answer = new(HttpStatusCode.BadRequest, []);
        }

        if (answer.Status == HttpStatusCode.Forbidden)
        {
            LogRefusal($"{address}");
        }

        context.Response.StatusCode = (int)answer.Status;
        context.Response.ContentType = ContentType;
        context.Response.ContentLength = answer.Body.Length;
        await context.Response.Body.WriteAsync(answer.Body, context.RequestAborted);
    }

    /// <summary>One IPv6 client usually has a whole /64.</summary>
    private static string SourceOf(IPAddress? address) =>
        Convert.ToHexString([.. address?.GetAddressBytes().Take(8) ?? []]);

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

    private async Task<byte[]> AnswerAsync(HttpContext context, byte[] plain)
    {
        // The name goes into logs and URLs.
        if (JsonSerializer.Deserialize(plain, FormationJson.Default.FormationRequest) is not { } request
            || LineMachine.FromName(request.Machine) is not { } caller || caller.Name != request.Machine
            || !Uri.TryCreate($"http://{caller.Name}", UriKind.Absolute, out Uri? url)
            || !Ascii.IsValid(caller.Host) || url.IdnHost != caller.Host)
        {
            throw new JsonException();
        }

        string? refusal = request.WantsSeed ? await gate.FindRefusalAsync(context, caller) : null;
        FormationReply reply = await formation.AnswerAsync(
            refusal is null ? request : request with { WantsSeed = false }, context.RequestAborted);
        if (reply.Seed is not null || refusal is not null)
        {
            Audit(ClientOrigin.Of(context, []).Address, caller, refusal);
        }

        return JsonSerializer.SerializeToUtf8Bytes(
            reply with { Refusal = refusal }, FormationJson.Default.FormationReply);
    }

    /// <summary>A refused machine asks twice a second, so its repetitions are left out for a while.</summary>
    private void Audit(IPAddress? address, LineMachine caller, string? refusal)
    {
        string note = $"cluster secret and key ring for {caller.Name}" + (refusal is null ? "" : $"; {refusal}");
        if (_lastRefused is { } last && last.Text == $"{address} {note}"
            && time.GetElapsedTime(last.At) < RefusalLogInterval)
        {
            return;
        }

        _lastRefused = refusal is null ? null : new($"{address} {note}", time.GetTimestamp());
        int status = refusal is null ? StatusCodes.Status200OK : StatusCodes.Status403Forbidden;
        _audit.Note(AdminAccess.ToOperator("root", default), address, $"POST {Path}", status, note, isCutOff: false);
    }

    private void LogRefusal(string source)
    {
        long last = Volatile.Read(ref _refusalLoggedAt);
        if ((last == 0 || time.GetElapsedTime(last) >= RefusalLogInterval)
            && Interlocked.CompareExchange(ref _refusalLoggedAt, time.GetTimestamp(), last) == last)
        {
            Log.OtherRootKeys(_logger, source);
        }
    }

    private sealed record AuditLine(string Text, long At);
}
