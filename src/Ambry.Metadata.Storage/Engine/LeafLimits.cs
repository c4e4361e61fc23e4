namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// How big leaves and directory pages get. A leaf of 128 entries of 300 bytes is 5 LiteDB pages: rewriting one costs
/// about what inserting a single document into LiteDB's skip list does, and a listing of 1,000 reads about ten.
/// </summary>
internal static class LeafLimits
{
    public const int KeyBytesMax = 1_200;
    public const int EntriesMax = 128;
    public const int BytesMax = 64 << 10;

    /// <summary>The target size of a split, so that neither half is soon split or merged again.</summary>
    public const int SplitEntries = 96;
    public const int SplitBytes = 48 << 10;

    /// <summary>
    /// A leaf below both limits is merged into its left neighbour if the result is within the split target.
    /// </summary>
    public const int SmallEntries = 32;
    public const int SmallBytes = 16 << 10;

    public const int DirectoryEntriesMax = 256;
    public const int DirectoryEntriesSmall = 64;

    /// <summary>
    /// Changes merged into one leaf at a time: a bulk load into one leaf must not become one huge transaction.
    /// </summary>
    public const int GroupChangesMax = 1024;
    public const int GroupBytesMax = 512 << 10;

    /// <summary>A leaf with more changes in one flush is rewritten: they share its cost well enough.</summary>
    public const int DeltaGroupChangesMax = 12;
    public const int DeltaGroupBytesMax = 4 << 10;

    /// <summary>Bounds the reads that load one leaf.</summary>
    public const int DeltasMax = 32;
}
