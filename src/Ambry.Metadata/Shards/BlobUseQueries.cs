using Ambry.Log;
using Ambry.Metadata.Codec;
using Ambry.Metadata.State;
using Ambry.Metadata.Undo;
using Ambry.Protocol;

namespace Ambry.Metadata.Shards;

/// <summary>
/// Finds the blobs referenced at a key: upload parts, versions, rows of undo, reference sets. A blob only moves in
/// that order, so the scan cannot miss it. However, an older version may become current and move before the cursor, so
/// the caller compares the current version before and after. Stateless.
/// </summary>
internal static class BlobUseQueries
{
    private const int ScanPage = 128;

    /// <summary>The most rows that one query examines.</summary>
    private const int LooksMax = 4096;

    public static async ValueTask<ShardPage> ListAsync(IShardState state, BlobUseQuery query, CancellationToken token)
    {
        var phases = Phases(query);
        int phase = query.From.IsEmpty ? 0 : Array.FindIndex(phases, p => p.From.Span[0] == query.From.Span[0]);
        var next = query.From.IsEmpty ? phases[0].From : query.From;
        var rows = new List<ShardRow>();
        int looks = 0;
        while (phase >= 0 && phase < phases.Length)
        {
            var (items, isTruncated) = await state.ScanPageAsync(new PageScan(next, phases[phase].To, ScanPage), token);
            foreach (var item in items)
            {
                var used = phases[phase].Read(item);
                if (used is { } blob && (query.Blob is null || query.Blob == blob))
                {
                    rows.Add(new ShardRow(item.Key, BlobUseCodec.Encode(phases[phase].Kind, blob)));
                }
            }

            looks += items.Count;
            bool isPhaseDone = !isTruncated;
            phase += isPhaseDone ? 1 : 0;
            next = !isPhaseDone ? (byte[])[.. items[^1].Key.Span, 0]
                : phase < phases.Length ? phases[phase].From
                : default;
            if (rows.Count > 0 && query.Blob is not null)
            {
                return new ShardPage(MetadataError.None, rows, IsTruncated: false);
            }

            if (looks >= LooksMax && phase < phases.Length)
            {
                return new ShardPage(MetadataError.None, rows, IsTruncated: true, next);
            }
        }

        return new ShardPage(MetadataError.None, rows, IsTruncated: false);
    }

    private static Phase[] Phases(BlobUseQuery query)
    {
        var behind = (byte[])[.. query.Key.Span, 0];
        var sets = query.Blob is { } blob
            ? new Phase(
                BlobUse.ReferenceSet,
                StateKeys.ReferencePrefix(blob),
                StateKeys.Successor(StateKeys.ReferencePrefix(blob))!,
                _ => blob)
            : Of(StateKeys.OwningKeyTable, BlobUse.ReferenceSet, ReadOwningKey);
        return
        [
            Of(StateKeys.PartTable, BlobUse.Part, item => StoredValues.Part(item.Value).Blob),
            Of(StateKeys.ObjectTable, BlobUse.Version, ReadVersion),
            Of(StateKeys.TrashTable, BlobUse.Version, ReadVersion),
            sets,
        ];

        Phase Of(byte table, BlobUse kind, Func<ShardItem, BlobId?> read) => new(
            kind,
            StateKeys.Name(table, query.Owner, query.Key.Span),
            StateKeys.Name(table, query.Owner, behind),
            read);
    }

    private static BlobId? ReadVersion(ShardItem item) =>
        VersionCodec.TryReadBlob(TrashCodec.VersionIn(item.Key.Span, item.Value).Span, out var blob)
            ? blob
            : throw new CorruptRecordException("A stored version of an object does not decode.");

    private static BlobId? ReadOwningKey(ShardItem item) =>
        BlobId.TryRead(item.Key.Span[^BlobId.EncodedLength..], out var blob)
            ? blob
            : throw new CorruptRecordException("A key of a reference set's owning key holds no blob.");

    private sealed record Phase(
        BlobUse Kind, ReadOnlyMemory<byte> From, ReadOnlyMemory<byte> To, Func<ShardItem, BlobId?> Read);
}
