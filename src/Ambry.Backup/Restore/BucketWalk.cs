using System.Runtime.CompilerServices;
using Ambry.Backup.Format;
using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Metadata;

namespace Ambry.Backup.Restore;

/// <summary>
/// Restores the keys of one bucket concurrently, and reports them in their order. It holds a bounded number of rows,
/// however many versions a key has. A damaged page costs only its own keys. Used once.
/// </summary>
/// <param name="name">The bucket's name in the backup.</param>
/// <param name="hasKeys">Whether the master keys of the backup count as present.</param>
internal sealed class BucketWalk(BucketRestore bucket, string name, MasterKeyCheck keys, bool hasKeys) : IDisposable
{
    private const int SliceRows = 256;

    /// <summary>Small versions share the syncs of the logs.</summary>
    private const int Parallel = 64;

    /// <summary>The reads that are under way must fit into the reader's cache, or they evict each other.</summary>
    private const int MebibytesInFlight = 32;

    /// <summary>A long read holds its window and the next.</summary>
    private const int MebibytesOfStream = 8;

    private readonly SemaphoreSlim _room = new(MebibytesInFlight);

    /// <param name="after">The last key that is done; empty for none.</param>
    /// <param name="report">Receives each finished key, and each damaged page as a line without a key.</param>
    public Task RunAsync(
        ObjectKey prefix, ObjectKey after, Func<KeyRestore?, string?, Task> report, CancellationToken token) =>
        OrderedWork.RunAsync(
            SliceAsync(prefix, after, token),
            Parallel,
            RestoreAsync,
            done => done.Key is null && done.Damage is null ? Task.CompletedTask : report(done.Key, done.Damage),
            token);

    public void Dispose() => _room.Dispose();

    private async Task<(KeyRestore? Key, string? Damage)> RestoreAsync(Slice slice, CancellationToken token)
    {
        try
        {
            await (slice.Key?.AddAsync(slice.Rows, slice.IsLast, token) ?? Task.CompletedTask);
            return (slice.IsLast ? slice.Key : null, slice.Damage);
        }
        finally
        {
            if (slice.Mebibytes > 0)
            {
                _room.Release(slice.Mebibytes);
            }
        }
    }

    private async IAsyncEnumerable<Slice> SliceAsync(
        ObjectKey prefix, ObjectKey after, [EnumeratorCancellation] CancellationToken token)
    {
        (KeyRestore? open, List<RestoredRow> rows, SourceVersion? newer) = (null, [], null);
        foreach (PageEntry page in bucket.Source.Reader.PagesOf(name, prefix, after))
        {
            (IReadOnlyList<BackupRow> read, string? damage) = await ReadAsync(page, token);
            foreach (BackupRow row in read.Where(one => one.Key.Span.StartsWith(prefix.Span)))
            {
                if (row.Key.CompareTo(after) <= 0)
                {
                    continue;
                }

                if (open is not null && (open.Key != row.Key || rows.Count == SliceRows))
                {
                    yield return await AdmitAsync(new Slice(open, rows, IsLast: open.Key != row.Key));
                    (open, rows) = (open.Key == row.Key ? open : null, []);
                }

                open ??= new KeyRestore(bucket, row.Key);
                newer = BackupSource.ToVersion(row, newer);
                rows.Add(new RestoredRow(row, newer, await FindAccessAsync(row, token)));
            }

            if (damage is not null)
            {
                // The next page may go on with older versions of this page's last key.
                open?.IsCutOff = open.Key == page.First;
                yield return await AdmitAsync(new Slice(open, rows, IsLast: true) { Damage = damage });
                (open, rows, after) = (null, [], page.Last.CompareTo(after) > 0 ? page.Last : after);
            }
        }

        yield return await AdmitAsync(new Slice(open, rows, IsLast: true));
    }

    private async ValueTask<KeyAccess> FindAccessAsync(BackupRow row, CancellationToken token) =>
        await keys.FindAsync(row.Version, token) is var access && access == KeyAccess.InBackup && hasKeys
            ? KeyAccess.Present
            : access;

    /// <summary>A cancellation ends the slices that have the room, and so this wait.</summary>
    private async ValueTask<Slice> AdmitAsync(Slice slice)
    {
        for (int taken = 0; taken < slice.Mebibytes; taken++)
        {
            await _room.WaitAsync();
        }

        return slice;
    }

    private async Task<(IReadOnlyList<BackupRow> Rows, string? Damage)> ReadAsync(
        PageEntry page, CancellationToken token)
    {
        try
        {
            return (await bucket.Source.Reader.ReadPageAsync(page, token), null);
        }
        catch (BackupException fault) when (fault.IsLoss)
        {
            string cause = BackupSource.Translate(fault).Message;
            return ([], $"{page.First} to {page.Last}: {page.Rows} versions of these keys are lost: {cause}");
        }
        catch (BackupException fault)
        {
            throw BackupSource.Translate(fault);
        }
    }

    private sealed record Slice(KeyRestore? Key, List<RestoredRow> Rows, bool IsLast)
    {
        public string? Damage { get; init; }

        public int Mebibytes { get; } =
            (int)Math.Min(Rows.Select(row => row.Version.SizeBytes >> 20).DefaultIfEmpty().Max(), MebibytesOfStream);
    }
}
