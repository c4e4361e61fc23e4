using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>
/// The actions on a bucket's deleted objects. Only an Allow that spells their prefix grants them, and only within the
/// account that owns the bucket, so no policy from before undo has gained a right. Any Deny applies.
/// </summary>
public static class UndoActions
{
    public const string Prefix = "undo:";
    public const string List = Prefix + "List";
    public const string Restore = Prefix + "Restore";
    public const string Erase = Prefix + "Erase";

    internal static bool HasPrefix(string name) => name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a pattern spells the prefix and matches one of the actions.</summary>
    internal static bool AreNamedBy(string pattern) => HasPrefix(pattern) && Array.Exists(
        [List, Restore, Erase], name => new Wildcard(pattern.ToLowerInvariant()).Matches(name.ToLowerInvariant()));
}
