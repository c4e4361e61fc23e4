using System.Text;
using Ambry.Bench.MetadataStore;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Bench.Feed;

/// <summary>
/// Writers and a reader that agree on every change in advance: change n is round n / keys of key n mod keys, and stores
/// its round as the size. A writer repeats a change until it is acknowledged. Each key has one writer.
/// </summary>
internal sealed class FeedLoad(ShardedMetadataStore store, BucketRecord bucket, int changes)
{
    private const int Writers = 256;
    private const int AttemptsMax = 600;

    private readonly int[] _rounds = new int[Math.Clamp(changes / 8, 1, 100_000)];
    private readonly Dictionary<ObjectKey, Guid> _model = [];
    private volatile FeedCursor? _end;

    public static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidOperationException(otherwise);
        }
    }

    public Task WriteAsync(CancellationToken token) => Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
    {
        for (int first = 0; first < changes; first += _rounds.Length)
        {
            for (int key = writer; key < _rounds.Length && first + key < changes; key += Writers)
            {
                await ChangeAsync(key, first / _rounds.Length, token);
            }
        }
    }));

    /// <summary>Lets <see cref="FollowAsync"/> return at this cursor.</summary>
    public void EndAt(FeedCursor end) => _end = end;

    public async Task FollowAsync(FeedCursor start, CancellationToken token)
    {
        ulong[] sequences = [.. start.Positions.Select(position => position.Sequence)];
        await foreach (var batch in store.Feed.ReadAllAsync(start, follows: true, token))
        {
            foreach (var record in batch.Records)
            {
                Require(record.Position.Sequence == ++sequences[record.Shard], "The sequences are not consecutive.");
                Replay(record);
            }

            if (_end is { } end && batch.After.Covers(end))
            {
                break;
            }
        }

        Require(_rounds.Sum() == changes, $"The feed has {_rounds.Sum()} records for {changes} changes.");
    }

    /// <summary>Returns the number of listed keys. Call it after <see cref="FollowAsync"/>.</summary>
    public async Task<int> CompareAsync(CancellationToken token)
    {
        var query = new VersionListQuery(default, default, default, null, 1000);
        int listed = 0;
        for (bool goesOn = true; goesOn;)
        {
            var page = await store.ListVersionsAsync(bucket, query, token);
            Require(page.Error == MetadataError.None, $"The listing fails: {page.Error}.");
            foreach (var item in page.Items)
            {
                var key = new ObjectKey(item.Key);
                Require(_model.Remove(key, out var id) && id == item.Version!.ReferenceId, $"{key} is listed wrongly.");
                query = query with { KeyMarker = item.Key };
            }

            (listed, goesOn) = (listed + page.Items.Count, page.IsTruncated);
        }

        Require(_model.Count == 0, $"The listing lacks {_model.Count} keys of the feed.");
        return listed;
    }

    private static bool IsDelete(int key, int round) => round > 0 && (key + round) % 4 == 0;

    private async Task ChangeAsync(int key, int round, CancellationToken token)
    {
        var name = new ObjectKey(Encoding.ASCII.GetBytes($"{key:d6}"));
        var version = MetadataKeys.Version(((long)round * _rounds.Length) + key) with { SizeBytes = round };
        for (int attempt = 1; ; attempt++)
        {
            var result = IsDelete(key, round)
                ? await store.DeleteObjectAsync(bucket, name, default, null, token)
                : await store.CommitObjectAsync(bucket, name, version, default, token);

            // An attempt with an unknown outcome may have deleted the key.
            if (result.Error is MetadataError.None or MetadataError.NoSuchKey)
            {
                return;
            }

            Require(attempt < AttemptsMax, $"A change of {name} keeps failing: {result.Error}.");
            await Task.Delay(TimeSpan.FromMilliseconds(100), token);
        }
    }

    private void Replay(FeedRecord record)
    {
        int key = int.Parse(record.Key.Span);
        int round = _rounds[key]++;
        var expected = IsDelete(key, round) ? (RecordKind.Removed, round - 1L) : (RecordKind.Added, (long)round);
        if ((record.Kind, record.SizeBytes) != expected)
        {
            throw new InvalidOperationException($"Key {key} has {(record.Kind, record.SizeBytes)}, not {expected}.");
        }

        _model[record.Key] = record.ReferenceId;
        if (record.Kind == RecordKind.Removed)
        {
            _model.Remove(record.Key);
        }
    }
}
