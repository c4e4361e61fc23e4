using System.Text.RegularExpressions;

namespace Ambry.Identity.Query;

/// <summary>The patterns of AWS's service models that several actions share.</summary>
internal static partial class QueryPatterns
{
    /// <summary>The name of a user, group, role, policy or session.</summary>
    [GeneratedRegex(@"[\w+=,.@-]+", RegexOptions.ECMAScript)]
    public static partial Regex Name { get; }

    [GeneratedRegex(@"[\p{L}\p{Z}\p{N}_.:/=+\-@]*")]
    public static partial Regex Tag { get; }

    [GeneratedRegex(@"[\w+=/:,.@-]*", RegexOptions.ECMAScript)]
    public static partial Regex SerialNumber { get; }

    [GeneratedRegex("[0-9]*")]
    public static partial Regex Digits { get; }
}
