using System.Buffers.Binary;
using Ambry.Log;
using Ambry.Protocol;
using LiteDB;
using LiteDB.Engine;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// The LiteDB file of one shard: leaves, deltas, directory pages and the root, each a document <c>{_id, p: bytes}</c>.
/// Every call, including opening, comes from the engine's thread: LiteDB's page cache is unsafe even for two
/// readers, and its locks belong to threads. LiteDB's own durability is not used: what it writes is staged in the
/// <see cref="PageFile"/>.
/// </summary>
internal sealed class LeafStore : IDisposable
{
    public const string Leaves = "leaf";

    private const string Directory = "directory";
    private const string Root = "root";
    private const string PinnedLeaves = "held";
    private const string Payload = "p";
    private const int RootId = 1;
    private const int RootBytes = 16;

    private readonly ScratchStream _scratch = new();

    // Created once, with the id as a parameter. LiteDB parses an expression on every use, takes a millisecond to
    // compile each new one, and never frees the code.
    private readonly BsonExpression _byId = CreateIdFilter();
    private readonly LiteEngine _lite;

    private LeafStore(PageFile pages)
    {
        _lite = new LiteEngine(new EngineSettings
        {
            DataStream = new PageStream(pages),
            LogStream = _scratch,
            // Never collate by culture or case. S3 keys are stored as bytes, but LiteDB's own names use this setting.
            Collation = Collation.Binary,
        });
        _ = LitePageCache.TryShrink(_lite);
        _lite.Pragma(Pragmas.CHECKPOINT, 0);
        Deltas = new DeltaLog(this);
        Reader = new LeafReader(pages, this);
    }

    public DeltaLog Deltas { get; }

    public LeafReader Reader { get; }

    /// <summary>The index of the last log entry that the documents reflect.</summary>
    public long FlushedIndex { get; private set; }

    public int NextLeafId { get; private set; } = 1;

    public int NextDirectoryId { get; private set; } = 1;

    /// <summary>The leaves that the last commit before opening listed as pinned.</summary>
    public IReadOnlyList<int> PinnedAtOpening { get; private set; } = [];

    /// <summary>Documents fetched by a query since opening.</summary>
    public long Queries { get; private set; }

    /// <summary>Opens the state in the page file, or makes an empty one.</summary>
    public static LeafStore Open(PageFile pages, out LeafDirectory directory)
    {
        var isNew = pages.LengthBytes == 0;
        var store = new LeafStore(pages);
        try
        {
            directory = isNew ? store.Create() : store.Load();
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="LocalMetadataStore.PreloadCode"/>
    public static void PreloadCode()
    {
        _ = CreateIdFilter();
        using MemoryStream data = new(), log = new();
        using var lite = new LiteEngine(
            new EngineSettings { DataStream = data, LogStream = log, Collation = Collation.Binary });
        lite.Upsert(Root, [new BsonDocument { ["_id"] = RootId }], BsonAutoId.Int32);
    }

    public int TakeLeafId() => NextLeafId++;

    public int TakeDirectoryId() => NextDirectoryId++;

    /// <exception cref="CorruptRecordException">The document is missing.</exception>
    public byte[] Read(string collection, BsonValue id)
    {
        Queries++;
        _byId.Parameters["0"] = id;
        using var reader = _lite.Query(collection, new Query { Where = { _byId } });
        return reader.Read() && reader.Current.AsDocument[Payload] is { IsBinary: true } payload
            ? payload.AsBinary
            : throw new CorruptRecordException($"Document {id.RawValue} of {collection} is missing or malformed.");
    }

    /// <summary>Returns the payloads of a collection in the order of their ids.</summary>
    public IEnumerable<byte[]> ReadAll(string collection)
    {
        using var reader = _lite.Query(collection, new Query());
        while (reader.Read())
        {
            yield return reader.Current.AsDocument[Payload].AsBinary;
        }
    }

    public void Write(string collection, BsonValue id, byte[] payload) =>
        _lite.Upsert(collection, [new BsonDocument { ["_id"] = id, [Payload] = payload }], BsonAutoId.Int32);

    public void Delete(string collection, BsonValue id) => _lite.Delete(collection, [id]);

    public void Begin() => Invariant.Check(_lite.BeginTrans());

    public void Commit() => Invariant.Check(_lite.Commit());

    public void WriteLeaf(int id, byte[] run) => Write(Leaves, id, run);

    public void DeleteLeaf(int id) => _lite.Delete(Leaves, [new BsonValue(id)]);

    /// <summary>Records a replaced leaf that a snapshot pins, so that it cannot leak.</summary>
    public void PinLeaf(int id) => _lite.Upsert(PinnedLeaves, [new BsonDocument { ["_id"] = id }], BsonAutoId.Int32);

    /// <summary>Deletes a leaf that was pinned.</summary>
    public void DropPinnedLeaf(int id)
    {
        DeleteLeaf(id);
        _lite.Delete(PinnedLeaves, [new BsonValue(id)]);
    }

    public void DeleteDirectoryPage(int id) => _lite.Delete(Directory, [new BsonValue(id)]);

    public void WriteDirectoryPage(DirectoryPage page)
    {
        var items = new ShardItem[page.Leaves.Length];
        for (var i = 0; i < items.Length; i++)
        {
            var id = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(id, page.Leaves[i].Id);
            items[i] = new ShardItem(page.Leaves[i].LowerBound, id);
        }

        Write(Directory, page.Id, SortedBlockWriter.Encode(BlockKind.Directory, page.Id, items));
    }

    /// <summary>Records the flushed index. This is the last write of a flush.</summary>
    public void WriteRoot(long flushedIndex)
    {
        var value = new byte[RootBytes + DeltaLog.RootBytes];
        BinaryPrimitives.WriteInt64LittleEndian(value, flushedIndex);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(8), NextLeafId);
        BinaryPrimitives.WriteInt32LittleEndian(value.AsSpan(12), NextDirectoryId);
        Deltas.WriteRoot(value.AsSpan(RootBytes));

        // Releases that know no deltas refuse the longer root.
        if (Deltas.IsAbsent)
        {
            value = value[..RootBytes];
        }

        Write(Root, RootId, SortedBlockWriter.Encode(BlockKind.Root, RootId, [new ShardItem(default, value)]));
        FlushedIndex = flushedIndex;
    }

    /// <summary>
    /// Checkpoints LiteDB's log into the staged pages once it reaches a size, which bounds the stall.
    /// </summary>
    public void CheckpointAbove(long logBytes)
    {
        if (_scratch.Length > logBytes)
        {
            Checkpoint();
        }
    }

    /// <summary>
    /// All committed transactions are in the staged pages afterwards; LiteDB waits for its own log writer first.
    /// </summary>
    public void Checkpoint() => _lite.Checkpoint();

    public void Dispose() => _lite.Dispose();

    private static BsonExpression CreateIdFilter() => BsonExpression.Create("$._id = @0", new BsonValue(0));

    private LeafDirectory Create()
    {
        var leaf = new LeafRef(TakeLeafId(), default);
        var page = new DirectoryPage(TakeDirectoryId(), [leaf]);
        Begin();
        WriteLeaf(leaf.Id, SortedBlockWriter.Encode(BlockKind.Leaf, leaf.Id, []));
        WriteDirectoryPage(page);
        WriteRoot(0);
        Commit();
        return new LeafDirectory([page]);
    }

    private LeafDirectory Load()
    {
        var root = SortedBlock.Decode(Read(Root, RootId), BlockKind.Root, RootId);
        var value = root.Count == 1 ? root.ValueAt(0).Span : default;
        Require(value.Length is RootBytes or RootBytes + DeltaLog.RootBytes, "The root document has another layout.");
        FlushedIndex = BinaryPrimitives.ReadInt64LittleEndian(value);
        NextLeafId = BinaryPrimitives.ReadInt32LittleEndian(value[8..]);
        NextDirectoryId = BinaryPrimitives.ReadInt32LittleEndian(value[12..]);

        var pages = new List<DirectoryPage>();
        using (var reader = _lite.Query(Directory, new Query()))
        {
            while (reader.Read())
            {
                pages.Add(DecodeDirectoryPage(reader.Current.AsDocument));
            }
        }

        PinnedAtOpening = LoadPinned();
        pages.Sort((left, right) => ByteOrder.Compare(left.LowerBound, right.LowerBound));
        var leaves = RequireWhole(pages);
        if (value.Length > RootBytes)
        {
            Deltas.Load(value[RootBytes..], leaves);
        }

        Reader.OnCommitted(leaves);
        return new LeafDirectory([.. pages]);
    }

    private List<int> LoadPinned()
    {
        var pinned = new List<int>();
        using var reader = _lite.Query(PinnedLeaves, new Query());
        while (reader.Read())
        {
            pinned.Add(reader.Current.AsDocument["_id"].AsInt32);
        }

        return pinned;
    }

    private static DirectoryPage DecodeDirectoryPage(BsonDocument document)
    {
        var id = document["_id"].AsInt32;
        var run = SortedBlock.Decode(document[Payload].AsBinary, BlockKind.Directory, id);
        var leaves = new LeafRef[run.Count];
        for (var i = 0; i < leaves.Length; i++)
        {
            var item = run[i];
            Require(item.Value.Length == sizeof(int), "A directory document has another layout.");
            leaves[i] = new LeafRef(BinaryPrimitives.ReadInt32LittleEndian(item.Value.Span), item.Key);
        }

        Require(leaves.Length > 0, "A directory document is empty.");
        return new DirectoryPage(id, leaves);
    }

    /// <summary>
    /// Detects a lost or stale directory document: checks the first bound, the order, and that no leaf is listed twice.
    /// </summary>
    private static Dictionary<int, LeafRef> RequireWhole(List<DirectoryPage> pages)
    {
        Require(pages.Count > 0 && pages[0].LowerBound.IsEmpty, "The directory does not begin.");
        var byId = new Dictionary<int, LeafRef>();
        LeafRef? previous = null;
        foreach (var leaf in pages.SelectMany(page => page.Leaves))
        {
            Require(byId.TryAdd(leaf.Id, leaf), "The directory names a leaf twice.");
            Require(
                previous is null || ByteOrder.Compare(previous.LowerBound, leaf.LowerBound) < 0,
                "The directory is out of order.");
            previous = leaf;
        }

        return byId;
    }

    public static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new CorruptRecordException(message);
        }
    }
}
