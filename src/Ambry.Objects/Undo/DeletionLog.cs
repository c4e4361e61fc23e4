using System.Text.Json;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects.Backups;
using Ambry.Objects.Consistency;
using Ambry.Objects.Replay;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Undo;

/// <summary>
/// The pages of the deletion log: blobs that tell a restore or rebuild of the metadata which live blobs only undo
/// keeps; see ADR 0156. Like backups, they have their own container, which scans and rebuilds of every release leave
/// alone. A setting names each page, so that it can be deleted. Failures throw <see cref="IOException"/>. Thread safe.
/// </summary>
internal sealed class DeletionLog(ShardedMetadataStore metadata, IBlobRouter router)
{
    /// <summary>The setting with the <see cref="DeletionLogState"/>.</summary>
    public const string StateSetting = "deletion-log";

    private const string PagePrefix = "deletion-log/";
    private const ushort Container = 3;

    private readonly Lock _gate = new();
    private List<DeletionPage> _waiting = [];
    private Task _written = Task.CompletedTask;
    private Task? _next;

    public static bool Contains(BlobId id) => id.Account == ObjectStore.Account && id.Container == Container;

    /// <summary>Finds the pages without a metadata store. It is incomplete if it may have missed one.</summary>
    public static async ValueTask<(Dictionary<BlobId, DateTimeOffset> Pages, bool IsComplete)> SearchAsync(
        IBlobListing listing, CancellationToken token)
    {
        (Dictionary<BlobId, DateTimeOffset> pages, bool isComplete) = ([], true);
        foreach (var partition in listing.Partitions)
        {
            // A page is on a quorum, so any half of the replicas has it.
            int listed = await listing.ListAsync(partition, Keep, token);
            isComplete &= listed >= listing.ReplicasNeededFor(partition)
                && 2 * listed >= listing.ReplicasOf(partition).Count;
        }

        return (pages, isComplete);

        void Keep(BlobListItem blob)
        {
            if (Contains(blob.Id) && blob.Id.Kind != BlobKind.Chunk)
            {
                pages[blob.Id] = blob.CreatedAt;
            }
        }
    }

    /// <summary>Returns an empty page for a deleted one, and null for one that cannot be read.</summary>
    public static async ValueTask<DeletionPage?> TryReadAsync(IBlobRouter router, BlobId id, CancellationToken token)
    {
        var opened = await router.OpenReadAsync(id, 0, long.MaxValue, ReadScope.Live, token);
        if (opened.Reader is null)
        {
            return opened.Error == RouterError.NotFound ? new DeletionPage(0) : null;
        }

        try
        {
            await using var stored = new BlobReaderStream(opened.Reader);
            using var bytes = new MemoryStream();
            await stored.CopyToAsync(bytes, token);
            return DeletionPage.TryDecode(bytes.ToArray());
        }
        catch (BlobReadException)
        {
            return null;
        }
    }

    public static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException($"The metadata store takes no change of the deletion log: {error}.");
        }
    }

    /// <summary>The page is durable on a quorum on return.</summary>
    public async ValueTask AppendAsync(DeletionPage page, CancellationToken token)
    {
        if (await TryAppendAsync(page, token) is { } problem)
        {
            throw new IOException($"A page of the deletion log cannot be stored: {problem}.");
        }
    }

    /// <summary>
    /// Records that a row's blob has a new reference. Call it between the addition of the reference and its commit, so
    /// that the log never shows a live object as deleted. Concurrent calls share a page.
    /// </summary>
    public Task NoteRestoreAsync(ReferenceKey reference) => NoteAsync(new(0) { References = [reference] });

    /// <summary>
    /// Records that a row's version returns in place. Call it before the return, which may be interrupted, and after
    /// it, because a rewrite in between replaces the first notice with the row as it was.
    /// </summary>
    public Task NoteReturnAsync(TrashRow row) => row.Version.IsDeleteMarker
        ? Task.CompletedTask
        : NoteAsync(new(0) { Undone = [new(row.Version.ReferenceId, row.Removal.At)] });

    /// <summary>Returns the pages that settings name.</summary>
    public async ValueTask<List<BlobId>> ListAsync(bool onlyDeletions, CancellationToken token) =>
        await metadata.Settings.ScanAsync(PagePrefix, token).Where(note => !onlyDeletions || note.Value.Span is [1])
            .Select(note => BlobId.TryParse(note.Name.AsSpan(PagePrefix.Length), out var id) ? id : default)
            .Where(Contains).ToListAsync(token);

    public async ValueTask DeleteAsync(IEnumerable<BlobId> pages, CancellationToken token)
    {
        foreach (var some in pages.Chunk(MetadataReplay.InFlight))
        {
            await Task.WhenAll(some.Select(DeleteOneAsync));
        }

        async Task DeleteOneAsync(BlobId page)
        {
            var error = await router.DeleteAsync(page, DeleteScope.Unused, token);
            if (error is not (RouterError.None or RouterError.NotFound))
            {
                throw new IOException($"A page of the deletion log cannot be deleted: {error}.");
            }

            Require((await metadata.Settings.DeleteAsync(PagePrefix + page, expectedVersion: null, token)).Error);
        }
    }

    private async ValueTask<string?> TryAppendAsync(DeletionPage page, CancellationToken token)
    {
        byte[] bytes = page.Encode();
        using var content = new MemoryStream(bytes, writable: false);
        var put = await router.PutAsync(new(ObjectStore.Account, Container, default, bytes.Length), content, token);
        if (put.Error != RouterError.None)
        {
            return $"{put.Error}";
        }

        byte[] note = [page.Deletions.Count + page.Buckets.Count > 0 ? (byte)1 : (byte)0];
        var noted = await metadata.Settings.PutAsync(PagePrefix + put.Id, note, null, CancellationToken.None);
        if (noted.Error == MetadataError.None)
        {
            return null;
        }

        await router.DeleteAsync(put.Id, DeleteScope.Unused, CancellationToken.None);
        return $"{noted.Error}";
    }

    private Task NoteAsync(DeletionPage notice)
    {
        lock (_gate)
        {
            _waiting.Add(notice);
            return _next ??= WriteWaitingAsync(_written);
        }
    }

    private async Task WriteWaitingAsync(Task previous)
    {
        // Leaves the caller's lock.
        await Task.Yield();
        await previous;
        var done = new TaskCompletionSource();
        List<DeletionPage> notices;
        lock (_gate)
        {
            (notices, _waiting, _next, _written) = (_waiting, [], null, done.Task);
        }

        try
        {
            var token = CancellationToken.None;
            var page = new DeletionPage(0)
            {
                References = [.. notices.SelectMany(notice => notice.References)],
                Undone = [.. notices.SelectMany(notice => notice.Undone)],
            };
            if (await metadata.Deletions.IsLoggedAsync(token) && await TryAppendAsync(page, token) is not null)
            {
                // A full store must still restore objects. It gives up the log, which the writer begins anew.
                Require((await metadata.Settings.DeleteAsync(StateSetting, expectedVersion: null, token)).Error);
                await DeleteAsync(await ListAsync(onlyDeletions: true, token), token);
            }
        }
        finally
        {
            done.SetResult();
        }
    }
}

/// <param name="Epoch">The store's epoch when the log was begun. A restored store has another one.</param>
/// <param name="Series">At least the Unix milliseconds at which the last rewrite began.</param>
/// <param name="Digest">Changes with the rows and the deleted buckets; -1 while the log may lack some.</param>
/// <param name="Entries">The rows and buckets that the series has covered.</param>
internal sealed record DeletionLogState(string Epoch, long Series, long Digest = 0, long Entries = 0, long Pages = 0)
{
    /// <summary>The epoch during a rebuild, whose repetition would need the earlier store's log.</summary>
    public const string Rebuilding = "rebuilding";

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, WorkJson.Default.DeletionLogState);
}
