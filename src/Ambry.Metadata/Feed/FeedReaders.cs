using Ambry.Metadata.Operations;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>
/// The named readers of the feed. A change returns null or false if the stored reader has another generation than the
/// given one, and throws an <see cref="IOException"/> for every other fault. Thread safe.
/// </summary>
public sealed class FeedReaders
{
    private readonly ShardSet _shards;
    private readonly TimeProvider _time;

    internal FeedReaders(ShardSet shards, TimeProvider time) => (_shards, _time) = (shards, time);

    public async ValueTask<FeedReader?> FindAsync(int shard, string name, CancellationToken token)
    {
        var query = new GetQuery(null, StateKeys.FeedReader(name));
        var page = await ShardSet.RequireAsync(_shards.All[shard], query, token);
        return page.FirstValue is { } stored ? FeedCodec.Reader(stored) : null;
    }

    public async ValueTask<IReadOnlyList<FeedReader>> ListAsync(int shard, CancellationToken token)
    {
        List<FeedReader> readers = [];
        for (ReadOnlyMemory<byte> from = StateKeys.FeedRowsEnd; !from.IsEmpty;)
        {
            var query = new ScanQuery(null, from, StateKeys.FeedReadersEnd, FeedReader.CountMax + 1);
            var page = await ShardSet.RequireAsync(_shards.All[shard], query, token);
            readers.AddRange(page.Rows.Select(row => FeedCodec.Reader(row.Value!.Value)));
            from = page.IsTruncated ? (byte[])[.. page.Rows[^1].Key.Span, 0] : default;
        }

        return readers;
    }

    /// <summary>Creates or replaces a reader under a new generation, and returns it with that.</summary>
    public async ValueTask<FeedReader?> TakeAsync(int shard, FeedReader reader, CancellationToken token) =>
        await ChangeAsync(shard, new SetReaderCommand(reader, ReaderChange.Take), token) is { } generation
            ? reader with { Generation = generation }
            : null;

    public async ValueTask<bool> AdvanceAsync(int shard, FeedReader reader, CancellationToken token) =>
        await ChangeAsync(shard, new SetReaderCommand(reader, ReaderChange.Advance), token) is not null;

    /// <summary>Creates a reader at a cursor in the shards that lack it.</summary>
    public ValueTask EnsureAsync(string name, FeedCursor start, CancellationToken token) => ChangeAllAsync(
        name,
        (shard, stored) => stored is null ? new(new FeedReader(name, start.Positions[shard]), ReaderChange.Take) : null,
        token);

    /// <summary>Moves a reader back to a cursor. It never skips, so it stays in a shard where it is behind.</summary>
    public ValueTask RewindAsync(string name, FeedCursor to, CancellationToken token) => ChangeAllAsync(
        name,
        (shard, stored) => Reset(stored?.Position.Sequence < to.Positions[shard].Sequence
            ? stored with { Note = default }
            : (stored ?? new FeedReader(name, default)) with { Position = to.Positions[shard], Note = default }),
        token);

    /// <summary>Replaces a reader's note in some shards, where its worker then starts anew.</summary>
    /// <param name="change">Returns null to leave a shard alone.</param>
    public ValueTask ChangeNotesAsync(string name, Func<int, FeedReader, byte[]?> change, CancellationToken token) =>
        ChangeAllAsync(
            name,
            (shard, stored) =>
                stored is not null && change(shard, stored) is { } note ? Reset(stored with { Note = note }) : null,
            token);

    /// <summary>Removes a reader from all shards that have it.</summary>
    public ValueTask RemoveAsync(string name, CancellationToken token) =>
        ChangeAllAsync(name, (_, stored) => stored is null ? null : new(stored, ReaderChange.Remove), token);

    /// <summary>Leaves the present worker two of its checks to notice, so that no second one runs beside it.</summary>
    private SetReaderCommand Reset(FeedReader reader) =>
        new(reader with { LeaseEnd = _time.GetUtcNow().AddSeconds(2) }, ReaderChange.Take);

    private async ValueTask ChangeAllAsync(
        string name, Func<int, FeedReader?, SetReaderCommand?> decide, CancellationToken token)
    {
        // A reader gets a new generation only with a claim, so few attempts meet one.
        const int AttemptsMax = 8;
        for (int shard = 0; shard < _shards.Count; shard++)
        {
            for (int attempt = 1;
                decide(shard, await FindAsync(shard, name, token)) is { } command
                && await ChangeAsync(shard, command, token) is null;
                attempt++)
            {
                ChangeFeed.Require(attempt < AttemptsMax ? MetadataError.None : MetadataError.Busy);
            }
        }
    }

    private async ValueTask<ulong?> ChangeAsync(int shard, SetReaderCommand command, CancellationToken token)
    {
        var outcome = await _shards.SubmitAsync(_shards.All[shard], command, token);
        if (outcome.Error == MetadataError.TooLarge)
        {
            throw new IOException($"The change feed has {FeedReader.CountMax} named readers already.");
        }

        ChangeFeed.Require(outcome.Error == MetadataError.PreconditionFailed ? MetadataError.None : outcome.Error);
        return outcome.Error == MetadataError.None ? outcome.Number : null;
    }
}
