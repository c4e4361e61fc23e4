using Ambry.Metadata;
using Ambry.Metadata.Undo;

namespace Ambry.Objects.Undo;

/// <summary>Decides which versions a key of a bucket with versioning should have; see ADR 0155. Pure.</summary>
internal sealed class KeyHistory
{
    /// <summary>A client removes a key's marker within this time of the key's versions.</summary>
    private static readonly TimeSpan RunSlack = TimeSpan.FromMinutes(10);

    /// <summary>A marker is dated just before the removal of the null version that it replaces.</summary>
    private static readonly TimeSpan CommitSlack = TimeSpan.FromMinutes(1);

    private readonly RestorePlan _plan;
    private readonly DateTimeOffset? _publicSince;

    /// <param name="live">The key's versions, newest first.</param>
    /// <param name="rows">The key's rows, newest first.</param>
    public KeyHistory(RestorePlan plan, ObjectKey key, IReadOnlyList<ObjectVersion> live, IReadOnlyList<TrashRow> rows)
    {
        (_plan, _publicSince) = (plan, plan.PublicSinceOf(key));
        if (plan.At is { } moment)
        {
            ChooseMoment(moment, live, rows);
        }
        else
        {
            ChooseDeletions(live, rows);
        }
    }

    /// <summary>The earlier state, newest first.</summary>
    public List<PastVersion> Wanted { get; } = [];

    /// <summary>The live versions to remove, newest first.</summary>
    public List<ObjectVersion> Removals { get; } = [];

    public List<string> Left { get; } = [];

    /// <summary>Whether newer objects stay, so that only a copy makes the wanted one current.</summary>
    public bool CopiesTop { get; private set; }

    /// <summary>Whether a client has changed the key since the plan began.</summary>
    public bool IsChanged { get; private set; }

    /// <summary>Whether the plan has to look at a key for this row. The plan's own removals never count.</summary>
    public static bool Concerns(RestorePlan plan, TrashRow row) => plan.At is { } moment
        ? !row.IsReturned && TimeOf(row.Version) <= moment && moment < row.Removal.At
            && (!plan.IsInPlace || row.Removal.At <= plan.StartedAt)
        : !row.IsReplaced && row.Removal.At <= plan.StartedAt && IsAskedFor(plan, row);

    /// <summary>Whether the plan has to look at a key for this live version.</summary>
    public static bool Concerns(RestorePlan plan, ObjectVersion version) => plan.At is { } moment
        ? !plan.IsInPlace || TimeOf(version) > moment || version.LastModified > moment
        : IsAskedFor(plan, version);

    /// <summary>The date of an imported version orders it, whenever it has arrived.</summary>
    private static DateTimeOffset TimeOf(ObjectVersion version) =>
        version.IsImported ? version.LastModified : InstallTime.Of(version);

    /// <summary>No listing shows the rows of markers, so a selection by caller or time may just miss them.</summary>
    private static bool IsAskedFor(RestorePlan plan, TrashRow row) =>
        row.Version.IsDeleteMarker && (plan.Until is not null || plan.By is not null)
            ? !(row.Removal.At + RunSlack < plan.Since) && !(row.Removal.At - RunSlack > plan.Until)
            : plan.Selects(row.Removal);

    /// <summary>A marker does not name its caller. An import reports the removal of its own as a conflict.</summary>
    private static bool IsAskedFor(RestorePlan plan, ObjectVersion marker) => marker.IsDeleteMarker && plan.By is null
        && marker.LastModified >= plan.MarkersSince && marker.LastModified <= plan.StartedAt
        && !(marker.LastModified > plan.Until)
        && !(marker.IsImported && plan.Source.Bucket.HasSetting(BucketSettingNames.Fallback));

    private void ChooseDeletions(IReadOnlyList<ObjectVersion> live, IReadOnlyList<TrashRow> rows)
    {
        var asked = rows.Where(row => Concerns(_plan, row) && !row.IsReturned).ToLookup(IsBeforePublic);
        Merge(live, asked[false]);
        while (Wanted is [var top, ..] && IsDue(top.Version))
        {
            Removals.AddRange(top.Row is null ? [top.Version] : []);
            Wanted.RemoveAt(0);
        }

        KeepOneNull();
        int shown = Wanted.FindIndex(one => !one.Version.IsDeleteMarker);
        if (_plan.IsInPlace && shown > 0 && ReferenceEquals(Wanted[shown].Version, live.ElementAtOrDefault(0)))
        {
            Wanted.RemoveRange(0, shown);
            Left.Add(Omissions.Marker);
        }

        bool hasRows = Wanted.Exists(one => one is { Row: not null, Version.IsDeleteMarker: false });
        bool isHidden = Wanted is [{ Version.IsDeleteMarker: true }, ..];
        Note(isHidden && hasRows, Omissions.Hidden);
        Note(
            asked[true].Any(row => !row.Version.IsDeleteMarker) || (isHidden && IsAskedFor(_plan, Wanted[0].Version)
                && Wanted[0].Version.LastModified < _publicSince),
            Omissions.NotPublic);
        Note(
            _plan.IsInPlace && !isHidden && Wanted.Exists(one => one.Row is null && IsAskedFor(_plan, one.Version)),
            Omissions.Rewritten);
        Note(
            rows.Any(row => row is { IsReplaced: true, IsReturned: false, Version.IsDeleteMarker: false }
                && _plan.Selects(row.Removal)),
            Omissions.Overwritten);
        IsChanged = _plan.IsInPlace && rows.Any(row => !row.IsReplaced && row.Removal.At > _plan.StartedAt);
    }

    private void ChooseMoment(DateTimeOffset moment, IReadOnlyList<ObjectVersion> live, IReadOnlyList<TrashRow> rows)
    {
        Merge([.. live.Where(version => TimeOf(version) <= moment)], rows.Where(row => Concerns(_plan, row)));
        KeepOneNull();
        if (Wanted is [{ Version.IsDeleteMarker: false } top, ..] && (top.Row?.Removal.At < _publicSince
            || live.Concat(rows.Select(row => row.Version))
                .Any(version => TimeOf(version) > moment && TimeOf(version) < _publicSince)))
        {
            Wanted.Clear();
            Left.Add(Omissions.NotPublic);
            return;
        }

        Note(
            Wanted.Exists(one => !one.Version.IsImported && one.Version.LastModified > moment), Omissions.Appended);
        if (!_plan.IsInPlace)
        {
            return;
        }

        // A returning null version replaces a newer one by itself.
        bool returnsNull = Wanted.Exists(one => one is { Row: not null, Version.IsNull: true });
        List<ObjectVersion> newer =
            [.. live.Where(version => TimeOf(version) > moment && !(version.IsNull && returnsNull))];
        bool isShown = Wanted is [{ Version.IsDeleteMarker: false }, ..];
        if (_plan.DeletesNewer || (isShown && newer.TrueForAll(version => version.IsDeleteMarker)))
        {
            Removals.AddRange(newer);
        }
        else if (newer.Count > 0)
        {
            CopiesTop = isShown;
            Left.Add(isShown || newer[0].IsDeleteMarker ? Omissions.NewerVersions : Omissions.Newer);
        }

        // A repeated step meets its own copy.
        IsChanged = live is [var current, ..] && KeyRestores.IsLater(_plan, current)
            && !(CopiesTop && KeyRestores.IsSame(current, Wanted[0].Version));
    }

    private void Merge(IReadOnlyList<ObjectVersion> live, IEnumerable<TrashRow> rows)
    {
        var known = live.Select(version => version.ReferenceId).ToHashSet();
        var missing = rows.Where(row => known.Add(row.Version.ReferenceId));
        Wanted.AddRange(live.Select(version => new PastVersion(version, Row: null))
            .Concat(missing.Select(row => new PastVersion(row.Version, row)))
            .OrderByDescending(one => unchecked((long)one.Version.Number)));
    }

    private void KeepOneNull()
    {
        var nulls = Wanted.FindAll(one => one.Version.IsNull);
        var kept = nulls.Find(one => one.Row is null) ?? nulls.FirstOrDefault();
        Wanted.RemoveAll(one => one.Version.IsNull && !ReferenceEquals(one, kept));
        Note(nulls.Exists(one => !ReferenceEquals(one, kept) && !one.Version.IsDeleteMarker), Omissions.NullVersion);
    }

    private bool IsBeforePublic(TrashRow row) => row.Removal.At < _publicSince;

    private bool IsDue(ObjectVersion marker) =>
        (IsAskedFor(_plan, marker) && !(marker.LastModified < _publicSince))
        || (marker is { IsDeleteMarker: true, IsNull: true } && _plan.MarkersSince is not null
            && Wanted.Exists(one => one is { Row: { } row, Version: { IsNull: true, IsDeleteMarker: false } }
                && VersionOrder.IsNewer(marker.Number, one.Version.Number)
                && (row.Removal.At - marker.LastModified).Duration() <= CommitSlack));

    private void Note(bool applies, string omission) => Left.AddRange(applies ? [omission] : []);
}

/// <param name="Row">Null if the version is live.</param>
internal sealed record PastVersion(ObjectVersion Version, TrashRow? Row);
