using System.Collections.Concurrent;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Router;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Pulling;

/// <summary>
/// Merges the versions of all peers, and copies the content that this site lacks. A fault of one version is reported
/// and stops no other. A fault of the link or of this store throws. Thread safe.
/// </summary>
/// <param name="stopping">Ends the transfers of large content, which outlive a cut.</param>
internal sealed class VersionCopier(SiteServices services, CancellationToken stopping)
{
    private const int Lookups = 32;
    private const int BatchVersions = 256;

    /// <summary>A bucket or a master key usually arrives within a round trip of its first version.</summary>
    private static readonly TimeSpan ControlLimit = TimeSpan.FromSeconds(2);

    /// <summary>Far below the life of a tombstone, so that no old state brings a deleted version back.</summary>
    private static readonly TimeSpan StateLife = TimeSpan.FromHours(1);

    private static readonly TimeSpan TransferPatience = TimeSpan.FromMinutes(10);

    // Six batches of 2 MiB fill a link of 1 Gbit/s with round trips of 100 ms.
    private readonly SemaphoreSlim _batches = new(6);
    private readonly SemaphoreSlim _streams = new(6);
    private readonly ConcurrentDictionary<Guid, Task> _transfers = [];

    /// <summary>Completes when no transfer uses the store any more.</summary>
    public Task Ended => Task.WhenAll(_transfers.Values.Select(Lanes.EndOfAsync));

    /// <summary>Returns once every entry is merged or reported as failed.</summary>
    public async Task MergeAsync(CopyJob job, IReadOnlyList<SiteEntry> entries, CancellationToken token)
    {
        // A key that is overwritten once in every round trip would never arrive, so its second try has a ticket.
        var first = job with { Replaced = [] };
        await MergeOnceAsync(first, entries, token);
        for (VersionKey[] names = [.. first.Replaced]; names.Length > 0;)
        {
            var page = await job.Peer.CallAsync(SiteCalls.Find, new FindRequest(names), token);
            await MergeOnceAsync(job, [.. page.Entries.Where(one => one.Ticket is not null)], token);
            names = names[Math.Max(1, page.Answered)..];
        }
    }

    private async Task MergeOnceAsync(CopyJob job, IReadOnlyList<SiteEntry> entries, CancellationToken token)
    {
        long readAt = services.Time.GetTimestamp();
        ConcurrentQueue<Incoming> lacking = [];
        await Lanes.ForEachAsync(entries, Lookups, async entry =>
        {
            var version = SiteCodec.DecodeVersion(entry.State);
            var name = new VersionKey(entry.Bucket, entry.Key, VersionRef.Of(version).Number);
            if (await AdmitAsync(job, name, version, readAt, token) is { } incoming
                && await NeedsContentAsync(job, incoming, token))
            {
                string? ticket = job.Replaced is null ? entry.Ticket : null;
                lacking.Enqueue(incoming with { Range = incoming.Range with { Ticket = ticket } });
            }
        });
        var isSmall = lacking.ToLookup(one => one.Range.Length <= services.Options.BatchedBytesMax);
        await Task.WhenAll(
        [
            .. ToBatches(isSmall[true]).Select(batch => CopyBatchAsync(job, batch, token)),
            .. isSmall[false].Select(one => CopyLargeAsync(job, one, token)),
        ]);
    }

    /// <summary>A fault of this store would fail every version, so it ends the session instead.</summary>
    private static string? CauseOf(ObjectError error) => error switch
    {
        ObjectError.None or ObjectError.NoSuchVersion => null,
        ObjectError.InsufficientCapacity => throw new SiteFullException(),
        ObjectError.Unavailable or ObjectError.Busy or ObjectError.NotUpgraded =>
            throw new IOException($"this site cannot store a version now: {error}"),
        ObjectError.Locked => "a locked null version is in its place",
        ObjectError.PreconditionFailed => "another version has its number",
        ObjectError.NoSuchBucket => "this site lacks the bucket",
        _ => $"it cannot be stored: {error}",
    };

    private IEnumerable<List<Incoming>> ToBatches(IEnumerable<Incoming> small)
    {
        var (batch, bytes) = (new List<Incoming>(), 0L);
        foreach (var one in small)
        {
            batch.Add(one);
            if ((bytes += one.Range.Length) >= 2L * services.Options.BatchedBytesMax || batch.Count == BatchVersions)
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    private async ValueTask<Incoming?> AdmitAsync(
        CopyJob job, VersionKey name, ObjectVersion version, long readAt, CancellationToken token)
    {
        BucketRecord? bucket = null;
        if (await services.WaitAsync(IsAdmittedAsync, ControlLimit - services.Time.GetElapsedTime(readAt), token))
        {
            return new Incoming(
                bucket!, version, new(name, version.ReferenceId, 0, SiteContent.StoredBytesOf(version)), readAt);
        }

        job.Report(name, bucket is null ? "this site lacks the bucket" : "this site lacks the master key");
        return null;

        async ValueTask<bool> IsAdmittedAsync() =>
            (bucket = await services.FindBucketAsync(name.Bucket, token)) is not null
            && await services.Secrets.HasKeyOfAsync(version, token);
    }

    private async ValueTask<bool> NeedsContentAsync(CopyJob job, Incoming one, CancellationToken token)
    {
        var need = await services.Content.FindNeedAsync(one.Bucket, one.Key, one.Version, token);
        var error = ObjectError.None;
        if (need == MergeNeed.State)
        {
            if (await IsFreshAsync(job, one, token))
            {
                error = await services.Content.MergeAsync(one.Bucket, one.Key, one.Version, token);
            }

            services.Metrics.Merged(job.Peer.Name, one.Version.IsDeleteMarker ? "version" : "attributes");
        }

        if (need == MergeNeed.Content || error == ObjectError.NoSuchVersion)
        {
            return true;
        }

        job.Report(one.Range.Name, CauseOf(error));
        return false;
    }

    private async Task CopyBatchAsync(CopyJob job, List<Incoming> batch, CancellationToken token)
    {
        await _batches.EnterAsync();
        try
        {
            token.ThrowIfCancellationRequested();
            List<(Incoming Version, byte[] Content)> read = [];
            await using (Stream input = await job.Peer.OpenAsync([.. batch.Select(one => one.Range)], token))
            {
                foreach (var one in batch)
                {
                    byte[] content = new byte[one.Range.Length];
                    int length = 0;
                    for (int at = 0; at < content.Length && length >= 0; at += length)
                    {
                        length = await job.Peer.ReadFrameAsync(input, content.AsMemory(at), token);
                    }

                    if (length < 0)
                    {
                        job.Miss(one.Range.Name, length == ContentFrames.Gone, "the peer cannot read it");
                        continue;
                    }

                    read.Add((one, content));
                }
            }

            await Lanes.ForEachAsync(
                read, 2 * Lookups, one => StoreAsync(job, one.Version, new Block(one.Content), token));
        }
        finally
        {
            _batches.Release();
        }
    }

    /// <summary>
    /// A version that arrives from two peers, or again after a cut, waits for the transfer that runs.
    /// </summary>
    private async Task CopyLargeAsync(CopyJob job, Incoming one, CancellationToken token)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        while (_transfers.GetOrAdd(one.Version.ReferenceId, done.Task) is var running && running != done.Task)
        {
            await running;
            token.ThrowIfCancellationRequested();
        }

        await _streams.EnterAsync();
        var content = new RemoteContent(services, job.Peer, one.Range, TransferPatience);
        try
        {
            token.ThrowIfCancellationRequested();
            if (await NeedsContentAsync(job, one, token))
            {
                await StoreAsync(job, one, content, stopping);
            }
        }
        catch (SiteRefusedException refusal)
        {
            job.Miss(one.Range.Name, content.IsGone, refusal.Message);
        }
        finally
        {
            await content.DisposeAsync();
            _streams.Release();
            _transfers.TryRemove(one.Version.ReferenceId, out _);
            done.SetResult();
        }
    }

    private async ValueTask StoreAsync(CopyJob job, Incoming one, IBlobReader content, CancellationToken token)
    {
        var incoming = new IncomingVersion(one.Version, content, stop => IsFreshAsync(job, one, stop));
        job.Report(one.Range.Name, CauseOf(await services.Content.MergeAsync(one.Bucket, one.Key, incoming, token)));
        services.Metrics.Merged(job.Peer.Name, "version");
    }

    /// <summary>An outdated null version is harmless while the peer has a newer one, which will replace it.</summary>
    private async ValueTask<bool> IsFreshAsync(CopyJob job, Incoming one, CancellationToken token) =>
        services.Time.GetElapsedTime(one.ReadAt) < StateLife
        || ((await job.Peer.CallAsync(SiteCalls.Find, new FindRequest([one.Range.Name]), token)).Entries is [var entry]
            && (one.Version.IsNull || SiteCodec.DecodeVersion(entry.State).ReferenceId == one.Version.ReferenceId));

    private sealed record Incoming(BucketRecord Bucket, ObjectVersion Version, ContentRange Range, long ReadAt)
    {
        public ObjectKey Key => new(Range.Name.Key);
    }

    private sealed class Block(ReadOnlyMemory<byte> content) : IBlobReader
    {
        private ReadOnlyMemory<byte> _rest = content;

        public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
        {
            (var block, _rest) = (_rest, default);
            return new(block);
        }

        public ValueTask DisposeAsync() => default;
    }
}

/// <param name="Report">Receives each handled version, with the cause if it has failed.</param>
internal sealed record CopyJob(SiteClient Peer, Action<VersionKey, string?> Report)
{
    /// <summary>Collects the null versions that were gone when their content was read; null on a second try.</summary>
    public ConcurrentQueue<VersionKey>? Replaced { get; init; }

    public void Miss(VersionKey name, bool isGone, string cause)
    {
        Report(name, isGone ? null : cause);
        if (isGone && name.Number is null)
        {
            Replaced?.Enqueue(name);
        }
    }
}

/// <summary>This site has no room for a version.</summary>
internal sealed class SiteFullException()
    : IOException($"{PeerTrouble.Full}; only the peer's deletions are applied");
