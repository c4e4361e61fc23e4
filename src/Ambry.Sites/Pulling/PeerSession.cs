using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Sites;
using Ambry.Protocol;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Pulling;

/// <summary>
/// Follows the versions of one peer from the stored progress, until the first fault. Additions and removals each have a
/// cursor. A tombstone waits for all additions that the peer had when it was read; otherwise the loss of the peer
/// during a rename would lose the object. Used once.
/// </summary>
internal sealed class PeerSession
{
    /// <summary>Bounds the memory for versions that wait for their content.</summary>
    private const int WaitingMax = 8192;

    private const int Lookups = 64;
    private const int Unknown = -1;

    /// <summary>A bucket usually arrives within a round trip of its first tombstone.</summary>
    private static readonly TimeSpan BucketLimit = TimeSpan.FromSeconds(5);

    /// <summary>Most failures end within a few retries, and removals keep their order for that long.</summary>
    private static readonly TimeSpan OrderLimit = TimeSpan.FromSeconds(15);

    /// <summary>Deleted blobs give their room back only after a compaction.</summary>
    private static readonly TimeSpan FullPause = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan StorePause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromMinutes(1);

    private readonly SiteServices _services;
    private readonly Membership _membership;
    private readonly VersionCopier _copier;
    private readonly CopyJob _job;
    private readonly CopyJob _markerJob;
    private readonly FailureList _failed;
    private readonly Watermark<FeedCursor> _added;
    private readonly Watermark<ScanPosition?> _compared;
    private PeerProgress _stored;
    private ulong _storedVersion;
    private volatile string _merged;
    private int _peerRestores;

    private PeerSession(
        SiteServices services, Membership membership, VersionCopier copier, SiteClient peer, Setting stored)
    {
        (_services, _membership, _copier) = (services, membership, copier);
        (_stored, _storedVersion) = (SiteJson.Read(stored.Value.Span, SiteJson.Default.PeerProgress), stored.Version);
        (_failed, _merged) = (new FailureList(_stored), _stored.Merged);
        (_added, _compared) = (new(ToCursor(_stored.Added)), new(_stored.Comparison));
        _job = new CopyJob(peer, (name, cause) => _failed.Report(name, cause, ofRemovals: false));
        _markerJob = new CopyJob(peer, (name, cause) => _failed.Report(name, cause, ofRemovals: true));
        _peerRestores = _stored.PeerRestores ?? Unknown;
    }

    private SiteClient Peer => _job.Peer;

    /// <summary>Returns if the progress was changed from outside, or a comparison must begin.</summary>
    /// <param name="onState">Gets null about every second while the peer answers, and a fault that lasts.</param>
    public static async Task RunAsync(
        SiteServices services,
        Membership membership,
        VersionCopier copier,
        SiteClient peer,
        Action<string?> onState,
        CancellationToken token)
    {
        string name = PeerProgress.SettingOf(peer.Member);
        if (await PeerProgress.FindAsync(services, peer.Member, token) is null)
        {
            // The first write of a store would change its history.
            await StoreProvenance.ReadAsync(services.Metadata, services.Time.GetUtcNow(), token);
            await services.Metadata.GetIdentityAsync(token);
            string history = await PeerProgress.ReadHistoryAsync(services, token);
            string heads = (await peer.CallAsync(SiteCalls.Begin, new Nothing(), token)).Heads;
            var begun = new PeerProgress(history, heads, heads, new ScanPosition(OfRemovals: false), []);
            await services.ChangeAsync(name, SiteJson.Default.PeerProgress, _ => begun, token);
            Log.ComparisonBegins(services.Logger, peer.Name);
        }

        if (await services.Metadata.Settings.FindAsync(name, token) is { } stored)
        {
            await new PeerSession(services, membership, copier, peer, stored).RunAsync(onState, token);
        }
    }

    private static FeedCursor ToCursor(string? text) =>
        FeedCursor.TryParse(text ?? "") ?? throw new IOException("a cursor of the peer is damaged");

    private static async ValueTask<(T Done, int Waiting)> ReadAsync<T>(Watermark<T> pages)
    {
        var (done, waiting, failed) = pages.Read();
        await (failed ?? Task.CompletedTask);
        return (done, waiting);
    }

    private async Task RunAsync(Action<string?> onState, CancellationToken token)
    {
        Task race = Lanes.RaceAsync(
            [stop => AddAsync(() => onState(null), stop), RemoveAsync, PassFailuresAsync, RetryAsync, KeepAsync],
            token);
        await Lanes.EndOfAsync(race);
        if (!Peer.IsDown)
        {
            await Lanes.EndOfAsync(TryStoreAsync(token).AsTask());
        }

        if (race.Exception?.InnerException is SiteFullException full)
        {
            onState(full.Message);
            await MakeRoomAsync(token);
        }

        await race;
    }

    /// <summary>
    /// A full site cannot pass the additions, so it merges the tombstones ahead of them. It confirms none, and so reads
    /// them again in their turn.
    /// </summary>
    private async Task MakeRoomAsync(CancellationToken token)
    {
        var scan = _compared.Read().Done is null ? null : new ScanPosition(OfRemovals: true);
        while (scan is not null)
        {
            var page = await CheckAsync(await Peer.CallAsync(SiteCalls.Scan, scan, token), token);
            await MergeRemovalsAsync(page, token);
            scan = page.Next;
        }

        var request = new PullRequest(_merged, OfRemovals: true, Round: 0, IsAhead: true);
        var heads = ToCursor((await Peer.CallAsync(SiteCalls.Progress, new Nothing(), token)).Heads);
        while (!ToCursor(request.Cursor).Covers(heads) && await PullAsync(request, token) is { } page)
        {
            await MergeRemovalsAsync(page, token);
            request = request with { Cursor = page.Cursor!, Round = request.Round + 1 };
        }

        await _services.DelayAsync(FullPause, token);
    }

    private async Task AddAsync(Action onWorking, CancellationToken token)
    {
        string cursor = _stored.Added;
        for (int round = 0; await PullAsync(new(cursor, OfRemovals: false, round), token) is { } page; round++)
        {
            cursor = page.Cursor!;
            _added.Add(MergeAdditionsAsync(page, token), page.Entries.Count, ToCursor(cursor));
            await WaitAsync(async () => (await ReadAsync(_added)).Waiting < WaitingMax, token);
            if (round > 0)
            {
                onWorking();
            }
        }
    }

    private async Task RemoveAsync(CancellationToken token)
    {
        await CompareAsync(token);
        for (int round = 0; await PullAsync(new(_merged, OfRemovals: true, round), token) is { } page; round++)
        {
            await MergeTombstonesAsync(page, page.Heads ?? page.Cursor, token);
            _merged = page.Cursor!;
        }
    }

    /// <summary>
    /// Merges the removals that need not wait for the failed versions. It confirms none, so the peer keeps their
    /// tombstones, and all are read again in their turn.
    /// </summary>
    private async Task PassFailuresAsync(CancellationToken token)
    {
        while (true)
        {
            await WaitAsync(() => new(!_failed.IsEmpty && _compared.Read().Done is not { OfRemovals: false }), token);
            await _services.WaitAsync(() => new(_failed.IsEmpty), OrderLimit, token);
            for (var scan = _compared.Read().Done; scan is not null && !_failed.IsEmpty;)
            {
                var page = await CheckAsync(await Peer.CallAsync(SiteCalls.Scan, scan, token), token);
                await PassAsync(page);
                scan = page.Next;
            }

            for (var request = new PullRequest(_merged, OfRemovals: true, Round: 0, IsAhead: true); !_failed.IsEmpty;)
            {
                if (await PullAsync(request, token) is not { } page)
                {
                    return;
                }

                await PassAsync(page);
                request = request with { Cursor = page.Cursor!, Round = request.Round + 1 };
            }
        }

        async Task PassAsync(SitePage page)
        {
            if (page.Heads is { } heads)
            {
                await WaitAsync(async () => (await ReadAsync(_added)).Done.Covers(ToCursor(heads)), token);
                var passing = await new RemovalFilter(_services, Peer, _failed).ApplyAsync(page, token);
                await MergeRemovalsAsync(passing, token);
            }
        }
    }

    /// <summary>Merges all versions and then all tombstones, while the additions follow the feed.</summary>
    private async Task CompareAsync(CancellationToken token)
    {
        if (_stored.Comparison is not { } start)
        {
            return;
        }

        for (ScanPosition? next = start; next is not null;)
        {
            var page = await CheckAsync(await Peer.CallAsync(SiteCalls.Scan, next, token), token);
            if (next.OfRemovals)
            {
                await MergeTombstonesAsync(page, page.Heads, token);
                _compared.Add(Task.CompletedTask, 0, next = page.Next);
                continue;
            }

            next = page.Next ?? new ScanPosition(OfRemovals: true);
            _compared.Add(MergeAdditionsAsync(page, token), page.Entries.Count, next);
            int waitingMax = next.OfRemovals ? 1 : WaitingMax;
            await WaitAsync(async () => (await ReadAsync(_compared)).Waiting < waitingMax, token);
        }

        Log.ComparisonEnds(_services.Logger, Peer.Name);
    }

    /// <summary>
    /// Returns null, and voids the progress, if the peer's feed cannot continue the cursor. So does a restore of the
    /// peer, even with a valid cursor: it brings back versions that earlier pages have left out as deleted.
    /// </summary>
    private async ValueTask<SitePage?> PullAsync(PullRequest request, CancellationToken token)
    {
        var page = await CheckAsync(await Peer.CallAsync(SiteCalls.Pull, request, token), token);
        bool isVoid = page.Cursor is null || page.Standing.Restores != _peerRestores;
        if (isVoid)
        {
            await PeerProgress.ResetAsync(_services, Peer.Member, token);
        }

        return isVoid ? null : page;
    }

    private async ValueTask<SitePage> CheckAsync(SitePage page, CancellationToken token)
    {
        await _membership.CheckStandingAsync(page.Standing, token);
        Interlocked.CompareExchange(ref _peerRestores, page.Standing.Restores, Unknown);
        return page;
    }

    /// <param name="after">The cursor that the additions must pass first, without a failed version.</param>
    private async Task MergeTombstonesAsync(SitePage page, string? after, CancellationToken token)
    {
        // The failures are read second: a page reports them before it counts as done.
        var needed = after is null ? null : ToCursor(after);
        await WaitAsync(
            async () => (needed is null || (await ReadAsync(_added)).Done.Covers(needed)) && _failed.IsEmpty,
            token);

        // Without the bucket there is no version to remove, but a third site could still deliver one.
        foreach (var entry in page.Entries.DistinctBy(one => one.Bucket))
        {
            if (!await _services.WaitAsync(() => IsDecidedAsync(entry.Bucket, token), BucketLimit, token))
            {
                _failed.Add(new(new(entry.Bucket, entry.Key, null), "this site lacks the bucket", IsDeletion: true));
                await WaitAsync(() => IsDecidedAsync(entry.Bucket, token), token);
            }
        }

        await MergeRemovalsAsync(page, token);
        await MergeReturnedAsync(page, token);
    }

    /// <summary>
    /// Undo can return a null version in the place of a newer one. The additions have dropped it while that one was
    /// here, so it is looked up again after the tombstone.
    /// </summary>
    private async Task MergeReturnedAsync(SitePage page, CancellationToken token)
    {
        List<VersionKey> names = [];
        foreach (var entry in page.Entries.Where(one => !one.IsMarker && SiteCodec.DecodeTombstone(one.State).IsNull))
        {
            if (await _services.FindBucketAsync(entry.Bucket, token) is { Versioning: not VersioningMode.Off })
            {
                names.Add(new(entry.Bucket, entry.Key, null));
            }
        }

        while (names.Count > 0)
        {
            var found = await Peer.CallAsync(SiteCalls.Find, new FindRequest([.. names]), token);
            var returned = found.Entries.Where(one => VersionStamps.Of(SiteCodec.DecodeVersion(one.State)).Life > 0);
            await _copier.MergeAsync(_markerJob, [.. returned], token);
            names.RemoveRange(0, Math.Max(1, found.Answered));
        }
    }

    private async ValueTask<bool> IsDecidedAsync(BucketKey bucket, CancellationToken token) =>
        await _services.FindBucketAsync(bucket, token) is not null
        || await _services.IsDeletedAsync(bucket, token)
        || _stored.Skipped?.Any(one => one.IsDeletion && one.Name.Bucket == bucket) == true;

    /// <summary>A marker's entry has an object instead if that has replaced it. The additions bring that.</summary>
    private async Task MergeRemovalsAsync(SitePage page, CancellationToken token)
    {
        var isMarker = page.Entries.ToLookup(entry => entry.IsMarker);
        await Lanes.ForEachAsync(isMarker[false].ToList(), Lookups, entry => MergeTombstoneAsync(entry, token));
        await _copier.MergeAsync(
            _markerJob, [.. isMarker[true].Where(one => SiteCodec.DecodeVersion(one.State).IsDeleteMarker)], token);
    }

    /// <summary>A null delete marker removes the null version, so it comes again with the removals.</summary>
    private Task MergeAdditionsAsync(SitePage page, CancellationToken token) => _copier.MergeAsync(
        _job,
        [.. page.Entries.Where(
            one => SiteCodec.DecodeVersion(one.State) is not { IsNull: true, IsDeleteMarker: true })],
        token);

    private async ValueTask MergeTombstoneAsync(SiteEntry entry, CancellationToken token)
    {
        var (key, tombstone) = (new ObjectKey(entry.Key), SiteCodec.DecodeTombstone(entry.State));
        if (await _services.FindBucketAsync(entry.Bucket, token) is { } bucket
            && !await _services.Sites.IsKnownAsync(bucket, key, tombstone, token))
        {
            // A tombstone of another version with the same number removes nothing here.
            var error = await _services.Content.MergeAsync(bucket, key, tombstone, token);
            SiteServices.Require(error == MetadataError.PreconditionFailed ? MetadataError.None : error, "a tombstone");
            _services.Metrics.Merged(Peer.Name, "tombstone");
        }
    }

    private async Task RetryAsync(CancellationToken token)
    {
        for (var pause = RetryPause; ;)
        {
            pause = await RetryOnceAsync(token) ? RetryPause : Backoff.Doubled(pause, RetryPauseMax);
            if (_failed.HasRoomAgain)
            {
                await PeerProgress.ResetAsync(_services, Peer.Member, token);
                return;
            }

            await _services.DelayAsync(pause, token);
        }
    }

    /// <summary>Returns false if versions have failed again.</summary>
    private async Task<bool> RetryOnceAsync(CancellationToken token)
    {
        foreach (var deletion in _failed.Read().Where(one => one.IsDeletion))
        {
            _failed.Remove(await IsDecidedAsync(deletion.Name.Bucket, token) ? [deletion] : []);
        }

        var listed = _failed.Read().Where(one => !one.IsDeletion).ToList();
        for (int done = 0; done < listed.Count;)
        {
            // A failed addition may be a null delete marker by now, which must wait for its turn.
            bool ofRemovals = listed[done].OfRemovals;
            var request = new FindRequest(
                [.. listed.Skip(done).TakeWhile(one => one.OfRemovals == ofRemovals).Select(one => one.Name)]);
            var page = await CheckAsync(await Peer.CallAsync(SiteCalls.Find, request, token), token);
            if (ofRemovals)
            {
                await _copier.MergeAsync(_markerJob, page.Entries, token);
            }
            else
            {
                await MergeAdditionsAsync(page, token);
            }

            _failed.Remove(listed.Skip(done).Take(page.Answered));
            done += Math.Max(1, page.Answered);
        }

        return listed.Count == 0 || _failed.IsEmpty;
    }

    private async Task KeepAsync(CancellationToken token)
    {
        do
        {
            await _services.DelayAsync(StorePause, token);
        }
        while (await TryStoreAsync(token));
    }

    /// <summary>Returns false if an operator or another process has changed the progress.</summary>
    private async ValueTask<bool> TryStoreAsync(CancellationToken token)
    {
        // The failures are read last: a page reports them before it counts as done.
        var next = _stored with
        {
            Added = $"{_added.Read().Done}",
            Merged = _merged,
            Comparison = _compared.Read().Done,
            Failed = _failed.Read(),
            Unlisted = _failed.Unlisted,
            PeerRestores = _peerRestores == Unknown ? null : _peerRestores,
        };
        string name = PeerProgress.SettingOf(Peer.Member);
        if (next with { Failed = _stored.Failed } == _stored && next.Failed.SequenceEqual(_stored.Failed))
        {
            return (await _services.Metadata.Settings.FindAsync(name, token))?.Version == _storedVersion;
        }

        // The progress holds only for the peer's present history, so a rollback behind it must be detected.
        if (Peer.Contact is not { Header: null })
        {
            await Peer.CallAsync(SiteCalls.Mark, new Nothing(), token);
        }

        var result = await _services.Local.ChangeSettingAsync(
            name, SiteJson.Write(next, SiteJson.Default.PeerProgress), _storedVersion, token);
        if (result.Error == MetadataError.PreconditionFailed)
        {
            return false;
        }

        SiteServices.Require(result.Error, "a peer's progress");
        (_stored, _storedVersion) = (next, result.Version);
        return true;
    }

    private async Task WaitAsync(Func<ValueTask<bool>> isMet, CancellationToken token) =>
        await _services.WaitAsync(isMet, TimeSpan.MaxValue, token);
}
