using Ambry.Protocol;

namespace Ambry.Store.Records;

/// <summary>Kinds of log records beside those of <see cref="StoreRecordKind"/>.</summary>
internal static class RecordKinds
{
    /// <summary>
    /// A PUT whose metadata and content were overwritten with zeros. Only the log header has this kind. The index still
    /// lists a PUT, so only reading the record reveals the erasure.
    /// </summary>
    public const byte ErasedPut = 5;
}
