using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Store;
using Microsoft.Extensions.Logging;

namespace Ambry.Replication;

/// <summary>
/// The file in a store's folder that persists tokens and gaps. Losing it loses no data: everything is pulled again,
/// which also finds every gap. A missing or damaged file, or one of a replaced store, therefore reads as empty. Not
/// thread safe: one replication worker.
/// </summary>
public sealed class TokenFile(
    IDisk disk, string folder, BlobStore store, ILogger logger, string name = TokenFile.FileName)
{
    public const string FileName = "replica.tokens";

    /// <summary>A staged replica's tokens are those of other stores than its later peers on the same nodes.</summary>
    public const string StagedFileName = "recoding.tokens";

    private readonly string _path = $"{folder}/{name}";
    private ReplicaTokens? _written;

    /// <summary>Loads the tokens. The result has no peers if the file is unusable.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public async ValueTask<ReplicaTokens> LoadAsync(CancellationToken token)
    {
        var none = new ReplicaTokens(store.IncarnationId, []);
        if (!await disk.HasValidFileAsync(_path, token))
        {
            return none;
        }

        byte[]? bytes;
        try
        {
            bytes = await disk.TryReadAllAsync(_path, ReplicaTokens.MaxEncodedLength, token);
        }
        catch (InvalidDataException)
        {
            Log.TokensDamaged(logger, _path);
            return none;
        }

        if (bytes is null)
        {
            return none;
        }

        if (ReplicaTokens.TryRead(bytes) is not { } tokens)
        {
            Log.TokensDamaged(logger, _path);
            return none;
        }

        if (tokens.Incarnation != store.IncarnationId)
        {
            Log.TokensOfAnotherStore(logger, _path, tokens.Incarnation);
            return none;
        }

        _written = tokens;
        return tokens;
    }

    /// <summary>
    /// Makes the pulled records durable, in any durability mode, and then persists the tokens. Order: log, index,
    /// tokens. Writes nothing if nothing changed or the store could not sync.
    /// </summary>
    /// <returns>The store's result; tokens are persisted only with None.</returns>
    /// <exception cref="IOException">The token file could not be written; the old one stays valid.</exception>
    public ValueTask<PeerError> CheckpointAsync(
        IReadOnlyDictionary<DataNodeId, TokenProgress> pulled, PeerProgress peers, CancellationToken token) =>
        CheckpointAsync(pulled, peers, static () => [], token);

    /// <param name="openGaps">Called before the data is synced and again after the tokens are taken; both results are
    /// persisted. A gap closed in between may rely on an unsynced record, and one opened in between may precede a
    /// token.</param>
    internal async ValueTask<PeerError> CheckpointAsync(
        IReadOnlyDictionary<DataNodeId, TokenProgress> pulled,
        PeerProgress peers,
        Func<IReadOnlyList<ReplicaGap>> openGaps,
        CancellationToken token)
    {
        IReadOnlyList<ReplicaGap> before = openGaps();
        long lsn = store.LastLsn;
        PeerError synced = await store.FlushIndexAsync(token);
        if (synced != PeerError.None)
        {
            return synced;
        }

        foreach (TokenProgress progress in pulled.Values)
        {
            progress.OnDurable(lsn);
        }

        ReplicaTokens tokens = peers.ToPersist(pulled.ToDictionary(pair => pair.Key, pair => pair.Value.Durable));
        tokens = tokens with { Gaps = Union(openGaps(), before) };
        if (_written is null || !_written.Peers.ToHashSet().SetEquals(tokens.Peers)
            || !_written.Gaps.ToHashSet().SetEquals(tokens.Gaps))
        {
            await disk.WriteAtomicAsync(_path, tokens.Encode(), token);
            _written = tokens;
        }

        return PeerError.None;
    }

    private static IReadOnlyList<ReplicaGap> Union(IReadOnlyList<ReplicaGap> now, IReadOnlyList<ReplicaGap> before) =>
        before.Count == 0 ? now : [.. now.UnionBy(before, gap => (gap.Id, gap.Source))];
}
