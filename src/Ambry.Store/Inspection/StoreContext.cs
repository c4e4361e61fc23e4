using Ambry.Protocol;

namespace Ambry.Store.Inspection;

/// <summary>The context against which a log's records are checked.</summary>
/// <param name="Partition">Null when the store's descriptor cannot be read.</param>
internal sealed record StoreContext(bool IsStore, PartitionId? Partition);
