using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Ambry.Feed.Brokers.Clients;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers.Settings;

/// <summary>The checked settings of a PostgreSQL target. Immutable.</summary>
internal sealed partial class PostgresSettings(TargetSettings values)
{
    /// <summary>The server would cut a longer name.</summary>
    private const int NameBytesMax = 63;

    public static readonly TargetType Type = new(
        "postgresql",
        [
            new("connection_string", "As for libpq: `host=HOST user=USER …`, or a postgres:// URL.")
            {
                IsRequired = true,
                IsSecret = true,
            },
            new("table", "TABLE or SCHEMA.TABLE, as in SQL. A missing table is created.") { IsRequired = true },
            new("format", "`namespace` (the default) for a row per object, `access` for a row per event."),
            new("max_open_connections", "The connections of each gateway. By default 8."),
        ],
        values => [new PostgresSettings(values).Connection.Server])
    {
        OpenAsync = (values, token) => BrokerConnection.OpenAsync(
            "Npgsql",
            new PostgresSettings(values).Connection.Secrets,
            () => PostgresTarget.OpenAsync(new(values), token)),
    };

    public PostgresConnectionString Connection { get; } = new(values.Require("connection_string"));

    /// <summary>Quoted for use in a statement.</summary>
    public string Table { get; } = Quote(values.Require("table"));

    public bool IsNamespace { get; } = values.Choice("format", "namespace", "access") == "namespace";

    /// <summary>0 means no limit at MinIO, and the default here.</summary>
    public int ConnectionsMax { get; } = values.Number("max_open_connections", 0, 0, 1000) is > 0 and var n ? n : 8;

    /// <summary>Lists the authorities for a connection string that names none.</summary>
    public Func<X509Certificate2Collection?> ListAuthorities { get; } = values.ListAllAuthorities;

    /// <summary>A name without quotes is folded to lower case, so it is the table that MinIO has used.</summary>
    private static string Quote(string table)
    {
        string[] names = [.. TablePattern().Match(table).Groups["name"].Captures.Select(name => name.Value[0] == '"'
            ? name.Value[1..^1]
            : string.Concat(name.Value.Select(c => char.IsAscii(c) ? char.ToLowerInvariant(c) : c)))];
        return names.Length > 0 && names.All(name => Encoding.UTF8.GetByteCount(name) <= NameBytesMax)
            ? string.Join('.', names.Select(name => $"\"{name}\""))
            : throw new FormatException($"table must be TABLE or SCHEMA.TABLE, each of at most {NameBytesMax} bytes");
    }

    [GeneratedRegex("""\A(?:(?<name>[\p{L}_][\w$]*|"[^"\0]+")\.)?(?<name>[\p{L}_][\w$]*|"[^"\0]+")\z""")]
    private static partial Regex TablePattern();
}
