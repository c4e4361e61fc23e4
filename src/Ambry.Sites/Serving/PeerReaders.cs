using System.Collections.Concurrent;
using Ambry.Metadata.Feed;
using Ambry.Sites.Group;

namespace Ambry.Sites.Serving;

/// <summary>
/// Stores how far each peer has merged this site's feed, in a named reader that keeps the later records. Thread safe.
/// </summary>
internal sealed class PeerReaders(SiteServices services)
{
    private static readonly TimeSpan StorePause = TimeSpan.FromSeconds(1);

    /// <summary>The note of a reader whose site may lack anything before its position.</summary>
    private static readonly byte[] Comparing = [1];

    private readonly ConcurrentDictionary<int, (long At, string Cursor)> _stored = [];

    public static string NameOf(SiteMember peer) =>
        FormattableString.Invariant($"{FeedReader.SitePrefix}{peer.Number}");

    public ValueTask BeginComparisonAsync(SiteMember peer, FeedCursor heads, CancellationToken token)
    {
        _stored.TryRemove(peer.Number, out _);
        return StoreAsync(peer, heads, Comparing, token);
    }

    /// <summary>Skips a report that follows another closely. The peer repeats it with every pull.</summary>
    public async ValueTask ReportAsync(SiteMember peer, string cursor, CancellationToken token)
    {
        if (_stored.TryGetValue(peer.Number, out var last)
            && services.Time.GetElapsedTime(last.At) < (last.Cursor == cursor ? 30 * StorePause : StorePause))
        {
            return;
        }

        await StoreAsync(peer, FeedCursor.TryParse(cursor)!, [], token);
        _stored[peer.Number] = (services.Time.GetTimestamp(), cursor);
    }

    /// <summary>
    /// The sequence in each shard through which a peer has merged everything; null during a comparison.
    /// </summary>
    public async ValueTask<FeedCursor?> FindMergedAsync(SiteMember peer, CancellationToken token)
    {
        var positions = new FeedPosition[services.Feed.ShardCount];
        for (int shard = 0; shard < positions.Length; shard++)
        {
            if (await services.Feed.Readers.FindAsync(shard, NameOf(peer), token) is not { Note.IsEmpty: true } reader)
            {
                return null;
            }

            positions[shard] = reader.Position;
        }

        return new FeedCursor([.. positions]);
    }

    /// <summary>The records that a peer has not confirmed.</summary>
    public async ValueTask<FeedBacklog> MeasureAsync(SiteMember peer, CancellationToken token)
    {
        FeedBacklog backlog = default;
        for (int shard = 0; shard < services.Feed.ShardCount; shard++)
        {
            var reader = await services.Feed.Readers.FindAsync(shard, NameOf(peer), token);
            backlog += await services.Feed.MeasureAsync(shard, reader?.Position.Sequence, token);
        }

        return backlog;
    }

    private async ValueTask StoreAsync(SiteMember peer, FeedCursor cursor, byte[] note, CancellationToken token) =>
        await Task.WhenAll(cursor.Positions.Select(async (position, shard) =>
        {
            var stored = await services.Feed.Readers.FindAsync(shard, NameOf(peer), token);
            var next = (stored ?? new FeedReader(NameOf(peer), position)) with { Position = position, Note = note };
            if ((stored?.Position != position || stored.Note.Length != note.Length)
                && await services.Feed.Readers.TakeAsync(shard, next, token) is null)
            {
                throw new IOException("another gateway stores the same site's progress");
            }
        }));
}
