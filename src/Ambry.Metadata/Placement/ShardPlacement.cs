using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Protocol;

namespace Ambry.Metadata.Placement;

/// <summary>
/// Where the shards lie, in a store whose nodes each have only some. Raft's membership is the truth, but a node is
/// listed here before it joins a group. Layout: docs/formats.md, "Metadata: placement". Immutable.
/// </summary>
/// <param name="Replicas">The operator's number of replicas for a shard; null for the default.</param>
/// <param name="Nodes">The nodes that an operator has given. The disks of a set come from the cluster map.</param>
/// <param name="Members">The last known members of each shard.</param>
public sealed record ShardPlacement(
    int? Replicas,
    IReadOnlyList<DataNodeId> Nodes,
    IReadOnlyList<IReadOnlyList<DataNodeId>> Members,
    IReadOnlyList<ShardMove> Moves)
{
    public const string SettingName = "mapping/placement";

    public const int ReplicasMin = 3;

    public const int ReplicasDefault = 5;

    /// <summary>Whether the last plan found nothing to do and nothing to wait for.</summary>
    public bool IsSettled { get; init; }

    /// <summary>Why a shard cannot get a replica; null if nothing is in the way.</summary>
    public string? Fault { get; init; }

    /// <summary>The nodes that may have a replica.</summary>
    [JsonIgnore]
    public IEnumerable<DataNodeId> Holders => Enumerable.Range(0, Members.Count).SelectMany(HoldersOf).Distinct();

    /// <summary>Returns null for an absent setting, and for the empty one that a restore leaves.</summary>
    /// <exception cref="IOException">The value is not a placement.</exception>
    public static ShardPlacement? Parse(Setting? setting)
    {
        try
        {
            return setting is { Value.IsEmpty: false }
                ? JsonSerializer.Deserialize(setting.Value.Span, PlacementJson.Default.ShardPlacement)
                : null;
        }
        catch (JsonException fault)
        {
            throw new IOException($"The setting {SettingName} cannot be read.", fault);
        }
    }

    public IEnumerable<DataNodeId> HoldersOf(int shard) =>
        Members[shard].Union(Moves.Where(move => move.Shard == shard).Select(move => move.To).OfType<DataNodeId>());

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, PlacementJson.Default.ShardPlacement);
}

/// <summary>Adds a replica to a shard, and then removes another. Either node may be null.</summary>
public sealed record ShardMove(int Shard, DataNodeId? From, DataNodeId? To)
{
    public override string ToString() => (From, To) switch
    {
        (null, _) => $"copies shard {Shard} to {To}",
        (_, null) => $"removes shard {Shard} from {From}",
        _ => $"moves shard {Shard} from {From} to {To}",
    };
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ShardPlacement))]
internal sealed partial class PlacementJson : JsonSerializerContext;
