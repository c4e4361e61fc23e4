using System.Net;
using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;
using StackExchange.Redis;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>Keeps a hash with a field for each object, or appends each event to a list. Thread safe.</summary>
internal sealed class RedisTarget(RedisSettings settings, ConnectionMultiplexer connection) : IEventTarget
{
    private readonly IDatabase _database = connection.GetDatabase();

    public static async Task<IEventTarget> OpenAsync(RedisSettings settings, CancellationToken token)
    {
        DnsEndPoint server = settings.Server;
        var options = new ConfigurationOptions
        {
            EndPoints = { { server.Host, server.Port } },
            User = settings.User,
            Password = settings.Password,
            ClientName = "Ambry.S3",
            SetClientLibrary = false,
            AbortOnConnectFail = true,
            ConnectRetry = 1,
            ConnectTimeout = 5_000,
            AsyncTimeout = 20_000,
            BacklogPolicy = BacklogPolicy.FailFast,
            ReconnectRetryPolicy = new NoReconnect(),
            IncludeDetailInExceptions = false,
            TieBreaker = "",
            ConfigurationChannel = "",

            // Without ECHO the library checks a connection with PING, as MinIO does.
            CommandMap = CommandMap.Create(["SUBSCRIBE", "ECHO"], available: false),
            Ssl = settings.Tls.IsOn,
        };
        if (settings.Tls.IsOn)
        {
            var tls = settings.Tls.Load(server.Host);
            options.SslClientAuthenticationOptions = _ => tls;
        }

        var target = new RedisTarget(settings, await ConnectAsync(options));
        return await BrokerConnection.PrepareAsync(target, () => target.CheckKeyAsync().WaitAsync(token));
    }

    public Task SendAsync(EventMessage message, CancellationToken token) => WriteAsync(message).WaitAsync(token);

    public async ValueTask DisposeAsync()
    {
        await connection.CloseAsync(allowCommandsToComplete: false);
        await connection.DisposeAsync();
    }

    private static async Task<ConnectionMultiplexer> ConnectAsync(ConfigurationOptions options)
    {
        try
        {
            return await ConnectionMultiplexer.ConnectAsync(options);
        }
        catch (RedisConnectionException fault) when (options.User is not null)
        {
            // The library reports a forbidden command like a server that is away.
            throw new IOException("A Redis user needs +ping and +type, and +hset and +hdel or +rpush.", fault);
        }
    }

    /// <summary>A replica, a full server and a user without the right all pass a read.</summary>
    private Task TestAsync(EventMessage message) => Task.WhenAll(
        _database.HashSetAsync(settings.Key, EventRecords.TestKey, EventRecords.ToValue(message)),
        _database.HashDeleteAsync(settings.Key, EventRecords.TestKey));

    private Task WriteAsync(EventMessage message) => message switch
    {
        _ when !settings.IsNamespace => _database.ListRightPushAsync(settings.Key, EventRecords.ToListEntry(message)),
        { IsTest: true } => TestAsync(message),
        { ChangesKey: false } => Task.CompletedTask,
        { RemovesKey: true } => _database.HashDeleteAsync(settings.Key, message.Key),
        _ => _database.HashSetAsync(settings.Key, message.Key, EventRecords.ToValue(message)),
    };

    private async Task CheckKeyAsync()
    {
        RedisType found = await _database.KeyTypeAsync(settings.Key);
        RedisType needed = settings.IsNamespace ? RedisType.Hash : RedisType.List;
        if (found != RedisType.None && found != needed)
        {
            throw new IOException($"the Redis key has the type {found}, and the format needs {needed}");
        }
    }

    private sealed class NoReconnect : IReconnectRetryPolicy
    {
        public bool ShouldRetry(long currentRetryCount, int timeElapsedMillisecondsSinceLastRetry) => false;
    }
}
