namespace Ambry.Metadata;

/// <summary>Which version of a name: one by its number, or the null version when there is none.</summary>
public readonly record struct VersionRef(ulong? Number)
{
    /// <summary>The version that was written while the bucket had no versioning, or had it suspended.</summary>
    public static VersionRef Null => default;

    /// <summary>What an entry is asked for by.</summary>
    public static VersionRef Of(ObjectVersion entry) => new(entry.IsNull ? null : entry.Version);

    public bool Matches(ObjectVersion entry) => Number is { } number
        ? !entry.IsNull && entry.Version == number
        : entry.IsNull;
}

/// <summary>What versions a bucket keeps.</summary>
public enum VersioningMode : byte
{
    /// <summary>Never had any: a write replaces, a deletion removes.</summary>
    Off = 0,

    /// <summary>Every write and every deletion makes a new version.</summary>
    Enabled = 1,

    /// <summary>Writes and deletions replace the null version; other versions stay.</summary>
    Suspended = 2,
}

/// <summary>What a delete marker is made of, should the deletion insert one.</summary>
/// <param name="ReferenceId">Unique to this deletion, made by the caller: it recognises the same deletion
/// twice.</param>
public readonly record struct MarkerSeed(Guid ReferenceId, DateTimeOffset Now, string Owner);
