using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Protocol;

namespace Ambry.Objects.Replay;

/// <summary>
/// Decides the versions of one key from its base, its live blobs and the deletion log. Pure. The rules, in order:
/// <list type="number">
/// <item>Each write that the base lacks follows the base's versions, in the order of the writers' clocks.</item>
/// <item>A version that the disks or the log show as removed is removed.</item>
/// <item>Of the null versions, only the newest that is not removed stays.</item>
/// <item>A removed version becomes a row of undo.</item>
/// </list>
/// The method of each rule has its exceptions, and docs/adr/0170-one-replay.md the reasons.
/// </summary>
internal sealed class KeyReplay
{
    private readonly KeyBase _base;
    private readonly IReadOnlyList<ReplayBlob> _blobs;
    private readonly IReadOnlySet<BlobId> _unreadable;
    private readonly KeyRules _rules;

    /// <summary>The versions that the key has had, oldest first.</summary>
    private readonly List<KeyEntry> _history = [];

    /// <summary>The versions and writes that are no part of the history.</summary>
    private readonly List<KeyEntry> _others = [];
    private Doubts _doubts;

    private KeyReplay(
        KeyBase known, IReadOnlyList<ReplayBlob> blobs, IReadOnlySet<BlobId> unreadable, KeyRules rules) =>
        (_base, _blobs, _unreadable, _rules) = (known, blobs, unreadable, rules);

    /// <param name="blobs">In any order.</param>
    /// <param name="unreadable">The blobs of which no version can be made.</param>
    public static KeyPlan Decide(
        KeyBase known, IReadOnlyList<ReplayBlob> blobs, IReadOnlySet<BlobId> unreadable, KeyRules rules) =>
        new KeyReplay(known, blobs, unreadable, rules).Run();

    private KeyPlan Run()
    {
        var writes = FindLaterWrites();
        AddBase(writes);
        _history.AddRange(writes);

        var outlived = FindOutlived();
        var nulls = FindNulls();
        foreach (var entry in _history.Except(nulls).Where(entry => entry.LoggedAt is not null))
        {
            bool stays = IsLocked(entry) || (IsReadable(entry) && (entry.IsInUse || outlived.Contains(entry)));
            _doubts |= stays ? Doubts.StillLive : Doubts.None;
            entry.Fate = stays ? Fate.Version : FateOfRemoved(entry, mayBeRow: true);
        }

        var replaced = ChooseNull(nulls, outlived);

        // The null version that stays is committed after the other ones, each of which would replace it.
        var first = _others.Concat(_history.Where(entry => entry.Old is not null)).Concat(replaced);
        return new KeyPlan([.. first.Union(_history)], _doubts);
    }

    /// <summary>Rule 1. Returns the writes that follow the base, oldest first.</summary>
    private List<KeyEntry> FindLaterWrites()
    {
        HashSet<Guid> known = [.. _blobs.Where(blob => _base.Known.Contains(blob.Id)).Select(blob => blob.Write)];
        known.UnionWith(_base.Versions.Select(version => version.UploadId).OfType<Guid>());
        HashSet<BlobId?> absorbed = [.. _blobs.Where(blob => !_unreadable.Contains(blob.Id)).Select(b => b.Extends)];

        // Of two lists of one upload, the log names the one that was committed.
        List<ReplayBlob> writes = [.. _blobs.GroupBy(blob => blob.Write)
            .Select(lists => lists.MaxBy(
                blob => (_rules.Log.Find(blob.Id, blob.ReferenceId) is not null, blob.CreatedAt, blob.Id.Uuid))!)
            .OrderBy(blob => (!blob.IsImported, blob.WrittenAt, blob.CreatedAt, blob.IsAppended, blob.Id.Uuid))];
        int lastKnown = writes.FindLastIndex(blob => known.Contains(blob.Write) && !absorbed.Contains(blob.Id));
        int lastNull = writes.FindLastIndex(blob => blob.IsNull && !known.Contains(blob.Write));

        List<KeyEntry> later = [];
        foreach (var (at, blob) in writes.Index().Where(one => !known.Contains(one.Item.Write)))
        {
            var entry = Describe(old: null, blob);
            bool isSound = !absorbed.Contains(blob.Id) && (IsReadable(entry) || entry.LoggedAt is not null);
            bool counts = isSound && Counts(entry, isBeforeKnown: at < lastKnown);
            entry.Fate = counts ? Fate.Version : Fate.Keyless;
            (counts ? later : _others).Add(entry);
            if (!isSound || blob.IsImported || _base is { Current: null, RemovedAt: null })
            {
                continue;
            }

            bool isMissed = !counts && entry.LoggedAt is null && (!blob.IsNull || at == lastNull);
            _doubts |= isMissed ? Doubts.UncertainLeftOut : Doubts.None;
            _doubts |= counts && blob.MayBeEarlier && at == writes.Count - 1 ? Doubts.UncertainAdded : Doubts.None;
        }

        return later;
    }

    /// <summary>
    /// A write counts unless the base has a newer one. Exceptions: an imported version has its own place; a version
    /// that is dated before the current one goes below it; and a write that the base may have refused needs evidence.
    /// </summary>
    private bool Counts(KeyEntry entry, bool isBeforeKnown)
    {
        var (blob, current) = (entry.Blob!, _base.Current);
        if (blob.IsImported)
        {
            return !blob.IsNull || !_base.Versions.Any(version => version.IsNull && !IsDeleted(version)
                && (!version.IsImported || version.LastModified > blob.WrittenAt));
        }

        bool isNewer = current is null || blob.WrittenAt >= current.LastModified || blob.Extends == current.Blob.Id;
        if (blob.IsNull)
        {
            return isNewer && !isBeforeKnown && (!blob.MayBeEarlier || SeemsCommitted(blob, current));
        }

        // An earlier release imported versions with their old dates, but without their numbers.
        bool isOldImport = _rules.BaseBucket?.HasSetting(BucketSettings.Imported) == true
            && blob.WrittenAt < blob.CreatedAt - ReplayCensus.Overlap;
        entry.GoesBelow = !isNewer && (!blob.MayBeEarlier || isOldImport);
        return isNewer || entry.GoesBelow;
    }

    /// <summary>
    /// The write must be later than the key's last rename or deletion, and the object that it replaces must have lost
    /// its blob. Undo keeps that blob, so the write then counts: a refused one has almost always lost its own.
    /// </summary>
    private bool SeemsCommitted(ReplayBlob blob, ObjectVersion? current) =>
        !(blob.CreatedAt < (current is null ? _base.RemovedAt : InstallTime.Of(current)))
        && (current is null or { IsDeleteMarker: true } || _base.Missing.ContainsKey(current.Blob.Id)
            || _rules.BaseUndo?.Retention > TimeSpan.Zero);

    /// <summary>
    /// Rule 2, for the disks. A version leaves without a row if its blob is deleted, or is a part of a later append.
    /// One whose blob is only absent stays, because its disk may return.
    /// </summary>
    private void AddBase(List<KeyEntry> writes)
    {
        HashSet<BlobId?> absorbed = [.. writes.Select(entry => entry.Blob!.Extends)];
        foreach (var version in _base.Versions.Where(version => !version.IsDeleteMarker).Reverse())
        {
            var entry = Describe(version, blob: null);
            bool isAbsorbed = version.IsNull && absorbed.Contains(entry.Id);
            bool leaves = !IsLocked(entry) && (IsDeleted(version) || isAbsorbed);
            entry.Fate = leaves ? Fate.Keyless : Fate.Version;
            entry.IsReplaced = leaves && isAbsorbed && !_rules.HasLock
                && writes.Exists(write => write is { IsNull: true, LoggedAt: null, Blob.IsImported: false });
            (leaves ? _others : _history).Add(entry);
        }
    }

    /// <summary>
    /// Rule 2 has an exception besides locks and content that is in use. If the key had an object at the loss that no
    /// blob shows, such as a copy, its last removed version stands in. Returns the versions that qualify.
    /// </summary>
    private HashSet<KeyEntry> FindOutlived()
    {
        var logged = _history.FindAll(entry => entry.LoggedAt is not null);
        HashSet<KeyEntry> outlived = [.. logged.Where(entry => _rules.Log.IsOutlived(entry.ReferenceId))];
        if (_history is [.., { LoggedAt: not null } newest]
            && (newest.Blob is not null || _base.Current is { IsDeleteMarker: false }))
        {
            HashSet<Guid> present = [.. _base.Versions.Select(version => version.ReferenceId)];
            outlived.UnionWith(logged
                .Where(entry => _rules.Log.FindSurvivor(entry.ReferenceId) is { } copy && !present.Contains(copy))
                .TakeLast(1));
        }

        return outlived;
    }

    /// <summary>
    /// Returns the versions that compete for the null version. A blob has the versioning of the moment when its write
    /// began. So if the base has versioning enabled, its null version leaves only by rule 2.
    /// </summary>
    private List<KeyEntry> FindNulls()
    {
        var nulls = _history.FindAll(entry => entry.IsNull);
        if (nulls is [{ Old: not null } old, ..] && (IsLocked(old) || (old.LoggedAt is null
            && _rules.BaseBucket?.Versioning == VersioningMode.Enabled && nulls[^1].Blob is not { IsImported: true })))
        {
            nulls.Remove(old);
            nulls.ForEach(entry => entry.IsNull = false);
        }

        return nulls;
    }

    /// <summary>Rule 3. Returns the null versions that do not stay, oldest first.</summary>
    private List<KeyEntry> ChooseNull(List<KeyEntry> nulls, HashSet<KeyEntry> outlived)
    {
        int lastAppend = nulls.FindLastIndex(entry => entry.Blob is { IsAppended: true });
        var winner = nulls.Where((entry, at) => MayStay(entry, at == nulls.Count - 1, at < lastAppend)).LastOrDefault()
            ?? nulls.TakeLast(1).FirstOrDefault(entry => IsReadable(entry) && outlived.Contains(entry));
        bool isInOrder = winner is null || winner == nulls[^1];
        _doubts |= !isInOrder || winner?.LoggedAt is not null ? Doubts.StillLive : Doubts.None;

        // A row cannot be made without replacing the null version, so none follows one of the base that stays.
        bool isPlain = _blobs.All(blob => blob is { Mode: VersionMode.Off, IsImported: false, IsAppended: false });
        bool isFollowed = false;
        for (int at = nulls.Count - 1; at >= 0; at--)
        {
            var entry = nulls[at];
            if (entry != winner)
            {
                entry.RemovedAt = nulls.ElementAtOrDefault(at + 1)?.Blob?.WrittenAt ?? _rules.Now;
                entry.Fate = FateOfRemoved(entry, winner?.Old is null && IsKnownRow(entry, isPlain, lastAppend >= 0));
                entry.IsReplaced = isFollowed && isInOrder && !entry.IsInUse && !_rules.HasLock
                    && (entry.LoggedAt is null || _rules.Log.WasReplaced(entry.ReferenceId));
            }

            isFollowed |= entry.IsAdded && entry.IsNull;
        }

        return nulls.FindAll(entry => entry != winner);
    }

    /// <summary>
    /// A null version may stay if the log lacks its removal, or shows its content in use. A live blob before a removed
    /// one has a reason, such as an old copy or a wrong clock. That does not hold for the base's version, which a
    /// later write has replaced, or for a list whose parts a later append may own.
    /// </summary>
    private bool MayStay(KeyEntry entry, bool isNewest, bool isBeforeAppend) => IsReadable(entry)
        && (entry.IsInUse || (entry.LoggedAt is null
            && (isNewest || (entry.Blob is { } blob && !(isBeforeAppend && blob.HasParts)))));

    /// <summary>
    /// Rule 4 for a null version, whose row needs evidence, because it ends in a deletion. The log is evidence. So is
    /// a base with undo, unless an append may own the content, or versioning may have kept the version.
    /// </summary>
    private bool IsKnownRow(KeyEntry entry, bool isPlain, bool hasAppend) => entry.LoggedAt is not null
        || (entry.IsInUse && !hasAppend)
        || (isPlain && _rules.BaseUndo?.Since is not null);

    /// <summary>Rule 4. Content that was in use at the loss is dated now, and so gets the whole retention.</summary>
    private Fate FateOfRemoved(KeyEntry entry, bool mayBeRow)
    {
        entry.RemovedAt = entry.IsInUse ? _rules.Now : entry.LoggedAt ?? entry.RemovedAt;
        return mayBeRow && _rules.KeepsRows && IsReadable(entry) ? Fate.Row : Fate.Keyless;
    }

    private KeyEntry Describe(ObjectVersion? old, ReplayBlob? blob)
    {
        var (id, reference) = old is null ? (blob!.Id, blob.ReferenceId) : (old.Blob.Id, old.ReferenceId);
        var loggedAt = _rules.Log.Find(id, reference);
        return new KeyEntry
        {
            Old = old,
            Blob = blob,
            IsNull = old?.IsNull ?? blob!.IsNull,
            LoggedAt = loggedAt,
            IsInUse = _rules.Log.IsNeeded(id, reference)
                && (loggedAt is null || _rules.Log.HasOther(id, _base.References)),
        };
    }

    private bool IsDeleted(ObjectVersion version) => _base.Missing.GetValueOrDefault(version.Blob.Id);

    private bool IsReadable(KeyEntry entry) => !_unreadable.Contains(entry.Id);

    /// <summary>Only the base's locks count. A blob has its first lock, which a logged removal has outlasted.</summary>
    private bool IsLocked(KeyEntry entry) =>
        entry.Old is { } version && ObjectLock.Of(version).Protects(new(_rules.Now, BypassesGovernance: true));
}
