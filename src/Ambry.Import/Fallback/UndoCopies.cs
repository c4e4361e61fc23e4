using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Ambry.Import.Copying;
using Ambry.Import.Drives;
using Ambry.Import.Setup;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Importing;
using Ambry.Metadata.Undo;
using Ambry.Objects;

namespace Ambry.Import.Fallback;

/// <summary>
/// Brings a key's null version here before a client deletes or overwrites it, so that undo keeps it. If that fails,
/// the removal is recorded as missed and goes on; see ADR 0160. Thread safe; <c>_writing</c> admits one writer of
/// the records.
/// </summary>
internal sealed class UndoCopies(ImportServices services, FallbackSources sources, Pulls pulls) : IDisposable
{
    /// <summary>For all keys of a request. Common clients give up after a minute without an answer.</summary>
    private static readonly TimeSpan RequestWaitMax = TimeSpan.FromSeconds(30);

    /// <summary>A source that takes longer to list a key counts as away.</summary>
    private static readonly TimeSpan ListingWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>Such a source is not asked for this time, so that it does not delay each write.</summary>
    private static readonly TimeSpan AwayPause = TimeSpan.FromSeconds(10);

    private readonly ConditionalWeakTable<ChangeOrigin, StrongBox<long>> _requestStarts = [];
    private readonly ConcurrentDictionary<BucketId, long> _awayAt = [];
    private readonly ConcurrentQueue<Note> _unwritten = [];
    private readonly SemaphoreSlim _writing = new(1, 1);

    /// <summary>Returns false if the removal was recorded as missed.</summary>
    /// <exception cref="IOException">That record is not durable, so the removal must not happen.</exception>
    public async Task<bool> TryBringAsync(BucketRecord bucket, ObjectKey key, bool isReplaced, CancellationToken token)
    {
        if (bucket.Versioning == VersioningMode.Enabled || services.Metadata.Trash.Policy?.Since is null
            || await TryCopyAsync(bucket, key, token))
        {
            return true;
        }

        await NoteMissedAsync(bucket, key, isReplaced);
        return false;
    }

    /// <summary>Concurrent callers share a write, and its outcome.</summary>
    public async Task NoteMissedAsync(BucketRecord bucket, ObjectKey key, bool isReplaced)
    {
        var own = new Note(bucket.Id, new(new(key.Bytes.ToArray()), services.Time.GetUtcNow(), isReplaced));
        _unwritten.Enqueue(own);
        await _writing.WaitAsync(CancellationToken.None);
        try
        {
            List<Note> taken = [];
            while (_unwritten.TryDequeue(out Note? next))
            {
                taken.Add(next);
            }

            foreach (var notes in taken.GroupBy(note => note.Bucket))
            {
                MissedRemoval[] removals = [.. notes.Select(one => one.Removal)];
                await MissedRemovals.AddAsync(services.Metadata.Settings, notes.Key, removals, CancellationToken.None);
                notes.ToList().ForEach(note => note.IsWritten = true);
            }
        }
        finally
        {
            _writing.Release();
        }

        if (!own.IsWritten)
        {
            throw new StoreException(ObjectError.Unavailable);
        }
    }

    public void Dispose() => _writing.Dispose();

    private async Task<bool> TryCopyAsync(BucketRecord bucket, ObjectKey key, CancellationToken token)
    {
        var here = await services.Metadata.FindObjectAsync(bucket, key, token);
        if ((here.Version is { IsNull: true } version && version.IsWrittenHere())
            || await services.Metadata.Imports.FindMarkAsync(bucket, key, BucketSetup.FallbackOf(bucket), token)
                != KeyMark.None)
        {
            return true;
        }

        TimeSpan left = RequestWaitMax - FindWaited();
        if (left <= TimeSpan.Zero
            || (_awayAt.TryGetValue(bucket.Id, out long at) && services.Time.GetElapsedTime(at) < AwayPause))
        {
            return false;
        }

        using var limit = new CancellationTokenSource(left, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            await CopyAsync(await sources.OpenAsync(bucket, either.Token), key, either.Token);
            return true;
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException
            && !token.IsCancellationRequested)
        {
            return false;
        }
    }

    private TimeSpan FindWaited() => ChangeOrigin.Current is { } request
        ? services.Time.GetElapsedTime(_requestStarts.GetValue(request, _ => new(services.Time.GetTimestamp())).Value)
        : TimeSpan.Zero;

    private async Task CopyAsync(KeyCopier copier, ObjectKey key, CancellationToken token)
    {
        BucketPair pair = copier.Pair with { Purpose = CopyPurpose.Undo };
        using IDisposable? reading = pair.Source.Own?.Readers.Enter($"{key}");

        // The freeing may have marked the key and removed its files before the lease.
        if (await copier.FindMarkAsync(key, token) != KeyMark.None)
        {
            return;
        }

        using var limit = new CancellationTokenSource(ListingWaitMax, services.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        IReadOnlyList<SourceVersion> listed;
        try
        {
            listed = await pair.Source.ListKeyAsync(pair.There, key, either.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            _awayAt[pair.Here.Id] = services.Time.GetTimestamp();
            throw;
        }

        if (listed.FirstOrDefault(one => one.Id is null || one.IsUnknown) is { } displaced)
        {
            await pulls.PullAsync(new KeyCopier(services, pair), key, listed, displaced, token);
        }
    }

    private sealed record Note(BucketId Bucket, MissedRemoval Removal)
    {
        public bool IsWritten { get; set; }
    }
}
