using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Node.DiskSets;

namespace Ambry.Node.Formation;

/// <summary>What one machine asks another. Layout: docs/formats.md, "Cluster formation".</summary>
/// <param name="Machine">The caller's name.</param>
internal sealed record FormationRequest(string Machine, bool WantsSeed)
{
    /// <summary>Changes when the caller restarts or gets another disk, so that the others ask it again.</summary>
    public string? Mark { get; init; }
}

/// <param name="Machine">The name under which the answering process found itself in its line.</param>
internal sealed record FormationReply(string Machine, MachineState State)
{
    /// <summary>Only from an empty machine.</summary>
    public EmptyMachine? Empty { get; init; }

    /// <summary>Only from a formed machine.</summary>
    public FormedMachine? Formed { get; init; }

    /// <summary>Only from a formed machine, on request.</summary>
    public ClusterSeed? Seed { get; init; }

    /// <summary>Why the caller gets no seed.</summary>
    public string? Refusal { get; init; }
}

internal enum MachineState
{
    /// <summary>The machine has no cluster, and no seed is on its way to it.</summary>
    Empty,

    /// <summary>The machine fetches a seed, writes one, or opens its folders.</summary>
    Starting,

    /// <summary>The machine runs as a part of a cluster.</summary>
    Formed,
}

/// <param name="Epoch">Random; stays the same only while the machine stays empty and running.</param>
/// <param name="Terms">The URLs and the settings that all machines of a new cluster must share.</param>
internal sealed record EmptyMachine(string Epoch, IReadOnlyList<string> Terms, IReadOnlyList<OfferedDisk> Disks);

/// <param name="Port">The port of the disk's node.</param>
internal sealed record OfferedDisk(int Port, long CapacityBytes, bool? IsFast = null);

/// <param name="Cluster">The id of the store.</param>
/// <param name="HasData">Whether the cluster's metadata store has existed, as far as this machine knows.</param>
internal sealed record FormedMachine(string Cluster, long MapVersion, bool HasData)
{
    /// <inheritdoc cref="SetRoster.Epoch"/>
    public long Epoch { get; init; }

    /// <summary>The machine's own disks; null from an earlier release.</summary>
    public IReadOnlyList<KnownDisk>? Disks { get; init; }

    /// <summary>Whether the metadata store works with these disks, which makes their predecessors outdated.</summary>
    public bool Serves { get; init; }

    /// <summary>How long the machine has had its folders open; 0 from an earlier release.</summary>
    public long UptimeMillis { get; init; }

    /// <inheritdoc cref="SetRoster.Others"/>
    public IReadOnlyList<KnownDisk>? Others { get; init; }
}

/// <summary>Everything that an empty machine needs to become a part of a cluster. It holds secrets.</summary>
/// <param name="Map">The cluster map as JSON.</param>
/// <param name="Members">The metadata members, each as HOST:PORT.</param>
internal sealed record ClusterSeed(
    Guid StoreId, byte[] Map, IReadOnlyList<string> Members, int Shards, string ClusterSecret)
{
    /// <summary>Null when the configuration supplies the key ring.</summary>
    public string? KeyRing { get; init; }

    /// <inheritdoc cref="FormedMachine.HasData"/>
    public bool HasData { get; init; }

    /// <inheritdoc cref="SetRoster.Epoch"/>
    public long Epoch { get; init; }

    /// <inheritdoc cref="StoreSeed.Generation"/>
    public int Generation { get; init; }

    /// <inheritdoc cref="StoreSeed.Fork"/>
    public string? Fork { get; init; }

    /// <inheritdoc cref="StoreSeed.OffRoot"/>
    public IReadOnlyList<string>? OffRoot { get; init; }

    /// <summary>A record would print its secrets.</summary>
    public override string ToString() => nameof(ClusterSeed);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(FormationRequest))]
[JsonSerializable(typeof(FormationReply))]
internal sealed partial class FormationJson : JsonSerializerContext
{
    /// <exception cref="IOException">The message continues a sentence about the machine.</exception>
    public static FormationReply ReadReply(byte[] json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, Default.FormationReply) is { } reply && IsComplete(reply)
                ? reply
                : throw new JsonException();
        }
        catch (JsonException fault)
        {
            throw new IOException("sent a reply that this release cannot read", fault);
        }
    }

    /// <summary>The serializer admits null items in lists, and structures without their fields.</summary>
    private static bool IsComplete(FormationReply reply)
    {
        object?[] parts =
        [
            .. reply.Empty?.Terms ?? [], .. reply.Empty?.Disks ?? [], .. reply.Seed?.Members ?? [],
            .. (reply.Formed?.Disks ?? []).Concat(reply.Formed?.Others ?? []).Select(disk => disk?.Node.Host),
        ];
        return !parts.Contains(null);
    }
}
