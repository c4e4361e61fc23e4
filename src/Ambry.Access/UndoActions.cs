using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>
/// The actions on a bucket's deleted objects. Only an Allow that spells their prefix grants them, and only within the
/// account that owns the bucket, so no policy from before undo has gained a right. Any Deny applies. They are decided
/// for each key, and an ask without a key is about any key of the bucket; see ADR 0159.
/// </summary>
public static class UndoActions
{
    public const string Prefix = "undo:";
    public const string List = Prefix + "List";
    public const string Restore = Prefix + "Restore";
    public const string Erase = Prefix + "Erase";

    internal static readonly string[] All = [List, Restore, Erase];

    internal static bool HasPrefix(string name) => name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a pattern spells the prefix and matches one of the actions.</summary>
    internal static bool AreNamedBy(string pattern) => Array.Exists(All, action => Names(pattern, action));

    internal static bool Names(string pattern, string action) =>
        HasPrefix(pattern) && new Wildcard(pattern.ToLowerInvariant()).Matches(action.ToLowerInvariant());
}
