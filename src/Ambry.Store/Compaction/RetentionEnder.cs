using Ambry.Protocol;
using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store.Compaction;

/// <summary>Selects deleted blobs by the metadata that a replica has stored with them.</summary>
/// <param name="isFragment">Whether a fragment's header precedes the user metadata.</param>
public delegate bool BlobSelector(ReadOnlyMemory<byte> storedMetadata, bool isFragment);

/// <summary>
/// Ends the retention of deleted blobs in this replica, by a second tombstone that is dated long ago. Peers ignore that
/// record if they have the first. Lists of parts stay, because an interrupted delete needs them. Thread safe.
/// </summary>
internal sealed class RetentionEnder(
    StoreServices services, IndexedLog data, MaintenanceRunner maintenance, BlobAppender appender, BlobReader reader)
{
    /// <summary>Concurrent tombstones share a sync.</summary>
    private const int InFlight = 64;

    public ValueTask<PeerError> EndAsync(ushort account, BlobSelector? selects, CancellationToken token) =>
        maintenance.RunAsync(stop => EndAllAsync(account, selects, stop), static error => error, false, token);

    private async ValueTask<PeerError> EndAllAsync(ushort account, BlobSelector? selects, CancellationToken token)
    {
        long dueBefore = services.Clock.NowMillis - (long)services.Options.DeletedRetention.TotalMilliseconds
            - HardDeleter.EraseGraceMillis;
        List<IndexEntry> batch = [];
        for (long next = 0, end = data.LastLsn; next < end; batch.Clear())
        {
            long covered = await data.Index.CollectSinceAsync(next, MaintenanceRunner.EntriesPerBatch, batch, token);
            var retained = batch.Where(entry => entry is { Kind: StoreRecordKind.Delete, Id.IsList: false }
                && entry.Id.Account == account && entry.TimeMillis != LifetimeRules.UnretainedMillis
                && entry.TimeMillis >= dueBefore);
            foreach (IndexEntry[] some in retained.Chunk(InFlight))
            {
                PeerError[] errors = await Task.WhenAll(some.Select(entry => EndOneAsync(entry, selects, token)));
                if (Array.Find(errors, error => error != PeerError.None) is not PeerError.None and var failure)
                {
                    return failure;
                }
            }

            next = covered > next ? covered : end;
        }

        return PeerError.None;
    }

    private async Task<PeerError> EndOneAsync(IndexEntry deletion, BlobSelector? selects, CancellationToken token)
    {
        if (selects is not null)
        {
            var request = new GetBlobRequest(deletion.Id, Length: 0, IncludeDeleted: true, IncludeExpired: true);
            using GetBlobResponse read = await reader.GetAsync(request, token);
            if (read.Error == PeerError.None && !selects(read.UserMetadata, services.Options.Fragment is not null))
            {
                return PeerError.None;
            }

            // A blob that is damaged, or past its retention, may be a selected one, and no read can use it any more.
            if (read.Error is not (PeerError.None or PeerError.NotFound or PeerError.Deleted or PeerError.Corrupt))
            {
                return read.Error;
            }
        }

        return await appender.ChangeAsync(deletion.Id, StoreOperations.Delete, PeerError.None, DecideAsync, token);

        async ValueTask<BlobChange> DecideAsync() =>
            await data.FindStateAsync(deletion.Id, token) is { Put: not null } state && state.Newest.Lsn == deletion.Lsn
                ? new DeleteRecord(new DeleteHead(deletion.Id, deletion.LifeVersion, LifetimeRules.UnretainedMillis)
                {
                    ExpiresAtMillis = deletion.ExpiresAtMillis,
                })
                : PeerError.None;
    }
}
