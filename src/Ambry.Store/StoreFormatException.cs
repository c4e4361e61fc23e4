namespace Ambry.Store;

/// <summary>
/// The folder is not a store of this partition that this version can read: check the configuration, or replace the
/// replica. Nothing in the folder was changed.
/// </summary>
public sealed class StoreFormatException(string message) : Exception(message)
{
    /// <summary>Whether a file is missing or corrupt, rather than that of another replica or release.</summary>
    public bool IsDamage { get; init; }
}
