using System.Text;
using Ambry.Metadata;
using Ambry.Objects;

namespace Ambry.Testing.Simulation;

/// <summary>
/// What the clients know of the versions of the one bucket that keeps them: one that was acknowledged is there until
/// somebody begins to delete it, and one that was seen to be gone comes back only through undo. For one thread only.
/// </summary>
internal sealed class SimVersions
{
    public const string Bucket = "versioned";

    /// <summary>Longer than a run, shorter than the pause before its final clean-up.</summary>
    public static readonly TimeSpan RetentionPeriod = TimeSpan.FromDays(1);

    private readonly HashSet<string> _written = new(StringComparer.Ordinal);
    private readonly HashSet<string> _leaving = new(StringComparer.Ordinal);
    private readonly HashSet<string> _gone = new(StringComparer.Ordinal);
    private readonly HashSet<string> _locked = new(StringComparer.Ordinal);
    private readonly HashSet<string> _returningKeys = new(StringComparer.Ordinal);

    /// <summary>The deleted versions that were listed again, with their ids, after a restore of their key.</summary>
    public int Returns { get; private set; }

    /// <summary>All of them, a few at a time.</summary>
    public static async Task<List<StoredObject>> ListAsync(SimWorld world, int pageItems)
    {
        var listed = new List<StoredObject>();
        while (true)
        {
            var last = listed.LastOrDefault();
            VersionRef? marker = last is null ? null : VersionRef.Of(last.Version);
            var page = await world.Objects.ListVersionsAsync(
                Bucket,
                new VersionListQuery(default, default, last?.Path.Key ?? default, marker, pageItems),
                default);
            SimModel.Demand(page.Value is not null, $"listing versions answers {page.Error}");
            listed.AddRange(page.Value!.Items.Select(Locate));
            if (!page.Value.IsTruncated)
            {
                return listed;
            }
        }
    }

    public static StoredObject Locate(VersionListItem item) =>
        new(new ObjectPath(Bucket, item.Key), item.Version!, VersionIds.Format(item.Version!));

    /// <summary>A write was acknowledged; those of other buckets are no business of this.</summary>
    public void NoteWritten(StoredObject? version)
    {
        if (version is { Version.IsDeleteMarker: false } && version.Path.Bucket.Name == Bucket)
        {
            _written.Add(NameOf(version));
        }
    }

    /// <summary>A lock was acknowledged: the version and the lock must survive every deletion and every stop.</summary>
    public void NoteLocked(StoredObject version) => _locked.Add(NameOf(version));

    public void NoteUnlocked(StoredObject version) => _locked.Remove(NameOf(version));

    public void BeginDeletion(StoredObject version) => _leaving.Add(NameOf(version));

    public void EndDeletion(StoredObject version) => _gone.Add(NameOf(version));

    public void BeginReturn(ObjectKey key) => _returningKeys.Add($"{key}");

    /// <summary>While nothing runs: what is listed is what there is from now on.</summary>
    public void Settle(List<StoredObject> listed)
    {
        var locked = listed.Where(version => ObjectLock.Of(version.Version).Protects(default)).Select(NameOf);
        SimModel.Demand(_locked.IsSubsetOf(locked), "a locked version is gone or has lost its lock");
        var there = listed.Where(
            version => !version.Version.IsDeleteMarker).Select(NameOf).ToHashSet(StringComparer.Ordinal);
        foreach (string name in _written.Where(name => !there.Contains(name)))
        {
            SimModel.Demand(_leaving.Contains(name), $"the version {name} is gone and nobody deleted it");
            _gone.Add(name);
        }

        Returns += _gone.RemoveWhere(name => there.Contains(name) && _returningKeys.Contains(name.Split(' ')[0]));
        _returningKeys.Clear();
        SimModel.Demand(!there.Overlaps(_gone), "a version that was deleted is back");
        _written.Clear();
        _written.UnionWith(there);
        _leaving.Clear();
    }

    private static string NameOf(StoredObject version) =>
        $"{Encoding.UTF8.GetString(version.Path.Key.Span)} {version.VersionId} {SimModel.Identity(version)}";
}
