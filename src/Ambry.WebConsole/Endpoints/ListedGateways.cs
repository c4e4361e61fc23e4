using System.Net;
using Ambry.Admin.Dispatch;
using Ambry.Configuration;
using Ambry.Network;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Endpoints;

/// <summary>
/// Passes a page's request to a gateway that the configuration lists, since those of a cluster with its own map have no
/// peer listener. That gateway finds the same session, and authorizes the request itself. Thread safe.
/// </summary>
internal sealed class ListedGateways(IReadOnlyList<string> origins, OutboundNetwork network) : IDisposable
{
    private readonly HttpClient? _http = origins.Count == 0 ? null : new((network with { Proxy = null }).CreateHandler(
        new OutboundGuard(origins, ConsoleSettings.GatewaysKey.Name),
        NodeRelay.AnswerLimit,
        pool => pool.UseCookies = false))
    {
        Timeout = NodeRelay.AnswerLimit,
        MaxResponseContentBufferSize = NodeRelay.AnswerBytesMax,
    };

    public IReadOnlyList<string> Names => origins;

    /// <param name="origin">One of <see cref="Names"/>.</param>
    public async Task ForwardAsync(ConsoleCall call, string origin)
    {
        HttpRequest asked = call.Http.Request;
        var query = QueryString.Create(asked.Query.Where(pair => pair.Key != AdminRelay.GatewayParameter));
        using var request = new HttpRequestMessage(
            new HttpMethod(asked.Method), $"{origin.TrimEnd('/')}/console/api/admin{asked.Path}{query}");
        request.Headers.Add("Cookie", $"{SessionCookies.NameOf(call)}={call.Session.Cookie}");
        request.Headers.Add(ConsoleCall.TokenHeader, call.Session.Token);
        try
        {
            using HttpResponseMessage answer = await _http!.SendAsync(request, call.Aborted);
            call.Http.Response.StatusCode = answer.StatusCode == HttpStatusCode.Unauthorized
                ? throw new ConsoleException(StatusCodes.Status502BadGateway, $"{origin} does not know your session")
                : (int)answer.StatusCode;
            call.Http.Response.ContentType = answer.Content.Headers.ContentType?.ToString();
            await answer.Content.CopyToAsync(call.Http.Response.Body, call.Aborted);
        }
        catch (Exception fault) when (fault is HttpRequestException or OperationCanceledException)
        {
            throw new ConsoleException(
                StatusCodes.Status502BadGateway, $"{origin} does not answer: {fault.GetBaseException().Message}");
        }
    }

    public void Dispose() => _http?.Dispose();
}
