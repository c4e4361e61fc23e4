using System.Security.Cryptography.X509Certificates;
using System.Text;
using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;
using MQTTnet;
using MQTTnet.Exceptions;
using MQTTnet.Formatter;
using MQTTnet.Protocol;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>
/// Publishes each event. It prefers MQTT 5, in which a broker can refuse a message and states its limits. Thread safe.
/// </summary>
internal sealed class MqttTarget(MqttSettings settings, IMqttClient client, MqttClientConnectResult limits)
    : IEventTarget
{
    /// <summary>The most that a PUBLISH packet without properties adds to its topic and payload.</summary>
    private const int HeaderBytes = 10;

    /// <summary>Mosquitto's default, for a broker that states no limit.</summary>
    private const int InFlightDefault = 20;

    /// <summary>At QoS 0 a ping confirms the message, and pings have no ids.</summary>
    private readonly SemaphoreSlim _inFlight = new(settings.Qos == 0 ? 1
        : limits.ReceiveMaximum is > 0 and var stated ? stated
        : InFlightDefault);

    public static async Task<IEventTarget> OpenAsync(MqttSettings settings, CancellationToken token) =>
        await ConnectAsync(settings, MqttProtocolVersion.V500, token)
        ?? (await ConnectAsync(settings, MqttProtocolVersion.V311, token))!;

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        if (limits.MaximumPacketSize is > 0 and var max
            && HeaderBytes + Encoding.UTF8.GetByteCount(settings.Topic) + message.Body.Length > max)
        {
            throw new RejectedException("the event is too large for the MQTT broker");
        }

        MqttApplicationMessage packet = new MqttApplicationMessageBuilder()
            .WithTopic(settings.Topic)
            .WithPayload(message.Body.ToArray())
            .WithQualityOfServiceLevel((MqttQualityOfServiceLevel)settings.Qos)
            .Build();
        await _inFlight.WaitAsync(token);
        try
        {
            MqttClientPublishResult result = await client.PublishAsync(packet, token);
            if (!result.IsSuccess)
            {
                // 0x95 is "packet too large", which Mosquitto also sends in an acknowledgement.
                string reason = $"the MQTT broker refused the event: {result.ReasonCode}";
                throw (int)result.ReasonCode == 0x95 ? new RejectedException(reason) : new IOException(reason);
            }

            if (settings.Qos == 0)
            {
                await client.PingAsync(token);
            }

            if (result.ReasonCode == MqttClientPublishReasonCode.NoMatchingSubscribers)
            {
                throw new UnreceivedException("the topic has no subscriber");
            }

            if (message.IsTest && (settings.Qos == 0 || client.Options.ProtocolVersion != MqttProtocolVersion.V500))
            {
                throw new UnreceivedException("at QoS 0 or before MQTT 5, a broker also confirms what it drops");
            }
        }
        finally
        {
            _inFlight.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        using (client)
        {
            await Task.WhenAny(client.TryDisconnectAsync(), Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System));
        }
    }

    /// <summary>Returns null if the broker may lack MQTT 5. Some older ones just close the connection.</summary>
    private static async Task<MqttTarget?> ConnectAsync(
        MqttSettings settings, MqttProtocolVersion version, CancellationToken token)
    {
        bool isFirst = version == MqttProtocolVersion.V500;
        IMqttClient client = new MqttClientFactory().CreateMqttClient();
        MqttTarget? target = null;
        try
        {
            var result = await client.ConnectAsync(OptionsOf(settings).WithProtocolVersion(version).Build(), token);
            return target = result.ResultCode switch
            {
                MqttClientConnectResultCode.Success => new MqttTarget(settings, client, result),
                MqttClientConnectResultCode.UnsupportedProtocolVersion or (MqttClientConnectResultCode)1 when isFirst =>
                    null,
                var code => throw new IOException($"the MQTT broker refused the connection: {code}"),
            };
        }
        catch (MqttCommunicationException) when (isFirst && !token.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            if (target is null)
            {
                client.Dispose();
            }
        }
    }

    private static MqttClientOptionsBuilder OptionsOf(MqttSettings settings)
    {
        var options = new MqttClientOptionsBuilder().WithCleanSession();
        var tls = settings.Tls.IsOn ? settings.Tls.Load(settings.Server.Host) : null;
        bool hasChain = tls?.ClientCertificateContext is { IntermediateCertificates.Count: > 0 };
        if (settings.Broker.Scheme is "ws" or "wss" && !hasChain)
        {
            options.WithWebSocketServer(socket => socket.WithUri(settings.Broker.AbsoluteUri));
        }
        else
        {
            options.WithTcpServer(settings.Server.Host, settings.Server.Port);
        }

        if (settings.User is not null)
        {
            options.WithCredentials(settings.User, settings.Password);
        }

        if (hasChain)
        {
            options.WithStreamProvider(new MqttTransport(settings, tls!));
        }
        else if (tls is not null)
        {
            options.WithTlsOptions(new MqttClientTlsOptions
            {
                UseTls = true,
                TargetHost = settings.Server.Host,
                IgnoreCertificateRevocationErrors = true,
                RevocationMode = X509RevocationMode.NoCheck,
                ClientCertificatesProvider = tls.ClientCertificates is { } own
                    ? new DefaultMqttCertificatesProvider(own.Cast<X509Certificate>())
                    : null,
                CertificateValidationHandler = seen =>
                    PrivateAuthority.Accepts(tls, seen.Certificate, seen.Chain, seen.SslPolicyErrors),
            });
        }

        return options;
    }
}
