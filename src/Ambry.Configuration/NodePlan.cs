namespace Ambry.Configuration;

/// <summary>What the shape of a store decides for its processes. Immutable.</summary>
/// <param name="HasSet">Whether each folder is a node of its own, which may close while the process serves.</param>
/// <param name="HasPeers">Whether the store has other processes.</param>
internal sealed record NodePlan(bool HasSet, bool HasPeers)
{
    public static readonly NodePlan OneDisk = new(HasSet: false, HasPeers: false);
    public static readonly NodePlan DiskSet = new(HasSet: true, HasPeers: false);
    public static readonly NodePlan Urls = new(HasSet: true, HasPeers: true);
    public static readonly NodePlan OwnMap = new(HasSet: false, HasPeers: true);

    /// <summary>The keys and objects that need several nodes.</summary>
    public static readonly IReadOnlyList<string> NodeKeys = ["metadata.electionTimeout", "replication", "peers"];

    /// <summary>Those that the servers choose by themselves in the other shapes.</summary>
    public static readonly IReadOnlyList<string> OwnMapKeys =
        ["roles", "node", "dataCenter", "clusterMap", "reserveSpace", "metadata.members", "clusterSecret", "peerTls"];

    /// <summary>Whether an operator writes the map. Otherwise each node has one disk, inside its folder.</summary>
    public bool HasOwnMap => HasPeers && !HasSet;

    public static NodePlan Of(ServerMode mode, bool hasSet, bool hasMachines) =>
        mode == ServerMode.Cluster ? OwnMap : !hasSet ? OneDisk : hasMachines ? Urls : DiskSet;

    public bool Takes(SettingsKey key) => FindRefusal(key) is null;

    /// <summary>Why a key has no meaning here, as the predicate of a sentence; null if it has one.</summary>
    public string? FindRefusal(SettingsKey key)
    {
        const string Cluster = "applies only to a process of a cluster";
        return !HasOwnMap && OwnMapKeys.Any(Covers) ? $"{Cluster} with its own map"
            : this == OneDisk && NodeKeys.Any(Covers) ? $"{Cluster}, or to one with several folders"
            : !HasPeers && key == PeerSettings.Routes ? Cluster
            : null;

        bool Covers(string name) => SettingsKey.IsWithin(key.Name, name);
    }
}
