namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Edits the directory within one flush transaction. Pages are copied on first change, and only those whose leaves or
/// bounds changed are written. Readers see nothing until the transaction commits. Engine thread only.
/// </summary>
internal sealed class DirectoryEditor(LeafDirectory directory, LeafStore store)
{
    private readonly List<LeafRef>?[] _edited = new List<LeafRef>?[directory.Pages.Length];
    private readonly bool[] _reshaped = new bool[directory.Pages.Length];

    public LeafRef this[LeafPlace place] => Leaves(place.Page)[place.Slot];

    public LeafPlace Find(ReadOnlySpan<byte> key)
    {
        // The page's first leaves may have been merged into the previous page, and the merged leaf may have been split
        // since. The very first leaf is never merged away.
        for (var page = directory.Find(key).Page; ; page--)
        {
            if (DirectoryPage.Find(Leaves(page), key) is var slot and >= 0)
            {
                return new LeafPlace(page, slot);
            }
        }
    }

    public LeafPlace? Previous(LeafPlace place)
    {
        if (place.Slot > 0)
        {
            return place with { Slot = place.Slot - 1 };
        }

        for (var page = place.Page - 1; page >= 0; page--)
        {
            if (Leaves(page).Count > 0)
            {
                return new LeafPlace(page, Leaves(page).Count - 1);
            }
        }

        return null;
    }

    /// <summary>The leaf's exclusive upper bound; null for the last leaf.</summary>
    public ReadOnlyMemory<byte>? UpperBound(LeafPlace place)
    {
        if (place.Slot + 1 < Leaves(place.Page).Count)
        {
            return Leaves(place.Page)[place.Slot + 1].LowerBound;
        }

        for (var page = place.Page + 1; page < _edited.Length; page++)
        {
            if (Leaves(page).Count > 0)
            {
                return Leaves(page)[0].LowerBound;
            }
        }

        return null;
    }

    /// <summary>Replaces one leaf with zero or more leaves.</summary>
    public void Replace(LeafPlace place, IReadOnlyList<LeafRef> leaves)
    {
        var page = _edited[place.Page] ??= [.. directory.Pages[place.Page].Leaves];
        _reshaped[place.Page] |= leaves.Count != 1 || leaves[0].Id != page[place.Slot].Id;
        page.RemoveAt(place.Slot);
        page.InsertRange(place.Slot, leaves);
    }

    /// <summary>Writes the reshaped pages and returns the directory as it will be after the commit.</summary>
    public LeafDirectory Finish()
    {
        var pages = new List<DirectoryPage>(_edited.Length + 1);
        for (var i = 0; i < _edited.Length; i++)
        {
            if (_edited[i] is not { } leaves)
            {
                pages.Add(directory.Pages[i]);
            }
            else if (!_reshaped[i])
            {
                pages.Add(new DirectoryPage(directory.Pages[i].Id, [.. leaves]));
            }
            else
            {
                AddReshaped(pages, directory.Pages[i].Id, leaves);
            }
        }

        return new LeafDirectory([.. pages]);
    }

    private IReadOnlyList<LeafRef> Leaves(int page) =>
        (IReadOnlyList<LeafRef>?)_edited[page] ?? directory.Pages[page].Leaves;

    private void AddReshaped(List<DirectoryPage> pages, int id, List<LeafRef> leaves)
    {
        if (leaves.Count == 0)
        {
            store.DeleteDirectoryPage(id);
            return;
        }

        if (pages.Count > 0 && leaves.Count < LeafLimits.DirectoryEntriesSmall
            && pages[^1].Leaves.Length + leaves.Count <= LeafLimits.DirectoryEntriesMax / 2)
        {
            store.DeleteDirectoryPage(id);
            pages[^1] = new DirectoryPage(pages[^1].Id, [.. pages[^1].Leaves, .. leaves]);
            store.WriteDirectoryPage(pages[^1]);
            return;
        }

        var parts = (leaves.Count + LeafLimits.DirectoryEntriesMax - 1) / LeafLimits.DirectoryEntriesMax;
        for (var part = 0; part < parts; part++)
        {
            var start = leaves.Count * part / parts;
            var end = leaves.Count * (part + 1) / parts;
            var page = new DirectoryPage(part == 0 ? id : store.TakeDirectoryId(), [.. leaves[start..end]]);
            store.WriteDirectoryPage(page);
            pages.Add(page);
        }
    }
}
