namespace Ambry.Access.Policies;

/// <summary>One operator with one key and its values. Immutable.</summary>
internal sealed class Condition
{
    private const string IfExists = "IfExists";

    private readonly IValuePattern[] _patterns;
    private readonly bool _isNegated;
    private readonly bool _isNullTest;
    private readonly bool _needsAllValues;
    private readonly bool _holdsWhenAbsent;

    public Condition(string name, ConditionKey key, string[] values, PolicySyntax syntax)
    {
        (Operator, Key, Values) = (name, key, values);
        var set = name[..(name.IndexOf(':') + 1)];
        var isOptional = name.EndsWith(IfExists, StringComparison.Ordinal);
        var test = name[set.Length..^(isOptional ? IfExists.Length : 0)];
        _isNegated = test is "StringNotEquals" or "StringNotEqualsIgnoreCase" or "StringNotLike" or "NumericNotEquals"
            or "DateNotEquals" or "NotIpAddress" or "ArnNotEquals" or "ArnNotLike";
        _isNullTest = test == "Null";
        if (set is not ("" or "ForAllValues:" or "ForAnyValue:") || (_isNullTest && name != test)
            || ValuePatterns.For(_isNegated ? test.Replace("Not", "") : test, syntax) is not { } compile)
        {
            throw new MalformedPolicyException("Invalid Condition type", name);
        }

        _needsAllValues = set == "ForAllValues:" || (set.Length == 0 && _isNegated);
        _holdsWhenAbsent = isOptional || _needsAllValues;
        _patterns = Array.ConvertAll(
            values, value => compile(value) ?? throw new MalformedPolicyException($"Invalid value for {name}", value));
        PinsValue = !_holdsWhenAbsent
            && test is "StringEquals" or "StringEqualsIgnoreCase" or "StringLike" or "ArnEquals" or "ArnLike"
                or "IpAddress";
    }

    public string Operator { get; }

    public ConditionKey Key { get; }

    public IReadOnlyList<string> Values { get; }

    /// <summary>Whether the condition holds only for requests that have one of the listed values.</summary>
    public bool PinsValue { get; }

    public bool Holds(in Evaluation evaluation, bool isInDeny)
    {
        var actual = evaluation.Find(Key);
        if (actual.IsCheckedEarlier)
        {
            return !isInDeny;
        }

        if (_isNullTest)
        {
            return IsListed(actual.Count == 0 ? "true" : "false", evaluation);
        }

        for (var i = 0; i < actual.Count; i++)
        {
            var holds = IsListed(actual[i], evaluation) != _isNegated;
            if (holds != _needsAllValues)
            {
                return holds;
            }
        }

        return actual.Count == 0 ? _holdsWhenAbsent : _needsAllValues;
    }

    private bool IsListed(string value, in Evaluation evaluation)
    {
        foreach (var pattern in _patterns)
        {
            if (pattern.Matches(value, evaluation))
            {
                return true;
            }
        }

        return false;
    }
}
