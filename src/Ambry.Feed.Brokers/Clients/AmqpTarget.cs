using System.Globalization;
using System.Net.Security;
using System.Text.RegularExpressions;
using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>Publishes each event on one channel with publisher confirms. Thread safe.</summary>
internal sealed partial class AmqpTarget(AmqpSettings settings, IConnection connection) : IEventTarget
{
    private const string Unbound = "no queue is bound for the event";

    private IChannel? _channel;

    public static async Task<IEventTarget> OpenAsync(AmqpSettings settings, CancellationToken token)
    {
        var factory = new ConnectionFactory
        {
            HostName = settings.Server.Host,
            Port = settings.Server.Port,
            UserName = settings.User,
            Password = settings.Password ?? "guest",
            VirtualHost = settings.VirtualHost,
            AutomaticRecoveryEnabled = false,
            TopologyRecoveryEnabled = false,
            Ssl = settings.Tls.IsOn ? SslOf(settings) : new SslOption(),
        };
        var target = new AmqpTarget(settings, await factory.CreateConnectionAsync("Ambry.S3", token));
        return await BrokerConnection.PrepareAsync(target, () => target.DeclareAsync(token));
    }

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        var properties = new BasicProperties
        {
            ContentType = "application/json",
            MessageId = message.Id,
            Persistent = settings.IsPersistent,
            Headers = new Dictionary<string, object?>
            {
                ["minio-bucket"] = message.Key.Split('/', 2)[0],
                ["minio-event"] = message.Name,
            },
        };
        try
        {
            await _channel!.BasicPublishAsync(
                settings.Exchange, settings.RoutingKey, mandatory: true, properties, message.Body, token);
        }
        catch (OperationInterruptedException fault) when (message.Body.Length > SizeLimitOf(fault))
        {
            throw new RejectedException("the event is too large for the AMQP server");
        }
        catch (PublishException fault) when (fault.IsReturn && (message.IsTest || !settings.IsMandatory))
        {
            throw new UnreceivedException(Unbound) { LacksQueue = true };
        }
        catch (PublishException fault)
        {
            throw new IOException(fault.IsReturn ? Unbound : "a queue refused the event");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await connection.AbortAsync(TimeSpan.FromSeconds(1));
        await (_channel?.DisposeAsync() ?? ValueTask.CompletedTask);
        await connection.DisposeAsync();
    }

    /// <summary>One large message closes the channel and fails all calls, so each compares its own size.</summary>
    private static long SizeLimitOf(OperationInterruptedException fault) =>
        SizeLimitPattern().Match(fault.ShutdownReason?.ReplyText ?? "") is { Success: true } found
            ? long.Parse(found.Groups[1].Value, CultureInfo.InvariantCulture)
            : long.MaxValue;

    /// <summary>The library takes no chain policy, so a private authority is checked in the callback.</summary>
    private static SslOption SslOf(AmqpSettings settings)
    {
        SslClientAuthenticationOptions tls = settings.Tls.Load(settings.Server.Host);
        return new SslOption(settings.Server.Host, enabled: true)
        {
            ClientCertificateContext = tls.ClientCertificateContext,
            CertificateValidationCallback = (_, certificate, chain, errors) =>
                PrivateAuthority.Accepts(tls, certificate, chain, errors),
        };
    }

    [GeneratedRegex("is larger than (?:configured )?max size ([0-9]{1,18})")]
    private static partial Regex SizeLimitPattern();

    /// <summary>Asks on a channel of its own, because a refusal closes it.</summary>
    private async Task<bool> HasExchangeAsync(CancellationToken token)
    {
        await using IChannel channel = await connection.CreateChannelAsync(cancellationToken: token);
        try
        {
            await channel.ExchangeDeclarePassiveAsync(settings.Exchange, token);
            return true;
        }
        catch (OperationInterruptedException fault) when (fault.ShutdownReason?.ReplyCode == Constants.NotFound)
        {
            return false;
        }
    }

    private async Task DeclareAsync(CancellationToken token)
    {
        _channel = await connection.CreateChannelAsync(
            new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true),
            token);

        // The server's own exchanges exist, and it refuses to declare them.
        if (settings.Exchange is not "" && !settings.Exchange.StartsWith("amq.", StringComparison.Ordinal)
            && !(settings.AdoptsExchange && await HasExchangeAsync(token)))
        {
            await _channel.ExchangeDeclareAsync(
                settings.Exchange,
                settings.ExchangeType,
                settings.IsDurable,
                settings.IsAutoDeleted,
                cancellationToken: token);
        }
    }
}
