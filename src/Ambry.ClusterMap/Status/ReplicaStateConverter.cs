using System.Text.Json;
using System.Text.Json.Serialization;

namespace Ambry.ClusterMap.Status;

/// <summary>Writes a state with the upper-case name that the layout uses.</summary>
public sealed class ReplicaStateConverter()
    : JsonStringEnumConverter<ReplicaState>(JsonNamingPolicy.SnakeCaseUpper, allowIntegerValues: false);
