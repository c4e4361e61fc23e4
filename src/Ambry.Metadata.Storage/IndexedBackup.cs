using System.Runtime.CompilerServices;
using Ambry.Log;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;

namespace Ambry.Metadata.Storage;

/// <summary>A verified backup, whose shards can be compared with replicas and read singly. Immutable.</summary>
public sealed class IndexedBackup
{
    private readonly Func<ValueTask<Stream>> _open;

    // A shard that was begun again voids its earlier frames, so the last beginning counts.
    private readonly Dictionary<int, (long Index, long Frame)> _shards = [];

    private IndexedBackup(Func<ValueTask<Stream>> open, BackupHeader header) => (_open, Header) = (open, header);

    internal BackupHeader Header { get; }

    internal KnownIds? Identity { get; private set; }

    /// <param name="open">Opens the backup anew at each call.</param>
    /// <exception cref="CorruptRecordException">The backup is damaged or truncated.</exception>
    public static async Task<IndexedBackup> ReadAsync(Func<ValueTask<Stream>> open, CancellationToken token)
    {
        await using var stream = await open().ConfigureAwait(false);
        using var reader = new BackupReader(stream);
        var backup = new IndexedBackup(open, await reader.ReadHeaderAsync(token).ConfigureAwait(false));
        int shard = -1;
        for (long frame = 0, items = 0; ; frame++)
        {
            var (kind, payload) = await reader.ReadAsync(token).ConfigureAwait(false);
            if (kind == BackupFrame.ShardBegin)
            {
                (shard, long index) = BackupReader.DecodeShard(payload);
                backup._shards[shard] = (index, frame);
            }
            else if (kind == BackupFrame.Items && shard == 0)
            {
                backup.Identity = BackupReader.DecodeItems(payload)
                    .Where(item => item.Key.Span.SequenceEqual(MetadataIdentityRecord.Key))
                    .Select(item => MetadataIdentityRecord.DecodeStored(item.Value))
                    .FirstOrDefault(backup.Identity);
            }
            else if (kind == BackupFrame.ShardEnd)
            {
                items += BackupReader.DecodeShard(payload).Number;
            }
            else if (kind == BackupFrame.Trailer)
            {
                await reader.CheckEndAsync(payload, backup._shards.Count, items, token).ConfigureAwait(false);
                return backup;
            }
        }
    }

    internal long IndexOf(int shard) => _shards[shard].Index;

    internal async IAsyncEnumerable<IReadOnlyList<ShardItem>> ReadShardAsync(
        int shard, [EnumeratorCancellation] CancellationToken token)
    {
        await using var stream = await _open().ConfigureAwait(false);
        using var reader = new BackupReader(stream);
        await reader.ReadHeaderAsync(token).ConfigureAwait(false);
        for (long frame = 0; frame <= _shards[shard].Frame; frame++)
        {
            await reader.ReadAsync(token).ConfigureAwait(false);
        }

        while (await reader.ReadAsync(token).ConfigureAwait(false) is { Kind: BackupFrame.Items } part)
        {
            yield return BackupReader.DecodeItems(part.Payload);
        }
    }
}
