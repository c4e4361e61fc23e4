using System.Text.Json;
using System.Text.Json.Serialization;

namespace Ambry.Admin.Losses;

/// <summary>
/// The facts of one data node whose change calls for a check of keys. Layout: docs/formats.md, "Metadata: background
/// work". Immutable.
/// </summary>
/// <param name="Start">Differs for each opening of the node. A start cannot tell a copy from the original.</param>
/// <param name="FollowsLoss">Whether that start accepted a loss, or was the first after a restore.</param>
/// <param name="Stores">The incarnation of each replica; null for one that does not serve, or is being added.</param>
internal sealed record ReplicaMarks(
    string Node, long MapVersion, Guid Start, bool FollowsLoss, Dictionary<string, string?> Stores)
{
    /// <summary>Keeps the incarnations that are unknown now.</summary>
    public ReplicaMarks After(ReplicaMarks? earlier) => this with
    {
        Stores = Stores.ToDictionary(one => one.Key, one => one.Value ?? earlier?.Stores.GetValueOrDefault(one.Key)),
    };

    public bool IsSameAs(ReplicaMarks? other) => other?.Start == Start && other.Stores.Count == Stores.Count
        && Stores.All(one => other.Stores.TryGetValue(one.Key, out string? known) && known == one.Value);

    /// <summary>Returns why the keys must be checked; null if only replicas were added or removed.</summary>
    public (string Reason, bool IsUrgent)? FindCause(ReplicaMarks? earlier) =>
        Stores.Any(one => earlier?.Stores.GetValueOrDefault(one.Key) is { } known && known != (one.Value ?? known))
            ? ("after a refill", true)
        : earlier?.Start == Start ? null
        : FollowsLoss ? ("after a restore or an accepted loss", true)
        : ("after a start", false);
}

/// <summary>A process's answer for all its data nodes.</summary>
/// <param name="Damaged">The blobs of which it has a copy that failed its checksum.</param>
internal sealed record ProcessMarks(IReadOnlyList<ReplicaMarks> Nodes, IReadOnlyList<string> Damaged);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ProcessMarks))]
internal sealed partial class MarksJson : JsonSerializerContext;
