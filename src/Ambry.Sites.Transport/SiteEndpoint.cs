using System.Text;
using Ambry.Gateway;
using Ambry.Sites.Serving;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Ambry.Sites.Transport;

/// <summary>Passes the requests of the site listener to the site's service. Thread safe.</summary>
/// <param name="findService">Returns null until the gateway is open.</param>
/// <param name="stopping">Ends all calls, so that long polls do not delay a stop. Peers repeat them.</param>
internal sealed class SiteEndpoint(Func<SiteService?> findService, TimeProvider time, CancellationToken stopping)
{
    public const string Prefix = "/v1/";

    /// <summary>Anybody can make a certificate, so a caller outside the group gets only room for a join.</summary>
    public const int StrangerBytesMax = 16 * 1024;

    /// <summary>Callers close idle connections earlier, so that no request meets a closing connection.</summary>
    public static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(10);

    /// <summary>Kestrel's grace of 5 s is too short for a congested link.</summary>
    private static readonly MinDataRate RequestRateMin = new(bytesPerSecond: 240, TimeSpan.FromSeconds(30));

    public static void ConfigureKestrel(KestrelServerOptions kestrel)
    {
        kestrel.Limits.KeepAliveTimeout = IdleLimit;
        kestrel.Limits.MinRequestBodyDataRate = RequestRateMin;
        kestrel.Limits.MaxRequestBodySize = StrangerBytesMax;
    }

    public async Task InvokeAsync(HttpContext context)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        await using var output = new SiteOutputStream(context.Response.BodyWriter, time);
        Refusal? refusal;
        try
        {
            refusal = await AnswerAsync(context, output, ended.Token);
        }
        catch (Exception fault) when (ToRefusal(fault, ended.IsCancellationRequested) is { } known)
        {
            refusal = known;
        }

        if (refusal is null)
        {
            return;
        }

        if (output.HasWritten || context.RequestAborted.IsCancellationRequested)
        {
            context.Abort();
            return;
        }

        byte[] text = Encoding.UTF8.GetBytes(refusal.Message);
        context.Response.StatusCode = refusal.Status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.ContentLength = text.Length;
        await context.Response.Body.WriteAsync(text, CancellationToken.None);
    }

    /// <summary>Null for an unexpected fault, which the server logs.</summary>
    private static Refusal? ToRefusal(Exception fault, bool isEnded) => fault switch
    {
        SiteRefusedException => new(StatusCodes.Status409Conflict, fault.Message),
        InvalidDataException => new(StatusCodes.Status400BadRequest, fault.Message),
        IOException => new(StatusCodes.Status503ServiceUnavailable, fault.Message),
        OperationCanceledException or ObjectDisposedException when isEnded =>
            new(StatusCodes.Status503ServiceUnavailable, "its gateway is stopping"),
        _ => null,
    };

    private async Task<Refusal?> AnswerAsync(HttpContext context, Stream output, CancellationToken token)
    {
        HttpRequest request = context.Request;
        if (!HttpMethods.IsPost(request.Method) || request.ContentLength is not { } length
            || request.Path.Value is not { } path || !path.StartsWith(Prefix, StringComparison.Ordinal)
            || context.Connection.ClientCertificate is not { } certificate)
        {
            return new(StatusCodes.Status400BadRequest, "this listener serves only other sites");
        }

        if (findService() is not { } service)
        {
            return new(StatusCodes.Status503ServiceUnavailable, "its gateway is not open yet");
        }

        string fingerprint = SiteCertificate.FingerprintOf(certificate);
        bool isMember = await service.IsMemberAsync(fingerprint, token);
        if (isMember)
        {
            context.Features.Get<IClientConnection>()?.Trust();
            context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize =
                SiteService.RequestBytesMax;
        }

        if (length > (isMember ? SiteService.RequestBytesMax : StrangerBytesMax))
        {
            return new(
                StatusCodes.Status413PayloadTooLarge,
                isMember ? "the request is too large" : "the request is too large for a caller outside its group");
        }

        byte[] body = new byte[length];
        await request.Body.ReadExactlyAsync(body, token);
        await service.AnswerAsync(fingerprint, path[Prefix.Length..], body, output, token);
        return null;
    }

    private sealed record Refusal(int Status, string Message);
}
