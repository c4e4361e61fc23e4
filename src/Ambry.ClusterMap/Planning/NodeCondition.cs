using System.Text.Json.Serialization;

namespace Ambry.ClusterMap.Planning;

/// <summary>A data node's report for the planners. Peers of different releases exchange it.</summary>
/// <param name="Node">HOST:PORT.</param>
public sealed record NodeCondition(string Node, long MapVersion, IReadOnlyList<ReplicaCondition> Replicas)
{
    /// <summary>The free space that the stores of a set's disk keep for deletes, compaction and metadata.</summary>
    public long HeadroomBytes(long diskBytes) => SparedBytes + (4 * DiskSetLayout.SegmentBytesFor(diskBytes))
        + Replicas.Sum(replica => replica.SegmentBytes ?? DiskSetLayout.SegmentBytesFor(diskBytes));

    /// <summary>The free space of its disks; null if one has failed or refuses writes.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>Whether another program seems to have filled the disk just now. The controller adds this.</summary>
    [JsonIgnore]
    public bool IsSuddenlyFull { get; init; }

    /// <summary>1 from the release on in which copies and members follow the parity, 2 with tiers; 0 before.</summary>
    public int Release { get; init; }

    /// <summary>The <see cref="Release"/> from which a node reads a map with a <see cref="Recoding"/>.</summary>
    public const int RecodingRelease = 3;

    /// <summary>Whether it has seen that releases without recoding refuse the metadata store.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasNoWayBack { get; init; }

    /// <summary>Null if it takes part in no recoding.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<RecodingCondition>? Recodings { get; init; }

    /// <summary>Whether its release can serve a store whose nodes each have only some shards.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool PlacesShards { get; init; }

    /// <summary>The bytes that content may still take on each disk. Null in a set, and from earlier releases.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, long>? DiskRooms { get; init; }

    /// <summary>The room that a set's disk keeps for a metadata replica; 0 if it has one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long SparedBytes { get; init; }

    /// <summary>Whether that room is really free. A disk may have been full before it began to keep it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasSparedRoom { get; init; }

    /// <summary>The size from which its router prefers coded partitions. Only a disk set reports it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long CodeFromBytes { get; init; }

    /// <summary>Deleted content, whose space returns as the disks fill.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long DeletedBytes { get; init; }

    /// <summary>The first of the nodes that share a device with this one; null if it has a device to itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Device { get; init; }

    /// <summary>Null if its disks are known. Otherwise its file server, or <see cref="AnyDevice"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DeviceDoubt { get; init; }

    /// <summary>The <see cref="DeviceDoubt"/> of a node that may lie on any disk of its machine.</summary>
    public const string AnyDevice = "unknown";

    /// <summary>Whether another node of its process reports the same file system.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SharesSpace { get; init; }

    /// <summary>Whether a disk has had no probe since a fault, or since its process was idle.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unprobed { get; init; }
}
