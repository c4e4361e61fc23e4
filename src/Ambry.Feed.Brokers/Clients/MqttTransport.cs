using System.Net;
using System.Net.Security;
using System.Net.WebSockets;
using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;
using MQTTnet.Channel;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>Opens TLS in the library's place, which would send a client certificate without its chain.</summary>
internal sealed class MqttTransport(MqttSettings settings, SslClientAuthenticationOptions tls)
    : IMqttClientStreamProvider
{
    public async Task<Stream> ConnectAsync(EndPoint brokerEndPoint, CancellationToken cancellationToken)
    {
        if (settings.Broker.Scheme != "wss")
        {
            return await TargetSettings.ConnectAsync(settings.Server, tls, cancellationToken);
        }

        using HttpMessageInvoker http = TargetSettings.CreateInvoker(tls);
        var socket = new ClientWebSocket();
        socket.Options.AddSubProtocol("mqtt");

        // A socket that cannot connect disposes itself.
        await socket.ConnectAsync(settings.Broker, http, cancellationToken);
        return WebSocketStream.Create(socket, WebSocketMessageType.Binary, TimeSpan.Zero);
    }
}
