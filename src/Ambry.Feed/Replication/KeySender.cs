using Ambry.Feed.Delivery;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Sites;

namespace Ambry.Feed.Replication;

/// <summary>
/// Brings one key up to date at one destination, from the present state of its versions. The target orders versions by
/// arrival, so they go oldest first. After a late one, the newest goes again. One caller at a time.
/// </summary>
internal sealed class KeySender(ReplicaRoute route, ReplicaItem item, VersionSender sender)
{
    /// <summary>Bounds the memory of a key with a long history.</summary>
    private const int UnsentMax = 1024;
    private const int ListedMax = 256;

    /// <summary>Keeps a key whose versions all fail from costing an attempt for each, with every change.</summary>
    private const int PassedTriesMax = 16;

    // Of the present attempt: the failed versions since the last that arrived, and the versions that it has handled.
    private readonly List<(ObjectVersion Version, string Cause)> _passed = [];
    private readonly HashSet<VersionRef> _handled = [];
    private (VersionRef Version, Exception Fault)? _failure;

    // The delete marker that the present attempt has held, until a newer version hides it.
    private ObjectVersion? _held;

    public int Sent { get; private set; }

    /// <summary>Whether the last attempt has left versions as failed.</summary>
    public bool HasFailures { get; private set; }

    /// <summary>Whether the key waits for an import, which adds its versions newest first.</summary>
    public bool IsDeferred { get; private set; }

    /// <summary>Whether the last attempt sent something, and then failed.</summary>
    public bool WasInterrupted { get; private set; }

    private FeedServices Services => route.Services;

    private ObjectKey Key => item.Id.Key;

    public Task AbortAsync() => sender.AbortAsync();

    public async Task SendAsync(ReplicatedBucket source, SendMode mode, CancellationToken token)
    {
        var (before, known) = (Sent, mode == SendMode.InOrder ? null : _failure);
        (_failure, _held, IsDeferred) = (null, null, false);
        try
        {
            if (item.LateMark is { } mark && mode != SendMode.Last)
            {
                await sender.ReopenCoveredAsync(mark, token);
            }

            if (item.MayBeHidden && await UncoverAsync(source, token))
            {
                Sent++;
            }

            if (Replicator.IsUndoneWrite(item.Record) && await sender.CoverUndoneAsync(SendsMarkers(source), token))
            {
                Sent++;
            }

            ulong? newest = await SendUnsentAsync(source, mode, known, token);
            foreach (VersionRef named in item.Versions.Where(one => !IsDeferred && !_handled.Contains(one)))
            {
                await CompareAsync(source, named, newest, mode, token);
            }

            if (mode == SendMode.Ahead && _passed.Count > 0)
            {
                throw new IOException(_passed[^1].Cause);
            }
        }
        finally
        {
            WasInterrupted = Sent > before && _failure is not null;
            _passed.Clear();
            _handled.Clear();
        }
    }

    public async Task RecordFailureAsync(CancellationToken token)
    {
        if (_failure is var (named, fault) && await sender.FindAsync(named, token) is { } version)
        {
            await sender.FailAsync(version, TargetRetries.Describe(fault), isOvertaken: false, token);
        }
    }

    private static bool HasCustomerKey(ObjectVersion version) =>
        Envelope.Of(version.Fields)?.Kind == EncryptionKind.Customer;

    /// <summary>
    /// A key that is absent there was deleted there if the rule sends no markers. A scan assumes that also for a
    /// replica's key, because the destination has clients that write it.
    /// </summary>
    private async Task<bool> UncoverAsync(ReplicatedBucket source, CancellationToken token) =>
        (await Services.Metadata.FindObjectAsync(source.Bucket, Key, token)).OrAbsent() is { } current
        && (item.Record is not null || !ReplicationState.Of(current).IsReplica)
        && source.Rules.Select(Key, current, route.Shard)
            .Any(rule => rule.SendsMarkers && (rule.Target, rule.Bucket) == (route.Known.Name, sender.Bucket))
        && await sender.UncoverAsync(current, token);

    private bool SendsMarkers(ReplicatedBucket source) => source.Rules.Select(Key, [])
        .Any(rule => rule.SendsMarkers && (rule.Target, rule.Bucket) == (route.Known.Name, sender.Bucket));

    private ReplicationRule? FindRule(ReplicatedBucket source, ObjectVersion version) =>
        source.ListCopies(route.Known, Key, version, route.Shard)
            .FirstOrDefault(one => one.Rule.Bucket == sender.Bucket).Rule;

    /// <summary>Returns the number of the version at and below which none can be sent; null for none.</summary>
    /// <param name="known">A failure of a moment ago, which is not repeated.</param>
    private async Task<ulong?> SendUnsentAsync(
        ReplicatedBucket source, SendMode mode, (VersionRef Version, Exception Fault)? known, CancellationToken token)
    {
        var (first, doneUpTo, hasAsked) = ((ulong?)null, (ulong?)null, false);
        for (bool hasMore = true; hasMore;)
        {
            (var unsent, hasMore, ulong? settled) = await ListUnsentAsync(source, doneUpTo, token);
            if (doneUpTo is null)
            {
                first = settled;
            }

            if (!hasAsked && unsent.Any(one => one.Version.IsImported))
            {
                // An import that has ended by now may have added versions since the listing.
                await Services.Feed.CatchUpAsync(token);
                IsDeferred = await Services.IsImportingAsync(
                    Services.Feed.FindBucket(source.Bucket.Id) ?? source.Bucket, token);
                (hasAsked, hasMore) = (true, !IsDeferred);
                continue;
            }

            foreach (var (version, rule) in unsent.Reverse())
            {
                string? cause = known is var (named, fault) && named.Matches(version) ? TargetRetries.Describe(fault)
                    : _passed.Count < PassedTriesMax ? null
                    : mode == SendMode.Ahead ? throw new IOException(_passed[^1].Cause)
                    : item.Record is null ? null
                    : sender.CopyOf(version)?.Failure;

                // The removal of a version may have moved an older one past the listing, so that is read again.
                bool exists = await SendVersionAsync(version, rule, mode, cause, token);
                hasMore |= !exists && await sender.FindAsync(VersionRef.Of(version), token) is null;
                if (exists)
                {
                    doneUpTo = version.Number;
                }
            }
        }

        return first;
    }

    /// <summary>Returns false if the version is gone.</summary>
    /// <param name="cause">Unless it is null, the version fails for it without an attempt.</param>
    private async Task<bool> SendVersionAsync(
        ObjectVersion version, ReplicationRule rule, SendMode mode, string? cause, CancellationToken token)
    {
        _handled.UnionWith(item.Versions.Where(named => named.Matches(version)));
        if (HasCustomerKey(version))
        {
            await FailAsync(version, "only the client has the key of this object", isOvertaken: false, token);
            return true;
        }

        if (_held is not null && VersionOrder.IsNewer(version.Number, _held.Number))
        {
            await sender.OmitAsync(_held, token);
            _held = null;
        }

        if (await TryAdoptAsync(version, rule, mode, token))
        {
            return true;
        }

        // A marker with a state is one that MinIO has owed, or that had arrived.
        if (version.IsDeleteMarker && route.Known.HoldsDeletions
            && !(version.IsImported && sender.CopyOf(version) is not null))
        {
            _held = version;
            return true;
        }

        // An earlier worker's scan may have sent the older versions.
        bool mayHaveArrived = !item.IsNew || VersionOrder.IsNewer(item.Record!.Number, version.Number)
            || sender.CopyOf(version) is not null;
        bool exists = true;
        cause ??= await TryAsync(
            version, mode, async () => exists = await sender.SendAsync(version, rule, mayHaveArrived, token), token);
        if (cause is not null)
        {
            _passed.AddRange(_passed.Count < UnsentMax ? [(version, cause)] : []);
            if (mode == SendMode.Last)
            {
                await FailAsync(version, cause, isOvertaken: false, token);
            }
        }
        else if (exists)
        {
            foreach (var (older, why) in _passed)
            {
                await FailAsync(older, why, isOvertaken: true, token);
            }

            _passed.Clear();
        }

        return exists;
    }

    /// <summary>Sends the attributes of a version that has arrived, or marks one that no longer can.</summary>
    private async Task CompareAsync(
        ReplicatedBucket source, VersionRef named, ulong? newest, SendMode mode, CancellationToken token)
    {
        if (await sender.FindAsync(named, token) is not { } version || FindRule(source, version) is not { } rule
            || !ReplicationStatus.IsOwed(sender.CopyOf(version), version))
        {
            return;
        }

        if (sender.CopyOf(version) is { VersionId: { } id })
        {
            SendMode own = mode == SendMode.Last ? mode : SendMode.InOrder;
            if (await TryAsync(version, own, () => sender.UpdateAsync(version, id, token), token) is { } cause)
            {
                await FailAsync(version, cause, isOvertaken: false, token);
            }
        }
        else if (newest is { } number && !VersionOrder.IsNewer(version.Number, number)
            && !await TryAdoptAsync(version, rule, mode, token))
        {
            for (bool goesOn = IsLate(version); goesOn && !_handled.Contains(named);)
            {
                goesOn = await SendLateAsync(source, mode, token);
            }

            if (!IsDeferred && !_handled.Contains(named))
            {
                await FailAsync(version, sender.CopyOf(version)?.Failure, isOvertaken: true, token);
            }
        }
    }

    /// <summary>A version that was made pending to cover late ones must really be sent again.</summary>
    private async Task<bool> TryAdoptAsync(
        ObjectVersion version, ReplicationRule rule, SendMode mode, CancellationToken token)
    {
        bool isThere = false;
        if (version.IsImported && sender.CopyOf(version) is null or { IsOwedByMinio: true })
        {
            await TryAsync(
                version, mode, async () => isThere = await sender.TryAdoptAsync(version, rule, token), token);
        }

        return isThere;
    }

    /// <summary>An import, undo or another site can add a version below those that have arrived.</summary>
    private bool IsLate(ObjectVersion version) => !HasCustomerKey(version) && (sender.CopyOf(version) is { } copy
        ? copy is { IsDemanded: true, IsSkipped: false } or { IsOwedByMinio: true }
        : version.IsImported || Stamps.IsStamp(version.Number) || item.Record is { Origin.IsOfUndo: true });

    /// <summary>
    /// Sends some late versions, and then the newest that had arrived. That is pending meanwhile, so it follows also
    /// after a crash. Returns false if none can be sent.
    /// </summary>
    private async Task<bool> SendLateAsync(ReplicatedBucket source, SendMode mode, CancellationToken token)
    {
        var ofKey = VersionWalk.All with
        {
            Prefix = Key.Bytes,
            KeyMarker = Key.Bytes,
            VersionMarker = VersionOrder.AboveAll,
            MaxItems = ListedMax,
        };
        var listed = await Services.Metadata.WalkVersionsAsync(source.Bucket, ofKey, token)
            .TakeWhile(one => one.Key.Span.SequenceEqual(Key.Span)).Select(one => one.Version!)
            .SkipWhile(one => sender.CopyOf(one) is not { HasArrived: true })
            .Where((one, place) => place == 0
                || (IsLate(one) && !_handled.Contains(VersionRef.Of(one)) && FindRule(source, one) is not null))
            .Take(UnsentMax).ToListAsync(token);
        IsDeferred = listed.Exists(one => one.IsImported) && await Services.IsImportingAsync(source.Bucket, token);
        if (IsDeferred || listed is not [var newest, _, ..] || FindRule(source, newest) is null
            || !await sender.TryReopenAsync(newest, token))
        {
            return false;
        }

        foreach (ObjectVersion one in Enumerable.Reverse(listed))
        {
            // A listing omits the parts of large versions.
            _handled.Add(VersionRef.Of(one));
            if (await sender.FindAsync(VersionRef.Of(one), token) is { } version
                && FindRule(source, version) is { } rule)
            {
                SendMode own = mode == SendMode.Last ? mode : SendMode.InOrder;
                await SendVersionAsync(version, rule, own, cause: null, token);
            }
        }

        return true;
    }

    private Task FailAsync(ObjectVersion version, string? cause, bool isOvertaken, CancellationToken token)
    {
        HasFailures = true;
        return sender.FailAsync(version, cause, isOvertaken, token);
    }

    /// <summary>Returns the cause of a failure that the mode passes over, and throws the others.</summary>
    private async Task<string?> TryAsync(
        ObjectVersion version, SendMode mode, Func<Task<bool>> send, CancellationToken token)
    {
        try
        {
            if (await send())
            {
                Services.Metrics.Attempted(route.Known.Name, "sent");
                Sent++;
            }

            return null;
        }
        catch (Exception thrown) when (!token.IsCancellationRequested && !TargetAwayException.IsShownBy(thrown))
        {
            Exception fault = VersionSender.Classify(thrown);
            _failure = (VersionRef.Of(version), fault);
            return mode == SendMode.InOrder ? throw fault : TargetRetries.Describe(fault);
        }
    }

    /// <summary>
    /// Walks from the newest version to the first that has arrived, and returns the oldest of those between.
    /// </summary>
    private async Task<(Queue<(ObjectVersion Version, ReplicationRule)> Unsent, bool HasMore, ulong? Settled)>
        ListUnsentAsync(ReplicatedBucket source, ulong? doneUpTo, CancellationToken token)
    {
        var (unsent, hasMore, below) = (new Queue<(ObjectVersion, ReplicationRule)>(), false, (ulong?)null);
        bool isBelowReplica = false;
        for (var (limit, goesOn) = (4, true); goesOn; limit = Math.Min(4 * limit, ListedMax))
        {
            (var page, goesOn) =
                await Services.Feed.Replication.ListVersionsAsync(source.Bucket, Key, below, limit, token);

            // A version that stops being current during the read appears twice.
            foreach (var version in page.Where(one => below is not { } last || VersionOrder.IsNewer(last, one.Number)))
            {
                // A replica may be current at the destination, where a late retry would hide it. An overtaken version
                // is due again only once a client has made it current here.
                RemoteCopy? copy = sender.CopyOf(version);
                isBelowReplica |= ReplicationState.Of(version).IsReplica && copy is null;
                if ((doneUpTo is { } done && !VersionOrder.IsNewer(version.Number, done))
                    || copy is { HasArrived: true } || (copy is { IsOvertaken: true } && below is not null)
                    || (isBelowReplica && (item.Record is null || copy is not null)))
                {
                    return (unsent, hasMore, version.Number);
                }

                below = version.Number;
                if (copy is not { IsSkipped: true } && FindRule(source, version) is { } rule)
                {
                    unsent.Enqueue((version, rule));
                    hasMore |= unsent.Count > UnsentMax && unsent.TryDequeue(out _);
                }
            }
        }

        return (unsent, hasMore, null);
    }
}
