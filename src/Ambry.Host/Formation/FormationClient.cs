using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.Json;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Network;
using Ambry.Node.Formation;

namespace Ambry.Host.Formation;

/// <summary>Asks the machines of a line at their URLs. Thread safe.</summary>
internal sealed class FormationClient : IDisposable
{
    /// <summary>Outlasts a dead first name server. A machine that is off delays each round by this.</summary>
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(15);

    private readonly ClusterLine _line;
    private readonly RootKeyExchange _exchange;
    private readonly HttpClient _http;

    /// <param name="isUnlisted">Whether a caller has named the machines, instead of the operator.</param>
    public FormationClient(ClusterLine line, RootKeyExchange exchange, bool isUnlisted = false)
    {
        (_line, _exchange) = (line, exchange);
        SocketsHttpHandler handler = OutboundConnections.CreateHandler(
            new OutboundGuard(line.Machines.Select(line.OriginOf), "the command line") { IsListedByCall = isUnlisted },
            ConnectLimit);

#pragma warning disable CA5359 // The exchange authenticates and encrypts by itself, whatever the certificate names.
        handler.SslOptions.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
#pragma warning restore CA5359
        _http = new HttpClient(handler)
        {
            Timeout = AnswerLimit,
            MaxResponseContentBufferSize = 2L * ClusterLayout.JsonBytesMax,
        };
    }

    /// <inheritdoc cref="AskMachine"/>
    public async Task<FormationReply> AskAsync(LineMachine machine, FormationRequest request, CancellationToken token)
    {
        try
        {
            byte[] reply = await ExchangeClient.CallAsync(
                _exchange,
                JsonSerializer.SerializeToUtf8Bytes(request, FormationJson.Default.FormationRequest),
                message => SendAsync(machine, message, token));
            return FormationJson.ReadReply(reply);
        }
        catch (HttpRequestException fault)
        {
            throw new IOException(Explain(fault), fault);
        }
        catch (OperationCanceledException fault) when (!token.IsCancellationRequested)
        {
            throw new IOException("does not answer in time", fault);
        }
    }

    public void Dispose() => _http.Dispose();

    private string Explain(HttpRequestException fault) => fault switch
    {
        { InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } } =>
            "refuses the connection: it has not started",
        {
            InnerException: SocketException
            {
                SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData,
            },
        } => "has a name that does not resolve yet",
        { InnerException: AuthenticationException } => "does not answer with TLS: its URLs may have http",
        { HttpRequestError: HttpRequestError.ResponseEnded } when !_line.IsSecure =>
            "closes the connection: it is restarting, or its URLs have https",
        _ => $"cannot be reached ({fault.GetBaseException().Message.TrimEnd('.')})",
    };

    private async Task<ExchangeMessage> SendAsync(LineMachine machine, byte[] message, CancellationToken token)
    {
        using var content = new ByteArrayContent(message);
        content.Headers.ContentType = new MediaTypeHeaderValue(FormationRoute.ContentType);
        using HttpResponseMessage response =
            await _http.PostAsync(_line.OriginOf(machine) + FormationRoute.Path, content, token);
        return response.Content.Headers.ContentType?.MediaType == FormationRoute.ContentType
            ? new ExchangeMessage(response.StatusCode, await response.Content.ReadAsByteArrayAsync(token))
            : throw new IOException(
                $"is another server, or was started without URLs (HTTP status {(int)response.StatusCode})");
    }
}
