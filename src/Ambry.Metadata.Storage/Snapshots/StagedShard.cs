using System.Runtime.CompilerServices;
using Ambry.Disks;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// A scratch copy of one shard, to which a restore applies the rest of a replica's log. The replica itself stays as it
/// is. Dispose removes the copy. One caller at a time.
/// </summary>
internal sealed class StagedShard(IDisk disk, string folder, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private ShardEngine? _engine;

    public IShardState State => _engine ?? throw new InvalidOperationException("Not filled.");

    /// <summary>A time up to which the copy has every write.</summary>
    public DateTimeOffset CompleteUntil { get; set; }

    public bool IsFromBackup { get; set; }

    public static async IAsyncEnumerable<IReadOnlyList<ShardItem>> PagesOfAsync(
        IShardSnapshot snapshot, [EnumeratorCancellation] CancellationToken token)
    {
        ReadOnlyMemory<byte> after = default;
        while (await snapshot.ReadAsync(after, BackupFormat.PageBytes, token).ConfigureAwait(false)
            is { Count: > 0 } page)
        {
            yield return page;
            after = page[^1].Key;
        }
    }

    /// <summary>Replaces the copy with the state at an index.</summary>
    public async ValueTask FillAsync(
        IAsyncEnumerable<IReadOnlyList<ShardItem>> pages, long index, CancellationToken token)
    {
        await DisposeAsync().ConfigureAwait(false);
        var options = ShardEngineOptions.For(1, new MetadataOptions());
        await using (var import = await ShardImport.BeginAsync(disk, folder, options, logger, token)
            .ConfigureAwait(false))
        {
            await foreach (var page in pages.ConfigureAwait(false))
            {
                await import.AppendAsync(page, token).ConfigureAwait(false);
            }

            await import.CompleteAsync(index, token).ConfigureAwait(false);
        }

        var log = new ReplayLog(index + 1, static _ => ValueTask.CompletedTask);
        _engine = await ShardEngine.OpenAsync(disk, folder, options, log, time, logger, token).ConfigureAwait(false);
    }

    public async IAsyncEnumerable<IReadOnlyList<ShardItem>> ReadAsync([EnumeratorCancellation] CancellationToken token)
    {
        await using var snapshot = await _engine!.TakeAsync(token).ConfigureAwait(false);
        await foreach (var page in PagesOfAsync(snapshot, token).ConfigureAwait(false))
        {
            yield return page;
        }
    }

    /// <summary>The time of the newest version, but at least the given one. Log entries have no time.</summary>
    public async ValueTask<DateTimeOffset> FindLastWriteAsync(DateTimeOffset least, CancellationToken token)
    {
        var now = time.GetUtcNow();
        var (from, to) = (StateKeys.Table(StateKeys.ObjectTable), StateKeys.Table(StateKeys.ObjectTable + 1));
        await foreach (var row in ReferenceRepair.WalkAsync(new WriteSet(State), from, to, token).ConfigureAwait(false))
        {
            var written = StoredValues.Version(row.Value).LastModified;
            least = written > least && written <= now ? written : least;
        }

        return least;
    }

    public async ValueTask DisposeAsync()
    {
        if (_engine is { } engine)
        {
            _engine = null;
            await engine.DisposeAsync().ConfigureAwait(false);
            await new ShardFiles(disk, folder, 0).RemoveAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }
}
