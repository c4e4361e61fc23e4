using Ambry.Log;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;

namespace Ambry.Metadata.Raft.Recovery;

/// <summary>
/// Builds the newest state of one shard that its files, the logs and a backup allow. The rules:
/// docs/adr/0149-salvage-keeps-every-intact-record.md. Used once.
/// </summary>
/// <param name="openScratch">Creates a second scratch copy.</param>
internal sealed class ShardSalvage(
    int shard, List<ShardCopy> files, List<CopiedLog> logs, IndexedBackup? backup, Func<StagedShard> openScratch)
{
    /// <summary>Names the source of the state.</summary>
    public string Source { get; private set; } = "";

    /// <summary>Whether the state is known to be that of one moment.</summary>
    public bool IsProven { get; private set; }

    /// <summary>Whether remains of a torn file were added to an older state.</summary>
    public bool IsMerged { get; private set; }

    /// <summary>The highest bucket id of that older state.</summary>
    public BucketId LastBucketBefore { get; private set; }

    public async ValueTask RunAsync(StagedShard target, CancellationToken token)
    {
        await FillAsync(target, token).ConfigureAwait(false);
        long reached = target.State.AppliedIndex;
        bool isShort = reached < logs.Max(log => log.EndOf(shard)) || logs.TrueForAll(log => log.IsMissing);
        var torn = files.Where(file => file.Index is null).Select(file => file.FindRemains(token))
            .Where(remains => remains.Index is null ? isShort : remains.Index > reached)
            .OrderBy(remains => remains.Index).ToList();
        if (torn.Count > 0)
        {
            await MergeAsync(target, torn, token).ConfigureAwait(false);
        }
    }

    private CopiedLog LogAfter(long index) => logs.MaxBy(log => log.ReachOf(shard, index))!;

    private long ReachOf(long index) => LogAfter(index).ReachOf(shard, index);

    /// <summary>Among equals, a log from its start and a backup come first: checksums cover all of them.</summary>
    private async ValueTask FillAsync(StagedShard target, CancellationToken token)
    {
        List<(string Name, long Index, bool IsProven, IAsyncEnumerable<IReadOnlyList<ShardItem>> Pages)> states =
            [("the log", 0, ReachOf(0) > 0 || files.Count == 0, AsyncEnumerable.Empty<IReadOnlyList<ShardItem>>())];
        if (backup is not null)
        {
            states.Add(("the backup", backup.IndexOf(shard), true, backup.ReadShardAsync(shard, token)));
        }

        states.AddRange(files.Where(file => file.Index is not null)
            .Select(file => (file.Name, file.Index!.Value, file.IsProven, file.ReadAsync(token))));
        foreach (var state in states.OrderByDescending(state => (ReachOf(state.Index), state.IsProven)))
        {
            try
            {
                await target.FillAsync(state.Pages, state.Index, token).ConfigureAwait(false);
            }
            catch (CorruptRecordException) when (files.Exists(file => file.Name == state.Name && file.Index is null))
            {
                continue;
            }

            await LogAfter(state.Index).ReplayAsync(shard, target.State, token).ConfigureAwait(false);
            (Source, IsProven) = (state.Name, state.IsProven && target.State.AppliedIndex > 0);
            return;
        }
    }

    private async ValueTask MergeAsync(StagedShard target, List<ShardRemains> torn, CancellationToken token)
    {
        var counter = await target.State.GetAsync(StateKeys.NextBucket, token).ConfigureAwait(false);
        LastBucketBefore = new BucketId(counter is { } stored ? (uint)StoredValues.Counter(stored) : 0);
        long index = Math.Max(target.State.AppliedIndex, torn[^1].Index ?? 0);
        bool replays = ReachOf(index) > index;
        await using var scratch = openScratch();
        await scratch.FillAsync(target.ReadAsync(token), target.State.AppliedIndex, token).ConfigureAwait(false);
        var merge = new RemainsMerge(scratch.State, replays ? index : null);
        foreach (var remains in torn)
        {
            await merge.RunAsync(remains, token).ConfigureAwait(false);
        }

        await target.FillAsync(scratch.ReadAsync(token), Math.Max(index, merge.NewestIndex), token)
            .ConfigureAwait(false);
        if (replays)
        {
            await LogAfter(index).ReplayAsync(shard, target.State, token).ConfigureAwait(false);
        }

        IsMerged = true;
    }
}
