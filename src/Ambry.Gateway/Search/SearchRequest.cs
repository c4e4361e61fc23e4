using Ambry.Metadata.Search;

namespace Ambry.Gateway.Search;

/// <summary>Asks for one page of a search through the current objects below a prefix. Immutable.</summary>
public sealed record SearchRequest(string Bucket, string Prefix, ObjectFilter Filter)
{
    /// <summary>Leaves out the objects in subfolders.</summary>
    public bool IsShallow { get; init; }

    public SearchOrder Order { get; init; }

    /// <summary>The most objects of a page; its other matches are only counted. Null returns all.</summary>
    public int? Limit { get; init; }

    public string? Cursor { get; init; }

    /// <summary>The key that the caller has signed in with, for the access log.</summary>
    public string? AccessKey { get; init; }
}

/// <summary>The result for one range of keys. The pages of a search add up.</summary>
/// <param name="Cursor">Continues the search at any gateway. Null only after the last key.</param>
/// <param name="Withheld">Objects that may match, but that the caller may not see or test.</param>
/// <param name="Pending">Objects that may match, but whose details are still at the source of an import.</param>
/// <param name="IsImporting">An import has not finished, and the objects that it has yet to copy are missing.</param>
public sealed record SearchPage(
    SearchTally Matches, string? Cursor, long Examined, long Withheld, long Pending, bool IsImporting);
