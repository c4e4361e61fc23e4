using Ambry.Metadata;
using Ambry.Metadata.Undo;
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
    private readonly HashSet<BlobId> _needed = [];
    private readonly HashSet<Guid> _returned = [];

    public static KnownDeletions None { get; } = new();

    /// <summary>Whether a page may be missing. It could show a restore, so no deletion counts then.</summary>
    public bool IsUnknown { get; private init; }

    public bool IsEmpty => _removed.Count + _buckets.Count == 0;

    /// <param name="since">Earlier deletions belong to a predecessor of the metadata store.</param>
    public static async ValueTask<KnownDeletions> ReadAsync(
        IBlobListing listing, IBlobRouter router, DateTimeOffset since, CancellationToken token)
    {
        var (found, isComplete) = await DeletionLog.SearchAsync(listing, token);
        List<(DeletionPage? Page, DateTimeOffset At)> pages = [];
        foreach (var some in found.Chunk(LaterObjects.InFlight))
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
        known._needed.UnionWith(known._live.Select(reference => reference.Blob));
        return known;
    }

    /// <summary>Whether a version of the blob was deleted, and has returned or left its content to another.</summary>
    public bool IsNeeded(BlobId blob, Guid referenceId) =>
        _deleted.ContainsKey(blob) ? _needed.Contains(blob) : _returned.Contains(referenceId);

    /// <summary>Whether the log shows the reference, and not its deletion.</summary>
    public bool IsLive(ReferenceKey reference) => _live.Contains(reference);

    /// <summary>The time at which the blob lost its last key; null unless it is deleted.</summary>
    public DateTimeOffset? Find(BlobId blob) =>
        !_needed.Contains(blob) && _deleted.TryGetValue(blob, out var at) ? at : null;

    /// <summary>The time at which the version became a row, even if its blob is needed; null if it did not.</summary>
    public DateTimeOffset? Find(ObjectVersion version) =>
        _removed.TryGetValue(new(version.Blob.Id, version.ReferenceId), out var at) ? at : null;

    public DateTimeOffset? FindBucket(string name, DateTimeOffset createdAt) =>
        _buckets.TryGetValue((name, createdAt), out var at) ? at : null;

    private void Add(DeletionPage page, HashSet<UndoneDeletion> undone)
    {
        _live.UnionWith(page.References);
        foreach (var (reference, at) in page.Deletions
            .Where(one => !undone.Contains(new(one.Reference.ReferenceId, one.At))))
        {
            _removed[reference] = at;
            _deleted[reference.Blob] = _deleted.GetValueOrDefault(reference.Blob) is var last && last > at ? last : at;
        }

        foreach (var (name, createdAt, at) in page.Buckets)
        {
            _buckets[(name, createdAt)] = at;
        }
    }
}
