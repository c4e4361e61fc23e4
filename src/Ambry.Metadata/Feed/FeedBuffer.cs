using System.Text;
using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>
/// Collects the records of one batch, and adds them to its write set as one row, or a few. Used by one apply at a time.
/// </summary>
internal sealed class FeedBuffer(WriteSet writes, FeedState state)
{
    private const int RowBytes = 64 * 1024;

    /// <summary>A row's time falls only by more than this, so one wrong clock does not date all later rows.</summary>
    private static readonly TimeSpan SkewMax = TimeSpan.FromHours(1);

    private readonly List<byte[]> _records = [];
    private FeedState _state = state;
    private DateTimeOffset? _newest;
    private bool _isChanged;

    /// <summary>Without the records that are still in the buffer.</summary>
    public FeedState State
    {
        get => _state;
        set => (_state, _isChanged) = (value, true);
    }

    public int Count => _records.Count;

    /// <summary>Returns null if the shard's feed is off.</summary>
    public static async ValueTask<FeedBuffer?> OpenAsync(WriteSet writes, CancellationToken token) =>
        await writes.GetAsync(StateKeys.FeedState, token) is { } stored ? new(writes, FeedCodec.State(stored)) : null;

    /// <summary>Returns the buffer of a feed that begins with this batch.</summary>
    public static FeedBuffer Start(WriteSet writes, ulong seed, DateTimeOffset now) =>
        new(writes, default) { State = new FeedState(new(0, seed), new(0, seed), 0, 0, now) };

    public void Add(FeedRecord record)
    {
        _records.Add(FeedRecordCodec.Encode(record));
        _newest = _newest > record.Time ? _newest : record.Time;
    }

    public void Add(RecordKind kind, ChangeContext change, BucketId bucket, string bucketName, string setting) =>
        Add(new FeedRecord(kind, change.Origin, change.Time)
        {
            Bucket = bucket,
            BucketName = bucketName,
            Key = new ObjectKey(Encoding.UTF8.GetBytes(setting)),
        });

    /// <summary>Drops all but the first records.</summary>
    public void RollBack(int count) => _records.RemoveRange(count, _records.Count - count);

    /// <summary>Writes the rows and the state. Returns whether there were records.</summary>
    /// <param name="firstMin">The least sequence of the first record.</param>
    public bool Flush(ulong firstMin = 0)
    {
        if (_newest is { } newest && _records.Count > 0)
        {
            State =
                _state with { Time = newest > _state.Time || _state.Time - newest > SkewMax ? newest : _state.Time };
        }

        for (int next = 0; next < _records.Count;)
        {
            next = WriteRow(next, Math.Max(firstMin, _state.Head.Sequence + 1));
        }

        if (_isChanged)
        {
            writes.Set(StateKeys.FeedState, FeedCodec.Encode(_state));
        }

        return _records.Count > 0;
    }

    /// <summary>Returns the index of the first record that the row does not hold.</summary>
    private int WriteRow(int from, ulong sequence)
    {
        var writer = new RecordWriter();
        FeedCodec.Write(writer, new RowHead(_state.Head, sequence, _state.Count, _state.Time));
        var (head, next) = (_state.Head, from);
        for (; next < _records.Count && writer.Length < RowBytes; next++)
        {
            writer.Bytes(_records[next], FeedRecordCodec.BytesMax);
            head = head.Then(sequence++, _records[next]);
        }

        byte[] row = writer.Finish();
        writes.Set(StateKeys.FeedRow(head.Sequence), row);
        State = _state with
        {
            Head = head,
            Count = _state.Count + (next - from),
            StoredBytes = _state.StoredBytes + row.Length,
        };
        return next;
    }
}
