using System.Text;
using Ambry.Feed.Brokers.Settings;
using Ambry.Feed.Targets;
using Npgsql;

namespace Ambry.Feed.Brokers.Clients;

/// <summary>Keeps a row for each object, or adds a row for each event, in MinIO's columns. Thread safe.</summary>
internal sealed class PostgresTarget(PostgresSettings settings, NpgsqlDataSource pool) : IEventTarget
{
    private string Upsert => $"INSERT INTO {settings.Table} (key, value) VALUES ($1, $2::jsonb) "
        + "ON CONFLICT (key) DO UPDATE SET value = excluded.value";

    private string Delete => $"DELETE FROM {settings.Table} WHERE key = $1";

    public static Task<IEventTarget> OpenAsync(PostgresSettings settings, CancellationToken token)
    {
        PostgresConnectionString given = settings.Connection;
        var options = new NpgsqlConnectionStringBuilder
        {
            Host = given.Server.Host,
            Port = given.Server.Port,
            Username = given["user"],
            Password = given["password"],
            Database = given["dbname"],
            SslMode = Enum.Parse<SslMode>(given.SslMode.Replace("-", ""), ignoreCase: true),
            RootCertificate = given.AuthorityFile,
            ChannelBinding = Enum.Parse<ChannelBinding>(given.ChannelBinding, ignoreCase: true),
            SslNegotiation = Enum.Parse<SslNegotiation>(given.Negotiation, ignoreCase: true),
            SslCertificate = given["sslcert"],
            SslKey = given["sslkey"],
            SslPassword = given["sslpassword"],
            Timeout = given.TimeoutSeconds,
            ApplicationName = given["application_name"] ?? "Ambry.S3",
            Options = given["options"],
            SearchPath = given["search_path"],
            MaxPoolSize = settings.ConnectionsMax,

            // Behind PgBouncer, the next statement may run in another session.
            MaxAutoPrepare = 0,
            NoResetOnClose = true,
            Enlist = false,

            // The default loads a Kerberos library, which the image lacks.
            GssEncryptionMode = GssEncryptionMode.Disable,
        };

        // The name labels the library's metrics, which would otherwise carry the connection string.
        var builder = new NpgsqlDataSourceBuilder(options.ConnectionString) { Name = "Ambry.S3" };
        if (options is { SslMode: SslMode.VerifyCA or SslMode.VerifyFull, RootCertificate: null }
            && !HasUsersAuthority() && settings.ListAuthorities() is { } trusted)
        {
            builder.UseRootCertificates(trusted);
        }

        var target = new PostgresTarget(settings, builder.Build());
        return BrokerConnection.PrepareAsync(target, () => target.CreateTableAsync(token));
    }

    public async Task SendAsync(EventMessage message, CancellationToken token)
    {
        try
        {
            await WriteAsync(message, token);
        }
        catch (PostgresException fault) when (fault.SqlState is PostgresErrorCodes.ProgramLimitExceeded
            or PostgresErrorCodes.StringDataRightTruncation
            or PostgresErrorCodes.CharacterNotInRepertoire
            or PostgresErrorCodes.UntranslatableCharacter)
        {
            throw new RejectedException($"PostgreSQL cannot store the event: {fault.MessageText}");
        }
    }

    public ValueTask DisposeAsync() => pool.DisposeAsync();

    /// <summary>Whether one of libpq's default places names the authority.</summary>
    private static bool HasUsersAuthority() => Environment.GetEnvironmentVariable("PGSSLROOTCERT") is not null
        || Path.Exists($"{Environment.GetEnvironmentVariable("HOME")}/.postgresql/root.crt");

    private static string ValueOf(EventMessage message) => Encoding.UTF8.GetString(EventRecords.ToValue(message));

    private Task WriteAsync(EventMessage message, CancellationToken token) => message switch
    {
        _ when !settings.IsNamespace => RunAsync(
            $"INSERT INTO {settings.Table} (event_time, event_data) VALUES ($1, $2::jsonb)",
            [message.Time.UtcDateTime, ValueOf(message)],
            token),
        { IsTest: true } => TestAsync(message, token),
        { ChangesKey: false } => Task.CompletedTask,
        { RemovesKey: true } => RunAsync(Delete, [message.Key], token),
        _ => RunAsync(Upsert, [message.Key, ValueOf(message)], token),
    };

    /// <summary>Runs both statements, which need their rights and a unique key, and rolls them back.</summary>
    private async Task TestAsync(EventMessage message, CancellationToken token)
    {
        await using NpgsqlConnection connection = await pool.OpenConnectionAsync(token);
        await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync(token);
        await RunAsync(Upsert, [EventRecords.TestKey, ValueOf(message)], token, connection);
        await RunAsync(Delete, [EventRecords.TestKey], token, connection);
        await transaction.RollbackAsync(token);
    }

    /// <summary>Looks first, because even CREATE TABLE IF NOT EXISTS needs the right to create tables.</summary>
    private async Task CreateTableAsync(CancellationToken token)
    {
        if (await RunAsync("SELECT to_regclass($1) IS NULL", [settings.Table], token) is true)
        {
            string columns = settings.IsNamespace
                ? "key varchar PRIMARY KEY, value jsonb"
                : "event_time timestamptz NOT NULL, event_data jsonb";
            await RunAsync($"CREATE TABLE IF NOT EXISTS {settings.Table} ({columns})", [], token);
        }
    }

    private async Task<object?> RunAsync(
        string statement, object[] values, CancellationToken token, NpgsqlConnection? connection = null)
    {
        await using NpgsqlCommand command =
            connection is null ? pool.CreateCommand(statement) : new NpgsqlCommand(statement, connection);
        foreach (object value in values)
        {
            command.Parameters.Add(new NpgsqlParameter { Value = value });
        }

        return await command.ExecuteScalarAsync(token);
    }
}
