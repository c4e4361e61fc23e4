using Ambry.Metadata.Feed;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Ends the feed of each restored shard with a record of the restore. Its sequence follows the clock, so it exceeds
/// those of the records that the backup lacks, and their cursors diverge.
/// </summary>
internal static class FeedRepair
{
    /// <summary>Leaves a million sequences for every millisecond.</summary>
    private const int SequenceBits = 20;

    public static async ValueTask RunAsync(
        IReadOnlyList<IShardState> shards, ReferenceRepair repair, DateTimeOffset now, CancellationToken token)
    {
        if (await shards[0].GetAsync(StateKeys.FeedState, token).ConfigureAwait(false) is null)
        {
            return;
        }

        ulong sequence = (ulong)now.ToUnixTimeMilliseconds() << SequenceBits;
        foreach (var shard in shards)
        {
            var context = await ReferenceRepair.BeginAsync(shard, token).ConfigureAwait(false);

            // The system shard is the newest, so the feed may have been enabled after this shard was read.
            var feed = await FeedBuffer.OpenAsync(context.Writes, token).ConfigureAwait(false)
                ?? FeedBuffer.Start(context.Writes, seed: sequence, now);
            feed.Add(new FeedRecord(RecordKind.Restored, new ChangeOrigin(ChangeCause.Other), now));
            feed.Flush(sequence);
            await repair.ApplyAsync(shard, context, token).ConfigureAwait(false);
        }
    }
}
