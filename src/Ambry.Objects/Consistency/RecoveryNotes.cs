using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>What the deletion log lets a restore or a rebuild say about its own gaps. Not thread safe.</summary>
public sealed class RecoveryNotes
{
    private readonly SortedDictionary<string, (int Objects, int Rows)> _keyless = new(StringComparer.Ordinal);

    /// <summary>The time of the newest deletion in the log; null if it has none, or cannot be read.</summary>
    public DateTimeOffset? LoggedUntil { get; internal set; }

    /// <summary>The lines for the operator.</summary>
    public IEnumerable<string> Describe()
    {
        yield return LoggedUntil is { } until
            ? FormattableString.Invariant($"the deletion log has deletions up to {until:u}. ")
                + "Objects that were deleted later may be back."
            : "the deletion log shows no deletions, so any deleted object that undo kept may be back.";
        foreach (var (key, (objects, rows)) in _keyless)
        {
            yield return $"warning: check {(PlainText)key}: {objects} earlier object(s) of this key were live under "
                + "a copy, a rename or an undo that is lost."
                + (rows == 0 ? "" : $" 'ambryctl undo list' has {rows} of them: restore those before they expire.");
        }
    }

    /// <summary>Counts content that was live at the loss, and does not get its key.</summary>
    internal void AddKeyless(string key, bool hasRow)
    {
        var (objects, rows) = _keyless.GetValueOrDefault(key);
        _keyless[key] = (objects + 1, rows + (hasRow ? 1 : 0));
    }
}
