using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects.Replay;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>
/// The whole deletion log in memory, for a restore or a rebuild. A blob is <i>deleted</i> if a deletion names each of
/// its known references. It is <i>needed</i> if it has another reference: a copy, a new name, a shared part or a
/// restore by undo. Immutable once it is read.
/// </summary>
internal sealed class KnownDeletions
{
    private readonly Dictionary<ReferenceKey, DateTimeOffset> _removed = [];
    private readonly Dictionary<(string Name, DateTimeOffset CreatedAt), DateTimeOffset> _buckets = [];
    private readonly Dictionary<BlobId, DateTimeOffset> _deleted = [];
    private readonly HashSet<ReferenceKey> _live = [];
    private readonly Dictionary<(Guid ReferenceId, DateTimeOffset At), Deletion> _deletions = [];
    private readonly HashSet<Guid> _replaced = [];
    private readonly HashSet<Guid> _outlived = [];
    private readonly Dictionary<Guid, Guid> _survivors = [];
    private readonly HashSet<Guid> _returned = [];
    private Dictionary<BlobId, ReferenceKey[]> _needed = [];

    public static KnownDeletions None { get; } = new();

    /// <summary>Whether a page may be missing. It could show a restore, so no deletion counts then.</summary>
    public bool IsUnknown { get; private init; }

    public bool IsEmpty => _removed.Count + _buckets.Count + _returned.Count == 0;

    /// <summary>The time of the newest deletion; null for none. Nothing shows how far the log lagged.</summary>
    public DateTimeOffset? Until => _removed.Values.Concat(_buckets.Values).Max(at => (DateTimeOffset?)at);

    /// <param name="since">Earlier deletions belong to a predecessor of the metadata store.</param>
    public static async ValueTask<KnownDeletions> ReadAsync(
        IBlobListing listing, IBlobRouter router, DateTimeOffset since, CancellationToken token)
    {
        var (found, isComplete) = await DeletionLog.SearchAsync(listing, token);
        List<(DeletionPage? Page, DateTimeOffset At)> pages = [];
        foreach (var some in found.Chunk(MetadataReplay.InFlight))
        {
            pages.AddRange(await Task.WhenAll(
                some.Select(async one => (await DeletionLog.TryReadAsync(router, one.Key, token), one.Value))));
        }

        if (pages.Exists(one => one.Page is null) || (!isComplete && pages.Count > 0))
        {
            return new() { IsUnknown = true };
        }

        var known = new KnownDeletions();
        long floor = pages.Where(one => one.Page!.IsFloor).Max(one => (long?)one.Page!.Series) ?? 0;

        // The notices of restores belong to no series.
        List<DeletionPage> valid = [.. pages
            .Where(one => one.Page!.Series == 0 || (one.Page.Series >= floor && one.At >= since))
            .Select(one => one.Page!)];
        HashSet<UndoneDeletion> undone = [.. valid.SelectMany(page => page.Undone)];
        valid.ForEach(page => known.Add(page, undone));
        known._returned.UnionWith(undone.Select(one => one.ReferenceId));
        known._live.ExceptWith(known._removed.Keys);
        known._needed = known._live.GroupBy(one => one.Blob).ToDictionary(set => set.Key, set => set.ToArray());
        known.FindOutlived();
        return known;
    }

    /// <summary>Whether a version of the blob was deleted, and has returned or left its content to another.</summary>
    public bool IsNeeded(BlobId blob, Guid referenceId) =>
        _deleted.ContainsKey(blob) ? _needed.ContainsKey(blob) : _returned.Contains(referenceId);

    /// <summary>Whether the blob has a live reference beyond these. That of an overlarge set always is one.</summary>
    public bool HasOther(BlobId blob, IReadOnlySet<ReferenceKey> references) =>
        _needed.TryGetValue(blob, out var live)
        && Array.Exists(live, one => one.ReferenceId == Guid.Empty || !references.Contains(one));

    /// <summary>Whether another object took the version's place when it was removed.</summary>
    public bool WasReplaced(Guid referenceId) => _replaced.Contains(referenceId);

    /// <summary>Whether the version was removed, and the last removal under its key left another object.</summary>
    public bool IsOutlived(Guid referenceId) => _outlived.Contains(referenceId);

    /// <summary>The reference of a copy that kept a deleted version's key in use until the loss.</summary>
    public Guid? FindSurvivor(Guid referenceId) => _survivors.TryGetValue(referenceId, out var copy) ? copy : null;

    /// <summary>The time at which the blob lost its last key; null unless it is deleted.</summary>
    public DateTimeOffset? Find(BlobId blob) =>
        !_needed.ContainsKey(blob) && _deleted.TryGetValue(blob, out var at) ? at : null;

    /// <summary>The time at which the version became a row, even if its blob is needed; null if it did not.</summary>
    public DateTimeOffset? Find(ObjectVersion version) => Find(version.Blob.Id, version.ReferenceId);

    /// <inheritdoc cref="Find(ObjectVersion)"/>
    public DateTimeOffset? Find(BlobId blob, Guid referenceId) =>
        _removed.TryGetValue(new(blob, referenceId), out var at) ? at : null;

    public DateTimeOffset? FindBucket(string name, DateTimeOffset createdAt) =>
        _buckets.TryGetValue((name, createdAt), out var at) ? at : null;

    /// <summary>Finds the removed versions whose keys were in use at the loss.</summary>
    private void FindOutlived()
    {
        _replaced.UnionWith(_deletions.Where(one => one.Value.IsReplaced).Select(one => one.Key.ReferenceId));
        var followed = _deletions.Values.Select(one => one.Previous).ToHashSet();
        foreach (var last in _deletions.Where(one => one.Value.IsReplaced && !followed.Contains(one.Key)))
        {
            (Guid ReferenceId, DateTimeOffset At)? next = last.Key;
            while (next is { } row && _outlived.Add(row.ReferenceId))
            {
                next = _deletions.GetValueOrDefault(row).Previous;
            }
        }

        // Newest first, because a survivor may have been deleted later, and have left one of its own.
        HashSet<Guid> removed = [.. _removed.Keys.Select(one => one.ReferenceId)];
        foreach (var deletion in _deletions.Values.OrderByDescending(one => one.At))
        {
            if (deletion.Survivor is { } copy
                && (removed.Contains(copy) && !IsOutlived(copy) ? FindSurvivor(copy) : copy) is { } last)
            {
                _survivors[deletion.Reference.ReferenceId] = last;
            }
        }

        _deletions.Clear();
        _deletions.TrimExcess();
    }

    private void Add(DeletionPage page, HashSet<UndoneDeletion> undone)
    {
        _live.UnionWith(page.References);
        foreach (var deletion in page.Deletions
            .Where(one => !undone.Contains(new(one.Reference.ReferenceId, one.At))))
        {
            var (reference, at) = deletion;
            _deletions[(reference.ReferenceId, at)] = deletion;
            _removed[reference] = at;
            _deleted[reference.Blob] = _deleted.GetValueOrDefault(reference.Blob) is var last && last > at ? last : at;
        }

        foreach (var (name, createdAt, at) in page.Buckets)
        {
            _buckets[(name, createdAt)] = at;
        }
    }
}
