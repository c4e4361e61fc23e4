using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>What holds a blob.</summary>
public enum HoldKind
{
    /// <summary>Nothing at its home: no name, no upload, no holder set, no entry of the reclaim queue.</summary>
    Free,

    /// <summary>A version, current or older, of the name.</summary>
    Version,

    /// <summary>A part of an upload under way.</summary>
    Part,

    /// <summary>A holder set: copies elsewhere hold it.</summary>
    ReferenceSet,

    /// <summary>It is queued for deletion.</summary>
    Queued,
}

/// <param name="Kind">Meaningful when there is no error; on an error the blob has to be taken for held.</param>
public readonly record struct HoldResult(MetadataError Error, HoldKind Kind);

/// <param name="Blobs">Each once: of versions, parts of uploads, and holder sets whose home is the name.</param>
public sealed record ReferencesResult(MetadataError Error, IReadOnlyList<BlobId> Blobs);

/// <summary>
/// Tells one mapping from every other one, and from itself at another time: each process that writes blobs for it has
/// an id of its own, so that a mapping that was put back to an earlier state does not know the ids that came later, and
/// judges no blob that has one. Immutable.
/// </summary>
/// <param name="Id">Of this process.</param>
/// <param name="BornAt">When it first had an id: what was written before may not be its own.</param>
/// <param name="Known">Every id that it knows.</param>
public sealed record MetadataIdentity(Guid Id, DateTimeOffset BornAt, IReadOnlyList<Guid> Known)
{
    /// <summary>Whether a blob with this id was written for this mapping, and in a life that it remembers.</summary>
    public bool Covers(Guid id) => Known.Contains(id);

    public bool Equals(MetadataIdentity? other) => other is not null && (Id, BornAt) == (other.Id, other.BornAt);

    public override int GetHashCode() => Id.GetHashCode();
}
