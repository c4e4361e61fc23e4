namespace Ambry.Node.Cluster;

/// <summary>The result of offering a cluster map.</summary>
internal enum MapResult
{
    /// <summary>The map is stored and now current.</summary>
    Taken,

    /// <summary>The map is already current.</summary>
    Known,

    /// <summary>The map or its base version is older than the current one.</summary>
    Outdated,

    /// <summary>The map has the current version but different content.</summary>
    Split,

    /// <summary>The map fails validation or belongs to another cluster.</summary>
    Invalid,

    /// <summary>The metadata store, which must commit the map, is unavailable.</summary>
    Unavailable,
}

/// <param name="Version">The current map's version.</param>
/// <param name="Offered">The offered map's version; 0 when it could not be parsed.</param>
/// <param name="Faults">Why the map is invalid or could not be decided.</param>
internal sealed record MapAnswer(MapResult Result, long Version, long Offered, IReadOnlyList<string> Faults);
