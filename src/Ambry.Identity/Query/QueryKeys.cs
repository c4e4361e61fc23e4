using Ambry.Access;

namespace Ambry.Identity.Query;

/// <summary>Builds the condition keys that describe tags.</summary>
internal static class QueryKeys
{
    public static ConditionValues OfRequestTags(IReadOnlyDictionary<string, string> tags) =>
        ConditionValues.Empty.WithTags("aws:RequestTag/", tags).With("aws:TagKeys", [.. tags.Keys]);

    /// <param name="prefix">Such as "aws:ResourceTag/".</param>
    public static ConditionValues WithTags(
        this ConditionValues keys, string prefix, IEnumerable<KeyValuePair<string, string>> tags) =>
        tags.Aggregate(keys, (all, tag) => all.With(prefix + tag.Key, tag.Value));
}
