using Ambry.S3.Xml;

namespace Ambry.Gateway.Lifecycle;

/// <summary>Rewrites the lifecycle documents that only MinIO takes. One that AWS takes stays as it is. Pure.</summary>
internal static class MinioLifecycle
{
    private const string Filter = "Filter";
    private const string Prefix = "Prefix";

    public static XmlTree Normalize(XmlTree document)
    {
        XmlTree[] rules = [.. document.Children.Where(child => child.Name != "ExpiryUpdatedAt")];
        bool usesPrefixes = Array.TrueForAll(rules, rule => rule[Prefix] is not null && rule[Filter] is null);
        return document with { Children = usesPrefixes ? rules : Array.ConvertAll(rules, WithFilter) };
    }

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
