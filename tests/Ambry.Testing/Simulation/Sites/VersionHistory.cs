using Ambry.Metadata;

namespace Ambry.Testing.Simulation.Sites;

/// <summary>All that clients have done to one version, at any site.</summary>
/// <param name="Name">The bucket with its creation time, and the key.</param>
/// <param name="Version">As it was written.</param>
internal sealed record VersionHistory(string Name, ObjectVersion Version, ClientChange Written)
{
    /// <summary>Deletions, and replacements of a null version, with the life that each has ended.</summary>
    public List<(ClientChange Change, ulong Life)> Removals { get; } = [];

    /// <summary>Restores by undo that have put it back at its place, with the life that each has begun.</summary>
    public List<(ClientChange Change, ulong Life)> Returns { get; } = [];

    public List<(ClientChange Change, ObjectVersion Before, ObjectVersion After)> Updates { get; } = [];

    /// <summary>Whether a lock has kept the version at a site that merged its tombstone.</summary>
    public bool IsRevived { get; set; }

    /// <summary>Whether a client has deleted it or changed its retention, and has bypassed governance.</summary>
    public bool IsBypassed { get; set; }

    public override string ToString() => $"{Name} {SiteHistory.Describe(Version)}";
}

/// <summary>A change that a client has committed at one site.</summary>
internal sealed class ClientChange(SimulatedSite site, int tick)
{
    public SimulatedSite Site => site;

    public int Tick => tick;

    /// <summary>Whether its site was restored to an earlier state, perhaps before a peer had the change.</summary>
    public bool MayBeLost { get; set; }
}
