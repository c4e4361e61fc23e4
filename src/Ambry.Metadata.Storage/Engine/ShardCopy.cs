using System.Runtime.CompilerServices;
using Ambry.Disks;
using Ambry.Log;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>Reads the files of a shard that may have been copied while they were written. Changes nothing.</summary>
internal sealed class ShardCopy : IAsyncDisposable
{
    private readonly EngineThread _thread;
    private readonly PageFile _pages;
    private LeafStore? _store;
    private LeafDirectory? _directory;

    private ShardCopy(IDisk disk, string name, PageFile pages)
    {
        (Name, _pages) = (name, pages);
        _thread = new EngineThread(disk, $"copy {name}", queueMax: 1, static () => false);
    }

    public string Name { get; }

    /// <summary>The index of the state; null if the file is torn or damaged, and has only remains.</summary>
    public long? Index => _store?.FlushedIndex;

    /// <summary>Whether a <see cref="CommitStamp"/> proves that the file is that of one commit.</summary>
    public bool IsProven { get; private set; }

    /// <summary>Returns null if the folder has no shard, or an empty or unfinished one.</summary>
    public static async ValueTask<ShardCopy?> OpenAsync(IDisk disk, string folder, CancellationToken token)
    {
        var files = new ShardFiles(disk, folder, 0);
        if (!files.Exists || files.IsHalfMade)
        {
            return null;
        }

        (PageFile pages, bool? isWhole) = await files.OpenToReadAsync(token).ConfigureAwait(false);
        var copy = new ShardCopy(disk, files.Name, pages) { IsProven = isWhole == true };
        if (pages.LengthBytes == 0)
        {
            await copy.DisposeAsync().ConfigureAwait(false);
            return null;
        }

        if (isWhole != false)
        {
            await copy._thread.RunAsync(copy.TryLoad, CancellationToken.None).ConfigureAwait(false);
        }

        return copy;
    }

    /// <summary>Reads the state at <see cref="Index"/>, in key order.</summary>
    /// <exception cref="CorruptRecordException">A leaf is damaged. The file then has only remains.</exception>
    public async IAsyncEnumerable<IReadOnlyList<ShardItem>> ReadAsync([EnumeratorCancellation] CancellationToken token)
    {
        ReadOnlyMemory<byte> last = default;
        foreach (LeafRef leaf in _directory!.Pages.SelectMany(page => page.Leaves))
        {
            List<ShardItem> items = await _thread.RunAsync(() => Load(leaf, last), token).ConfigureAwait(false);
            last = items is [.., var newest] ? newest.Key : last;
            yield return items;
        }
    }

    /// <summary>Finds the intact documents on all pages, without LiteDB's index and without the directory.</summary>
    public ShardRemains FindRemains(CancellationToken token) => new(_pages, token);

    public async ValueTask DisposeAsync()
    {
        await _thread.RunAsync(CloseStore, CancellationToken.None).ConfigureAwait(false);
        await _thread.StopAsync().ConfigureAwait(false);
        _pages.Dispose();
    }

    private bool TryLoad()
    {
        try
        {
            _store = LeafStore.Open(_pages, out _directory);
            return true;
        }
        catch (Exception fault) when (ShardOpener.IsDamage(fault))
        {
            return false;
        }
    }

    private List<ShardItem> Load(LeafRef leaf, ReadOnlyMemory<byte> after)
    {
        try
        {
            List<ShardItem> items = _store!.Reader.Load(leaf).With([], out _);
            LeafStore.Require(items is [] || ByteOrder.Compare(after, items[0].Key) < 0, "Two leaves overlap.");
            return items;
        }
        catch (Exception fault) when (ShardOpener.IsDamage(fault))
        {
            CloseStore();
            throw new CorruptRecordException($"{Name} is damaged: {fault.Message}");
        }
    }

    private bool CloseStore()
    {
        (LeafStore? store, _store) = (_store, null);
        try
        {
            store?.Dispose();
            return true;
        }
        catch (Exception fault) when (ShardOpener.IsDamage(fault))
        {
            // LiteDB repeats the fault of a damaged file when it stops.
            return false;
        }
    }
}
