using System.Runtime.ExceptionServices;
using Ambry.Disks;
using Ambry.Metadata.Cuts;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Makes a cut: holds all shards, resumes them, and spools their snapshots. If every shard was unchanged from its hold
/// to its resumption, all snapshots were current between the last hold and the first resumption. See ADR 0175. Thread
/// safe.
/// </summary>
/// <param name="holdAsync">Throws <see cref="SnapshotLostException"/> if another attempt may succeed.</param>
internal sealed class ShardCutter(
    int shardCount, Func<int, CancellationToken, ValueTask<IShardHold>> holdAsync, TimeProvider time, ILogger logger)
{
    /// <summary>After so many cuts in which a shard changed, the last one is accepted as inexact.</summary>
    public const int ChangedMax = 3;

    /// <summary>Enough for an election.</summary>
    private const int AttemptsMax = 8;

    /// <summary>One page of every shard. A reader of the cut has as much in memory.</summary>
    private const int RoundBytes = 16 << 20;

    private const int PageBytesMax = 256 << 10;

    /// <summary>Finds each shard's leader, so that no shard is paused while another has none.</summary>
    public Func<int, CancellationToken, ValueTask>? PrepareAsync { get; init; }

    /// <summary>Waits before the next attempt; receives the number of the failed one, from 0.</summary>
    public Func<int, CancellationToken, Task>? PauseAsync { get; init; }

    /// <inheritdoc cref="IMetadataCuts.CutAsync"/>
    public async ValueTask<MetadataCut> CutAsync(IDisk disk, string spool, CancellationToken token)
    {
        for (int attempt = 0, changed = 0; ; attempt++)
        {
            var holds = new IShardHold?[shardCount];
            try
            {
                var (moment, isExact) = await HoldAsync(holds, token);
                if (isExact || ++changed == ChangedMax || attempt + 1 == AttemptsMax)
                {
                    return new MetadataCut(await SpoolAsync(holds, new(disk, spool), token), moment, isExact);
                }

                SnapshotLog.CutRepeated(logger, "a shard changed during the pause");
            }
            catch (Exception lost) when (lost is SnapshotLostException or ObjectDisposedException)
            {
                if (attempt + 1 == AttemptsMax)
                {
                    throw new IOException($"The metadata cannot be read at one moment: {lost.Message}", lost);
                }

                SnapshotLog.CutRepeated(logger, lost.Message);
            }
            finally
            {
                await ForAllAsync(shard => holds[shard]?.DisposeAsync() ?? default);
            }

            await (PauseAsync?.Invoke(attempt, token) ?? Task.CompletedTask);
        }
    }

    private async Task<(DateTimeOffset Moment, bool IsExact)> HoldAsync(IShardHold?[] holds, CancellationToken token)
    {
        await ForAllAsync(shard => PrepareAsync?.Invoke(shard, token) ?? default);
        await ForAllAsync(async shard => holds[shard] = await holdAsync(shard, token));
        DateTimeOffset moment = time.GetUtcNow();
        bool[] unchanged = new bool[shardCount];
        await ForAllAsync(async shard => unchanged[shard] = await holds[shard]!.ResumeAsync(token));
        return (moment, unchanged.All(isUnchanged => isUnchanged));
    }

    /// <summary>Reads the shards in turns, so that no remote snapshot expires while it waits.</summary>
    private async Task<CutSpool> SpoolAsync(IShardHold?[] holds, CutSpool spool, CancellationToken token)
    {
        int pageBytes = Math.Min(RoundBytes / shardCount, PageBytesMax);
        var turns = new Queue<(int Shard, ReadOnlyMemory<byte> After)>(
            Enumerable.Range(0, shardCount).Select(shard => (shard, CutSpool.StartOf(shard))));
        while (turns.TryDequeue(out var turn))
        {
            var page = await holds[turn.Shard]!.ReadAsync(turn.After, pageBytes, token);
            if (await spool.AddAsync(turn.Shard, page, token))
            {
                turns.Enqueue((turn.Shard, page[^1].Key));
            }
        }

        return spool;
    }

    /// <summary>Waits for all calls. Of several faults it throws one that no further attempt can mend.</summary>
    private async Task ForAllAsync(Func<int, ValueTask> call)
    {
        Exception? fault = null;
        foreach (Task running in Enumerable.Range(0, shardCount).Select(async shard => await call(shard)).ToList())
        {
            try
            {
                await running;
            }
            catch (Exception next) when (next is IOException or ObjectDisposedException or OperationCanceledException)
            {
                fault = fault is null or SnapshotLostException ? next : fault;
            }
        }

        if (fault is not null)
        {
            ExceptionDispatchInfo.Throw(fault);
        }
    }
}
