namespace Ambry.Access.Policies;

/// <summary>The values of a condition, compiled for an <see cref="AttributeValue"/>. Immutable.</summary>
internal sealed class AttributePatterns
{
    private const string KeyId = "s3:x-amz-server-side-encryption-aws-kms-key-id";
    private const string GrantPrefix = "s3:x-amz-grant-";

    private readonly IValuePattern[] _all;

    /// <summary>A lone star asks whether the writer named a value, so it does not apply to implied ones.</summary>
    private readonly IValuePattern[] _specific;

    /// <summary>The patterns for a whole list of grantees.</summary>
    private readonly IValuePattern[] _lists;

    public AttributePatterns(ConditionKey key, string[] values, Func<string, IValuePattern?> compile)
    {
        var patterns = (
            from value in values
            let text = key.Name == KeyId ? WithoutRegion(value)
                : key.Name.StartsWith(GrantPrefix, StringComparison.Ordinal) ? ToGrantees(value)
                : value
            let pattern = compile(text)
            where pattern is not null
            select (Text: text, Pattern: pattern)).ToList();
        _all = [.. patterns.Select(one => one.Pattern)];
        _specific = [.. patterns.Where(one => one.Text != "*").Select(one => one.Pattern)];
        _lists = [.. patterns.Where(one => one.Text.Contains(',')).Select(one => one.Pattern)];
    }

    public bool ListsAnyImplied(AttributeValue value, in Evaluation evaluation) =>
        ListsAny(_specific, value.Implied, evaluation);

    public bool ListsAllImplied(AttributeValue value, in Evaluation evaluation)
    {
        foreach (var implied in value.Implied)
        {
            if (!Condition.Lists(_all, implied, evaluation))
            {
                return false;
            }
        }

        return true;
    }

    /// <param name="needsAll">Whether each named value must be listed, or only one.</param>
    public bool ListsNamed(AttributeValue value, bool needsAll, in Evaluation evaluation)
    {
        var count = 0;
        foreach (var spellings in value.Named)
        {
            count += ListsAny(_all, spellings, evaluation) ? 1 : 0;
        }

        return (needsAll ? count == value.Named.Length : count > 0)
            || (_lists.Length > 0 && ListsAny(_lists, [Join(value.Named.Select(one => one[0]))], evaluation));
    }

    public long Measure() => 88 + HeapSize.Of(_all, pattern => 16 + pattern.Measure());

    private static bool ListsAny(IValuePattern[] patterns, string[] values, in Evaluation evaluation)
    {
        foreach (var value in values)
        {
            if (Condition.Lists(patterns, value, evaluation))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A key has no region here, and a request may name any.</summary>
    private static string WithoutRegion(string value) =>
        ArnPattern.Split(value) is ["arn", var partition, "kms", var region, var account, var name]
        && !Wildcard.IsIn(region)
            ? $"arn:{partition}:kms::{account}:{name}"
            : value;

    /// <summary>The form "id=a,uri=b", in ordinal order. A variable's default may contain a comma.</summary>
    private static string ToGrantees(string value) => value.Contains("${", StringComparison.Ordinal)
        ? value.Replace("\"", "")
        : Join(value.Replace("\"", "").Split(',').Select(grantee =>
            grantee.Split('=', 2, StringSplitOptions.TrimEntries) is [var type, var name]
                ? $"{type.ToLowerInvariant()}={name}"
                : grantee.Trim()));

    private static string Join(IEnumerable<string> grantees) =>
        string.Join(',', grantees.Order(StringComparer.Ordinal));
}
