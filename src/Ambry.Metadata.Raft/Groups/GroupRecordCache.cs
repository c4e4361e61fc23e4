namespace Ambry.Metadata.Raft.Groups;

/// <summary>Caches the payloads of the most recent records of all groups, bounded in bytes. Thread safe.</summary>
internal sealed class GroupRecordCache(long bytesMax)
{
    private const int MaxRecords = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly Queue<GroupRecord> _held = new();
    private long _bytes;

    public long Bytes
    {
        get
        {
            lock (_gate)
            {
                return _bytes;
            }
        }
    }

    public void Add(GroupRecord record, byte[] payload)
    {
        if (payload.Length > bytesMax)
        {
            return;
        }

        lock (_gate)
        {
            if (record.Payload is not null)
            {
                return;
            }

            record.Payload = payload;
            _held.Enqueue(record);
            _bytes += payload.Length;
            // Bound the count too: records may have no payload at all.
            while (_bytes > bytesMax || _held.Count > MaxRecords)
            {
                var oldest = _held.Dequeue();
                _bytes -= oldest.PayloadBytes;
                oldest.Payload = null;
            }
        }
    }
}
