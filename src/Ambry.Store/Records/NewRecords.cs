using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;

namespace Ambry.Store.Records;

/// <summary>
/// A record that a change is about to append. It adds itself to the index once it is durable. Disposed after the
/// append; not thread safe.
/// </summary>
internal abstract class NewRecord : ILogAppendObserver, IDisposable
{
    private BlobIndex? _index;

    /// <summary>The label of its metrics.</summary>
    public abstract string Operation { get; }

    public virtual int ContentBytes => 0;

    public LogAppend ToAppend(BlobIndex index)
    {
        _index = index;
        return Encode() with { Durable = this };
    }

    public void OnDurable(in LogRecordHeader header, LogPosition position) => _index!.Add(ToEntry(header, position));

    public virtual void Dispose()
    {
    }

    protected abstract LogAppend Encode();

    protected abstract IndexEntry ToEntry(in LogRecordHeader header, LogPosition position);
}

internal sealed class DeleteRecord(DeleteHead head) : NewRecord
{
    public override string Operation => StoreOperations.Delete;

    protected override LogAppend Encode()
    {
        byte[] bytes = new byte[head.Length];
        head.Write(bytes);
        return new LogAppend((byte)StoreRecordKind.Delete, bytes);
    }

    protected override IndexEntry ToEntry(in LogRecordHeader header, LogPosition position) =>
        IndexEntry.ForDelete(head, header, position);
}

/// <summary>A TTL UPDATE or an UNDELETE.</summary>
internal sealed class UpdateRecord(StoreRecordKind kind, UpdateHead head) : NewRecord
{
    public override string Operation =>
        kind == StoreRecordKind.Undelete ? StoreOperations.Undelete : StoreOperations.UpdateTtl;

    protected override LogAppend Encode()
    {
        byte[] bytes = new byte[UpdateHead.EncodedLength];
        head.Write(bytes);
        return new LogAppend((byte)kind, bytes);
    }

    protected override IndexEntry ToEntry(in LogRecordHeader header, LogPosition position) =>
        IndexEntry.ForUpdate(kind, head, header, position);
}
