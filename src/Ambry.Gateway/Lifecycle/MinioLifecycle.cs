using Ambry.S3.Xml;

namespace Ambry.Gateway.Lifecycle;

/// <summary>Rewrites the lifecycle documents that only MinIO takes. One that AWS takes stays as it is. Pure.</summary>
internal static class MinioLifecycle
{
    private const string Filter = "Filter";
    private const string Prefix = "Prefix";
    private const string Noncurrent = LifecycleRuleReader.Noncurrent;
    private const string Kept = LifecycleRuleReader.Kept;
    private const string Mark = "WithoutNoncurrentDays";

    private static readonly XmlTree Never = new("NoncurrentDays", $"{int.MaxValue}", []);

    public static XmlTree Normalize(XmlTree document)
    {
        XmlTree[] rules = [.. document.Children.Where(child => child.Name != "ExpiryUpdatedAt").Select(Tidy)];
        bool usesPrefixes = Array.TrueForAll(
            rules,
            rule => rule.All(Prefix).Any() && !rule.All(Filter).Any()
                && !rule.All(Noncurrent).Any(action => action.All(Kept).Any()));
        return document with
        {
            Children = usesPrefixes ? rules : [.. rules.Select((rule, index) => rule.ReadRule(index, WithFilter))],
        };
    }

    /// <summary>Whether the rule limits the number of noncurrent versions, at any age.</summary>
    public static bool CountsOnly(XmlTree rule) => rule[Noncurrent] is { Children: [{ Name: Kept }] };

    /// <summary>
    /// An earlier release would apply no rule of a document that lacks days. So such a rule gets days that never pass,
    /// and an element after the rules, which that release skips, has its id.
    /// </summary>
    public static IEnumerable<XmlTree> ToStored(IReadOnlyList<XmlTree> rules) => rules
        .Select(rule => CountsOnly(rule) ? WithDays(rule, [Never]) : rule)
        .Concat(rules.Where(CountsOnly).Select(rule => rule.Require("ID") with { Name = Mark }));

    public static XmlTree[] FromStored(XmlTree document)
    {
        HashSet<string?> marked = [.. document.All(Mark).Select(mark => mark.Text)];
        return [.. document.All("Rule").Select(rule => marked.Contains(rule["ID"]?.Text) ? WithDays(rule, []) : rule)];
    }

    private static XmlTree WithDays(XmlTree rule, XmlTree[] days) => rule with
    {
        Children =
        [
            .. rule.Children.Select(
                child => child.Name == Noncurrent ? child with { Children = [.. days, child.Require(Kept)] } : child),
        ],
    };

    /// <summary>Leaves out the actions that ask for nothing, and renames the older name of the number.</summary>
    private static XmlTree Tidy(XmlTree element) => element with
    {
        Name = element.Name == "MaxNoncurrentVersions" ? Kept : element.Name,
        Children = [.. element.Children.Select(Tidy).Where(child => !IsIdle(child))],
    };

    private static bool IsIdle(XmlTree element) => element.Children.Count == 0 && (element.Name, element.Content.Trim())
        is (Kept, "0") or ("ExpiredObjectAllVersions", "false")
        or ("Expiration" or "Transition" or Noncurrent or "NoncurrentVersionTransition", "");

    /// <summary>A rule with a prefix and a filter that has conditions stays, and is refused later.</summary>
    private static XmlTree WithFilter(XmlTree rule) => (rule[Prefix], rule[Filter]) switch
    {
        (null, not null) or (_, { Children.Count: > 0 }) => rule,
        var (prefix, _) => rule with
        {
            Children =
            [
                .. rule.Children.Where(child => child.Name is not (Prefix or Filter)),
                new XmlTree(Filter, "", prefix is null ? [] : [prefix]),
            ],
        },
    };
}
