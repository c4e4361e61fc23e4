using System.Text;
using System.Text.Json;
using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Feed;

/// <summary>
/// The change feed of a metadata store. Once it is on, every committed change has exactly one record in its shard, and
/// a key's records are in the order of its changes. A method throws an <see cref="IOException"/> if a shard is
/// unavailable or the feed is off. Thread safe.
/// </summary>
public sealed class ChangeFeed
{
    /// <summary>The setting that exists once all shards record.</summary>
    public const string SettingName = "feed";

    /// <summary>Well below the limit of one call to a leader.</summary>
    internal const int WaitMilliseconds = 1000;

    private readonly ShardSet _shards;
    private readonly IIdSource _ids;
    private readonly Func<CancellationToken, ValueTask> _catchUp;

    internal ChangeFeed(ShardSet shards, IIdSource ids, TimeProvider time, Func<CancellationToken, ValueTask> catchUp)
    {
        (_shards, _ids, Time, _catchUp) = (shards, ids, time, catchUp);
        Readers = new FeedReaders(shards, time);
        Replication = new ReplicationOperations(shards);
        DeletedBuckets = new DeletedBuckets(shards.Settings);
    }

    /// <summary>As far as this process knows; see <see cref="RefreshAsync"/>.</summary>
    public bool IsOn => _shards.Feed.IsOn;

    public int ShardCount => _shards.Count;

    public FeedReaders Readers { get; }

    public ReplicationOperations Replication { get; }

    public DeletedBuckets DeletedBuckets { get; }

    internal TimeProvider Time { get; }

    /// <summary>Returns whether the feed is on, which another process may have caused.</summary>
    public async ValueTask<bool> RefreshAsync(CancellationToken token)
    {
        if (!IsOn && await _shards.Settings.FindAsync(SettingName, token) is not null)
        {
            _shards.Feed.IsOn = true;
        }

        return IsOn;
    }

    /// <summary>Turns the feed on for good, which bars metadata replicas of releases without it. Idempotent.</summary>
    public async ValueTask EnableAsync(CancellationToken token)
    {
        if (!await RefreshAsync(token))
        {
            await MarkAsync(token);
            Require((await _shards.Settings.PutAsync(SettingName, "on"u8.ToArray(), null, token)).Error);
            _shards.Feed.IsOn = true;
        }
    }

    /// <summary>Returns a version number for each shard. Exactly the later versions have higher ones.</summary>
    public async ValueTask<ulong[]> MarkAsync(CancellationToken token)
    {
        ulong[] numbers = new ulong[ShardCount];
        foreach (IShard shard in _shards.All)
        {
            var command = new EnableFeedCommand(BitConverter.ToUInt64(_ids.NextId().ToByteArray()), Time.GetUtcNow());
            var outcome = await _shards.SubmitAsync(shard, command, token);
            Require(outcome.Error);
            numbers[shard.Number] = outcome.Number;
        }

        return numbers;
    }

    /// <summary>The cursor after every change that was acknowledged before the call.</summary>
    public ValueTask<FeedCursor> GetHeadAsync(CancellationToken token) =>
        CollectAsync(async shard => (await StateOfAsync(shard, token)).Head);

    /// <summary>The cursor before the oldest records.</summary>
    public ValueTask<FeedCursor> GetTailAsync(CancellationToken token) =>
        CollectAsync(async shard => (await StateOfAsync(shard, token)).Tail);

    /// <summary>Returns a cursor before all kept records from a time on. A few earlier ones may follow it.</summary>
    public ValueTask<FeedCursor> SeekAsync(DateTimeOffset since, CancellationToken token) =>
        CollectAsync(shard => SeekAsync(shard, since, token));

    /// <param name="waits">Whether an empty page waits about a second for a record.</param>
    public async ValueTask<FeedPage> ReadAsync(int shard, FeedPosition after, bool waits, CancellationToken token)
    {
        var query = new FeedQuery(after.Sequence, waits ? WaitMilliseconds : 0);
        return FeedRows.ToPage(shard, after, await ShardSet.RequireAsync(_shards.All[shard], query, token));
    }

    /// <summary>Returns those of the records that the feed still has, in its order.</summary>
    public async ValueTask<List<(FeedPosition Before, FeedRecord Record)>> FindAsync(
        int shard, IReadOnlySet<ulong> sequences, CancellationToken token)
    {
        var (found, reached) = (new List<(FeedPosition, FeedRecord)>(), 0UL);
        foreach (ulong sequence in sequences.Order())
        {
            if (sequence > reached && await FindRowAsync(shard, sequence, token) is { } row)
            {
                FeedPosition before = FeedCodec.HeadOf(row.Value!.Value).Before;
                FeedPage page = await ReadAsync(shard, before, waits: false, token);
                found.AddRange(page.Locate(before).Where(one => sequences.Contains(one.Record.Position.Sequence)));
                reached = page.Records is [.., var last] ? last.Position.Sequence : reached;
            }
        }

        return found;
    }

    /// <summary>Returns the size of a shard's feed, and the records that follow a sequence or else the tail.</summary>
    public async ValueTask<FeedBacklog> MeasureAsync(int shard, ulong? after, CancellationToken token)
    {
        var state = await StateOfAsync(shard, token);
        ulong next = Math.Max(after ?? 0, state.Tail.Sequence) + 1;
        if (next > state.Head.Sequence || await FindRowAsync(shard, next, token) is not { } row)
        {
            return new FeedBacklog(state.StoredBytes, 0, null);
        }

        var head = FeedCodec.HeadOf(row.Value!.Value);
        long passed = head.CountBefore + (long)(Math.Max(next, head.First) - head.First);
        return new FeedBacklog(state.StoredBytes, Math.Max(0, state.Count - passed), head.Time);
    }

    /// <summary>Removes some of a shard's oldest rows, and returns their number.</summary>
    /// <param name="before">Older rows go once every named reader has passed them.</param>
    /// <param name="bytesMax">Above this size of the shard's feed, the oldest rows go regardless.</param>
    public async ValueTask<int> TrimAsync(int shard, DateTimeOffset before, long bytesMax, CancellationToken token)
    {
        // Looking first spares an idle store its log entries.
        var state = await StateOfAsync(shard, token);
        if (state.StoredBytes <= bytesMax && !await HasDueRowAsync(shard, state, before, token))
        {
            return 0;
        }

        var outcome = await _shards.SubmitAsync(_shards.All[shard], new TrimFeedCommand(before, bytesMax), token);
        Require(outcome.Error);
        return (int)outcome.Number;
    }

    /// <summary>Records a change of the handle API, in a shard that depends only on the blob's id.</summary>
    /// <param name="kind">Blob, or Gap with an empty id.</param>
    public async ValueTask RecordAsync(
        RecordKind kind, ChangeOrigin origin, DateTimeOffset time, string id, long sizeBytes, CancellationToken token)
    {
        var key = new ObjectKey(Encoding.UTF8.GetBytes(id));
        var command = new RecordBlobCommand(kind, new ChangeContext(origin, time, "", false), key, sizeBytes);
        IShard shard = _shards.All[(int)(StableHash.Of(key.Span) % (ulong)ShardCount)];
        Require(await _shards.ChangeAsync(shard, command, token));
    }

    /// <summary>Lets <see cref="FindBucket"/> see every change that was acknowledged before the call.</summary>
    public ValueTask CatchUpAsync(CancellationToken token) => _catchUp(token);

    /// <summary>From this process's cache; null for a bucket that is gone.</summary>
    public BucketRecord? FindBucket(BucketId id) => _shards.Buckets.Find(id);

    /// <summary>The name of a record's bucket; empty if it has none, or if the name is lost with the bucket.</summary>
    public string NameOf(FeedRecord record) =>
        record.BucketName.Length > 0 ? record.BucketName : FindBucket(record.Bucket)?.Name ?? "";

    /// <summary>Returns the <see cref="EventMetadata"/> of a new version; null unless its record has kept it.</summary>
    public async ValueTask<IReadOnlyDictionary<string, string>?> FindMetadataAsync(
        FeedRecord record, CancellationToken token) =>
        record is { Kind: RecordKind.Added, IsDeleteMarker: false, Origin.Metadata: [var first, ..] text }
        && (first == '{' ? Encoding.UTF8.GetBytes(text) : await _shards.Cipher.DecryptAsync(text, token)) is { } json
            ? JsonSerializer.Deserialize<Dictionary<string, string>>(json)
            : null;

    internal static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException(error == MetadataError.NotUpgraded
                ? "The change feed needs all metadata replicas up and on this release."
                : $"The change feed cannot be changed now: {error}.");
        }
    }

    private async ValueTask<FeedCursor> CollectAsync(Func<int, ValueTask<FeedPosition>> find)
    {
        var positions = new FeedPosition[ShardCount];
        for (int shard = 0; shard < positions.Length; shard++)
        {
            positions[shard] = await find(shard);
        }

        return new FeedCursor([.. positions]);
    }

    private async ValueTask<FeedState> StateOfAsync(int shard, CancellationToken token)
    {
        var page = await ShardSet.RequireAsync(_shards.All[shard], new GetQuery(null, StateKeys.FeedState), token);
        return FeedCodec.State(page.FirstValue ?? throw new IOException("The change feed is off."));
    }

    /// <summary>The first row that ends at or after a sequence.</summary>
    private async ValueTask<ShardRow?> FindRowAsync(int shard, ulong sequence, CancellationToken token)
    {
        var query = new ScanQuery(null, StateKeys.FeedRow(sequence), StateKeys.FeedRowsEnd, Limit: 1);
        return (await ShardSet.RequireAsync(_shards.All[shard], query, token)).Rows is [var row] ? row : null;
    }

    private async ValueTask<bool> HasDueRowAsync(
        int shard, FeedState state, DateTimeOffset before, CancellationToken token) =>
        await FindRowAsync(shard, state.Tail.Sequence + 1, token) is { } oldest
        && FeedCodec.HeadOf(oldest.Value!.Value).Time < before
        && (await Readers.ListAsync(shard, token)).All(
            reader => reader.Position.Sequence >= StateKeys.FeedSequence(oldest.Key.Span));

    private async ValueTask<FeedPosition> SeekAsync(int shard, DateTimeOffset since, CancellationToken token)
    {
        var state = await StateOfAsync(shard, token);
        var (low, found) = (state.Tail.Sequence + 1, state.Head);
        for (ulong high = found.Sequence; low <= high;)
        {
            ulong middle = low + ((high - low) / 2);
            var row = await FindRowAsync(shard, middle, token);
            var head = row is { Value: { } value } ? FeedCodec.HeadOf(value) : default(RowHead?);
            if (head?.Time >= since)
            {
                (found, high) = (head.Value.Before, Math.Min(middle - 1, head.Value.Before.Sequence));
            }
            else
            {
                low = (row is { } older ? StateKeys.FeedSequence(older.Key.Span) : high) + 1;
            }
        }

        return found;
    }
}
