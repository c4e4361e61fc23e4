using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>
/// The file with which `ambry fork` gives a copy its own identity. Layout: docs/formats.md, "Forks". Immutable.
/// </summary>
/// <param name="Origin">The id of the original's disk set; empty in the other shapes.</param>
/// <param name="Seed">The id and the secret follow from it and the hosts, so all machines choose the same.</param>
/// <param name="Secret">The cluster secret; null for a store on one machine.</param>
/// <param name="Hosts">The copy's host for each host of the original.</param>
internal sealed record StoreFork(
    Guid Origin, string Seed, Guid StoreId, string? Secret, IReadOnlyDictionary<string, string> Hosts)
{
    public const string FileName = "ambry.fork";

    /// <summary>Why a fork changes nothing elsewhere.</summary>
    public const string Refusal = "this store is a fork, whose targets and sites are switched off";

    /// <summary>The hosts that the fork never calls.</summary>
    [JsonIgnore]
    public IEnumerable<string> OriginalHosts => Hosts.Keys.Except(Hosts.Values);

    /// <exception cref="StartupException">The text is damaged.</exception>
    public static StoreFork Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, ForkJson.Default.StoreFork) is { } fork
                && !fork.Hosts.Values.Any(string.IsNullOrEmpty) ? fork : throw new JsonException();
        }
        catch (JsonException fault)
        {
            throw new StartupException($"the file {FileName} is damaged. Make the copy again.", fault);
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, ForkJson.Default.StoreFork);

    /// <summary>Returns the copy's address for one of the original.</summary>
    public DataNodeId Locate(DataNodeId node) => node with { Host = Hosts.GetValueOrDefault(node.Host, node.Host) };

    /// <summary>A fork may keep the original's configuration, so its routes, secret and listener give way.</summary>
    public ServerOptions Apply(ServerOptions options) => !options.Plan.HasOwnMap
        ? options with { Fork = this }
        : options with
        {
            Fork = this,
            ClusterSecret = new(Secret, null, IsRequired: true),
            Routes = [],
            PeerListen = options.PeerListen is { } listen && Hosts.TryGetValue(listen.Host, out string? host)
                ? ServerSettings.ToListen(new DataNodeId(host, listen.Port))
                : options.PeerListen,
        };

    /// <summary>A record would print its secrets.</summary>
    public override string ToString() => nameof(StoreFork);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StoreFork))]
internal sealed partial class ForkJson : JsonSerializerContext;
