namespace Ambry.Store.Index;

/// <summary>The result of a scrub of the index files.</summary>
/// <param name="Rebuilt">Damaged files that were rebuilt from the log.</param>
internal readonly record struct IndexScrub(int Files, long Bytes, int Rebuilt);
