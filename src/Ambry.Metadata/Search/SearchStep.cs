namespace Ambry.Metadata.Search;

/// <summary>Asks for the next few thousand keys of a search through current versions. Immutable.</summary>
/// <param name="After">Only keys after this one; empty for all.</param>
/// <param name="Limit">The matches to return. The others are only counted.</param>
public sealed record SearchStep(
    ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> After, ObjectFilter Filter, SearchOrder Order, int Limit)
{
    /// <summary>Tests only name, size and time, and returns every object that passes as a candidate.</summary>
    public bool Defers { get; init; }

    /// <summary>The length of the prefix up to its last slash.</summary>
    public int FolderBytes => Prefix.Span.LastIndexOf((byte)'/') + 1;
}

/// <summary>All that a step found in a range of keys. The range never depends on the filter's values.</summary>
/// <param name="Candidates">
/// The objects that the caller must decide on, by key. They include encrypted ones if the filter reads headers.
/// </param>
/// <param name="Examined">The objects in the range.</param>
/// <param name="Last">The greatest of their keys; empty if there is none.</param>
/// <param name="Next">The next step starts after this key, which may be a deleted one. Empty at the end.</param>
public sealed record SearchedRange(
    SearchTally Matches,
    IReadOnlyList<ListItem> Candidates,
    long Examined,
    ReadOnlyMemory<byte> Last,
    ReadOnlyMemory<byte> Next);

/// <param name="Range">Null only with an error.</param>
public readonly record struct SearchResult(MetadataError Error, SearchedRange? Range);
