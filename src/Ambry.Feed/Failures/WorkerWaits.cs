using Ambry.Feed.Delivery;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Failures;

/// <summary>
/// Lets a skip wait for a target's workers, which store their queues and notice a change only once a second. A worker
/// that does neither within the limit is not running. One caller at a time.
/// </summary>
internal sealed class WorkerWaits(FeedServices services, string target)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    // The generation that a change gave the reader of each shard. The next worker's claim replaces it.
    private readonly Dictionary<int, ulong?> _changed = [];

    // For each shard, tells the sequences that its stored reader has not finished.
    private readonly Dictionary<int, Func<ulong, bool>> _unfinished = [];

    /// <summary>
    /// Whether a worker will meet a record again, as after a crash. It reads each shard's reader once, and an old
    /// answer errs only towards true.
    /// </summary>
    public async Task<bool> MayRepeatAsync(int shard, ulong sequence, CancellationToken token)
    {
        if (!_unfinished.ContainsKey(shard) && shard >= 0 && shard < services.Feed.ShardCount
            && await services.Feed.Readers.FindAsync(shard, target, token) is { } reader)
        {
            var note = QueueNote.Of(reader);
            var queued = note.ListEntries().Select(entry => entry.Sequence).ToHashSet();
            _unfinished[shard] = one => one > note.Read.Sequence || queued.Contains(one);
        }

        // A letter from before a restore, or from another site, may name a record that this feed lacks.
        return _unfinished.GetValueOrDefault(shard)?.Invoke(sequence) == true
            && sequence <= (await services.Feed.GetHeadAsync(token)).Positions[shard].Sequence;
    }

    /// <summary>Waits until the stored queues show the outcome of a first attempt at each record so far.</summary>
    public async Task AwaitStoredAsync(CancellationToken token)
    {
        var head = (await services.Feed.GetHeadAsync(token)).Positions;
        await AwaitAsync(Enumerable.Range(0, services.Feed.ShardCount), IsStored, token);

        bool IsStored(int shard, FeedReader reader) =>
            QueueNote.Of(reader) is var note && note.Read.Sequence >= head[shard].Sequence
            && note.ListEntries().All(entry => entry.Cause is not null || entry.Sequence > head[shard].Sequence);
    }

    public async Task NoteChangeAsync(int shard, CancellationToken token) =>
        _changed[shard] = (await services.Feed.Readers.FindAsync(shard, target, token))?.Generation;

    /// <summary>Waits until no worker has a skipped item, which it could send or store as a letter again.</summary>
    public async Task AwaitRestartsAsync(CancellationToken token)
    {
        await AwaitAsync(_changed.Keys, (shard, reader) => reader.Generation != _changed[shard], token);
        _changed.Clear();
    }

    private async Task AwaitAsync(IEnumerable<int> shards, Func<int, FeedReader, bool> isMet, CancellationToken token)
    {
        long began = services.Time.GetTimestamp();
        foreach (int shard in shards)
        {
            while (await services.Feed.Readers.FindAsync(shard, target, token) is { } reader && !isMet(shard, reader)
                && services.Time.GetElapsedTime(began) < Limit)
            {
                services.Activity.Note();
                await Task.Delay(Poll, services.Time, token);
            }
        }
    }
}
