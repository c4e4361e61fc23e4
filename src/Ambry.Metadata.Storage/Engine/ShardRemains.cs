using System.Buffers.Binary;
using Ambry.Log;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The intact leaves and deltas of a torn file. Each row was true at some moment, but rows may be missing, repeated or
/// outdated. One caller at a time; its reads block.
/// </summary>
internal sealed class ShardRemains
{
    private readonly PageFile _file;
    private readonly List<(BlockKind Kind, int Id, LiteAddress Address)> _blocks = [];

    public ShardRemains(PageFile file, CancellationToken token)
    {
        _file = file;
        using var pages = new LitePages(file, mayBlock: true);
        for (uint page = 1; page < file.LengthBytes / PageFile.PageBytes; page++)
        {
            token.ThrowIfCancellationRequested();
            foreach (LiteAddress address in pages.DocumentsOn(page))
            {
                var payload = pages.ReadPayload(address);
                if (payload.Length >= SortedBlock.HeaderBytes
                    && ((BlockKind)payload[5], BinaryPrimitives.ReadInt32LittleEndian(payload[8..])) is var (kind, id)
                    && SortedBlock.IsIntact(payload, kind, id))
                {
                    _blocks.Add((kind, id, address));
                }
            }
        }

        Index = Read(BlockKind.Root)
            .Min(root => (long?)BinaryPrimitives.ReadInt64LittleEndian(root.Block.ValueAt(0).Span));
    }

    /// <summary>The flushed index when the root was copied; null if the root is lost.</summary>
    public long? Index { get; }

    /// <summary>Returns the rows of the leaves, older leaves first, and then those of the deltas.</summary>
    public IEnumerable<IReadOnlyList<ShardItem>> ReadRows()
    {
        Dictionary<string, ShardChange> deltas = ReadDeltas();
        foreach ((_, SortedBlock leaf) in Read(BlockKind.Leaf))
        {
            yield return leaf.With([], out _).FindAll(
                item => deltas.Count == 0 || !deltas.ContainsKey(Convert.ToBase64String(item.Key.Span)));
        }

        foreach (ShardChange[] some in deltas.Values.Where(change => change.Value is not null).Chunk(byte.MaxValue))
        {
            yield return Array.ConvertAll(some, change => new ShardItem(change.Key, change.Value!.Value));
        }
    }

    /// <summary>The last change of each key, among the deltas whose leaf was not rewritten since.</summary>
    private Dictionary<string, ShardChange> ReadDeltas()
    {
        var valid = DeltaLog.Collect(Read(BlockKind.DeltaIndex).Select(index => (index.Id, index.Block.ValueAt(0))))
            .Values.SelectMany(list => list).ToLookup(delta => delta.Block, delta => delta.Entry);
        Dictionary<string, ShardChange> changes = [];
        foreach ((int id, SortedBlock block) in Read(BlockKind.Deltas))
        {
            foreach (var (key, value) in valid[id].Where(entry => entry < block.Count).Select(entry => block[entry]))
            {
                changes[Convert.ToBase64String(key.Span)] =
                    new ShardChange(key, value.IsEmpty ? default(ReadOnlyMemory<byte>?) : value[1..]);
            }
        }

        return changes;
    }

    /// <exception cref="CorruptRecordException">The file has changed since the search.</exception>
    private IEnumerable<(int Id, SortedBlock Block)> Read(BlockKind kind)
    {
        using var pages = new LitePages(_file, mayBlock: true);
        foreach (var (_, id, address) in _blocks.Where(block => block.Kind == kind).OrderBy(block => block.Id))
        {
            yield return (id, SortedBlock.Decode(pages.ReadPayload(address).ToArray(), kind, id));
        }
    }
}
