using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;

namespace Ambry.Store.Records;

/// <summary>Adds one PUT to the index once it is durable.</summary>
internal sealed class PutObserver(BlobIndex index, PutHead head) : ILogAppendObserver
{
    public void OnDurable(in LogRecordHeader header, LogPosition position) =>
        index.Add(IndexEntry.ForPut(head, header, position));
}

/// <summary>Adds one TTL UPDATE or UNDELETE to the index once it is durable.</summary>
internal sealed class UpdateObserver(BlobIndex index, StoreRecordKind kind, UpdateHead head) : ILogAppendObserver
{
    public void OnDurable(in LogRecordHeader header, LogPosition position) =>
        index.Add(IndexEntry.ForUpdate(kind, head, header, position));
}

/// <summary>Adds one DELETE to the index once it is durable.</summary>
internal sealed class DeleteObserver(BlobIndex index, DeleteHead head) : ILogAppendObserver
{
    public void OnDurable(in LogRecordHeader header, LogPosition position) =>
        index.Add(IndexEntry.ForDelete(head, header, position));
}
