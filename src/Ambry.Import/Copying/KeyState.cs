using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Objects;

namespace Ambry.Import.Copying;

/// <summary>The versions of one key at the source and here, both newest first. Immutable.</summary>
internal sealed class KeyState
{
    private readonly Dictionary<string, ObjectVersion> _byId = [];

    public KeyState(IReadOnlyList<SourceVersion> source, IReadOnlyList<ObjectVersion> local)
    {
        if (local is [var top, ..] && top.IsExpiryOfImported())
        {
            (Expiry, local) = (top, [.. local.Skip(1)]);
        }

        // A listing may repeat a version at the border of a page.
        (Source, Local) = (source.Count > 1 ? [.. source.DistinctBy(IdOf)] : source, local);
        foreach (ObjectVersion version in local)
        {
            _byId[VersionIds.Format(version)] = version;
        }
    }

    public IReadOnlyList<SourceVersion> Source { get; }

    /// <summary>Without <see cref="Expiry"/>.</summary>
    public IReadOnlyList<ObjectVersion> Local { get; }

    /// <summary>The delete marker that a lifecycle rule here has put over the imported versions.</summary>
    public ObjectVersion? Expiry { get; }

    /// <summary>The write here that hides the source's current version, which has arrived.</summary>
    public ObjectVersion? Cover =>
        Source is [var newest, ..] && Local is [{ IsImported: false } top, ..] && HasArrived(newest)
        && Find(newest)!.IsImported && !(top.IsDeleteMarker && newest.IsMarker)
            ? top
            : null;

    /// <summary>The imported versions that the source does not have.</summary>
    public IEnumerable<ObjectVersion> Extra =>
        Local.Where(version => version.IsImported).ExceptBy(Source.Select(IdOf), VersionIds.Format);

    /// <summary>Whether the versions that have arrived are in the source's order.</summary>
    public bool IsInOrder
    {
        get
        {
            ulong[] numbers = [.. Source.Where(HasArrived).Select(version => Find(version)!.Number)];
            return numbers.Zip(numbers.Skip(1)).All(pair => VersionOrder.IsNewer(pair.First, pair.Second));
        }
    }

    public static string IdOf(SourceVersion version) => version.Id ?? VersionIds.Null;

    /// <summary>The version here with the same id.</summary>
    public ObjectVersion? Find(SourceVersion version) => _byId.GetValueOrDefault(IdOf(version));

    public bool HasArrived(SourceVersion version) => Find(version) is { } local && version.Matches(local);

    /// <summary>Whether a write here has taken the place of the source's null version.</summary>
    public bool IsOverwritten(SourceVersion version) =>
        version.Id is null && Find(version) is { IsImported: false } && !HasArrived(version);

    /// <summary>
    /// A number for each version of the source, or 0 if no free one lies between its neighbours. Numbers follow the
    /// times where they can, so they have room between them, and two importers choose the same.
    /// </summary>
    public ulong[] AssignNumbers()
    {
        ulong[] numbers =
        [
            .. Source.Select(
                one => one.Saved?.Number ?? (HasArrived(one) && Find(one)!.IsImported ? Find(one)!.Number : 0)),
        ];
        var taken = Local.Select(version => version.Number).ToHashSet();

        // From the newest: the highest number that leaves room for the newer versions.
        ulong[] highest = new ulong[numbers.Length];
        ulong above = ulong.MaxValue;
        for (int i = 0; i < numbers.Length; i++)
        {
            above = highest[i] = numbers[i] != 0 ? numbers[i] : Skip(above - 1, -1);
        }

        ulong below = VersionOrder.ImportedFrom;
        for (int i = numbers.Length - 1; i >= 0; i--)
        {
            if (numbers[i] == 0 && below < highest[i])
            {
                ulong byTime = VersionOrder.ImportedAt(Source[i].LastModified);
                numbers[i] = Skip(Math.Clamp(byTime, below + 1, highest[i]), 1);
            }

            below = Math.Max(below, numbers[i]);
        }

        return numbers;

        ulong Skip(ulong number, long step)
        {
            while (taken.Contains(number))
            {
                number = unchecked(number + (ulong)step);
            }

            return number;
        }
    }
}
