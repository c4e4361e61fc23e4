using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;
using NATS.Client.Core;
using NATS.Client.JetStream;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>Publishes each event, and waits for a stream's acknowledgement or for a ping. Thread safe.</summary>
internal sealed class NatsTarget(NatsSettings settings, NatsConnection connection, NatsFaults faults) : IEventTarget
{
    /// <summary>JetStream's code for a message above the limit of its stream.</summary>
    private const int MessageExceedsMaximum = 10054;

    private const int SeedFileLengthMax = 16 * 1024;

    private const string TooLarge = "the event is too large for the NATS server";

    private readonly NatsJSContext _streams = new(connection);

    public static async Task<IEventTarget> OpenAsync(NatsSettings settings, CancellationToken token)
    {
        var faults = new NatsFaults();
        var connection = new NatsConnection(OptionsOf(settings) with { LoggerFactory = faults });

        // The library cannot be set to never reconnect, and a ping on a second connection would confirm a lost message.
        int attempts = 0;
        connection.OnConnectingAsync = server =>
        {
            if (Interlocked.Increment(ref attempts) == 1)
            {
                return ValueTask.FromResult(server);
            }

            faults.Add("the connection was lost");
            throw new IOException("the connection was lost");
        };
        return await BrokerConnection.PrepareAsync(
            new NatsTarget(settings, connection, faults), () => connection.ConnectAsync().AsTask().WaitAsync(token));
    }

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        if (message.Body.Length > connection.ServerInfo?.MaxPayload)
        {
            throw new RejectedException(TooLarge);
        }

        Task sent = PublishAsync(message.Body.ToArray(), token);
        await Task.WhenAny(sent, faults.First);
        if (faults.First.IsCompleted)
        {
            throw new IOException($"NATS: {await faults.First}");
        }

        await sent;
        if (message.IsTest && !settings.UsesJetStream)
        {
            throw new UnreceivedException("without jetstream=on, NATS does not confirm that any subscriber got it");
        }
    }

    public ValueTask DisposeAsync()
    {
        faults.Dispose();
        return connection.DisposeAsync();
    }

    private static NatsOpts OptionsOf(NatsSettings settings) => new()
    {
        Url = new UriBuilder("nats", settings.Server.Host, settings.Server.Port).Uri.AbsoluteUri.TrimEnd('/'),
        Name = "Ambry.S3",
        ConnectTimeout = TimeSpan.FromSeconds(5),
        RequestTimeout = TimeSpan.FromSeconds(20),
        MaxReconnectRetry = 1,
        AuthOpts = new NatsAuthOpts
        {
            Username = settings.User,
            Password = settings.Password,
            Token = settings.Token,
            CredsFile = settings.CredentialsFile,
            AuthCredCallback = settings.SeedFile is { } file ? (_, token) => ReadSeedAsync(file, token) : null,
        },
        TlsOpts = new NatsTlsOpts
        {
            Mode = settings.BeginsWithTls ? TlsMode.Implicit : settings.Tls.IsOn ? TlsMode.Require : TlsMode.Prefer,
            ConfigureClientAuthentication = options =>
            {
                var tls = settings.Tls.Load(settings.Server.Host);
                options.CertificateChainPolicy = tls.CertificateChainPolicy;
                options.ClientCertificateContext = tls.ClientCertificateContext;
                options.RemoteCertificateValidationCallback = tls.RemoteCertificateValidationCallback;
                return ValueTask.CompletedTask;
            },
        },
    };

    /// <summary>The library's own reader also demands the public key, which NATS's tools do not write.</summary>
    private static async ValueTask<NatsAuthCred> ReadSeedAsync(string file, CancellationToken token)
    {
#pragma warning disable RS0030 // A file that an operator wrote, like the certificates that the libraries read.
        using StreamReader reader = File.OpenText(file);
#pragma warning restore RS0030
        char[] text = new char[SeedFileLengthMax];
        string[] words = new string(text, 0, await reader.ReadBlockAsync(text, token)).Split();
        return NatsAuthCred.FromNkey(
            Array.Find(words, word => word is ['S', 'U', ..]) ?? throw new IOException("nkey_seed has no user's seed"));
    }

    private async Task PublishAsync(byte[] body, CancellationToken token)
    {
        if (!settings.UsesJetStream)
        {
            await connection.PublishAsync(settings.Subject, body, cancellationToken: token);
            await connection.PingAsync(token).AsTask().WaitAsync(token);
            return;
        }

        // No message id: the stream would drop a replayed event as a duplicate.
        var answer = await _streams.PublishAsync(settings.Subject, body, cancellationToken: token);
        if (answer.Error is { } error)
        {
            throw error.ErrCode == MessageExceedsMaximum
                ? new RejectedException(TooLarge)
                : new IOException($"JetStream refused the event: {error.Description}");
        }

        if (string.IsNullOrEmpty(answer.Stream))
        {
            throw new IOException("a subscriber has answered in the place of a stream");
        }
    }
}
