namespace Ambry.Access.Policies;

/// <summary>One operator with one key and its values. Immutable.</summary>
internal sealed class Condition
{
    private const string IfExists = "IfExists";

    /// <summary>The patterns of large policies do not fit into the processor's caches.</summary>
    private const int PatternSteps = 40;

    private readonly IValuePattern[] _patterns;
    private readonly AttributePatterns? _ofAttribute;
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
        _ofAttribute = key.Name.StartsWith("s3:x-amz-", StringComparison.Ordinal) ? new(key, values, compile) : null;
        MayVaryByResource = key.MayVaryByResource || Array.Exists(values, value =>
            value.Contains("${", StringComparison.Ordinal)
            && value.Contains("s3:", StringComparison.OrdinalIgnoreCase));
        PinsValue = !_holdsWhenAbsent
            && test is "StringEquals" or "StringEqualsIgnoreCase" or "StringLike" or "ArnEquals" or "ArnLike"
                or "IpAddress";
    }

    public string Operator { get; }

    public ConditionKey Key { get; }

    public IReadOnlyList<string> Values { get; }

    /// <summary>Whether the condition holds only for requests that have one of the listed values.</summary>
    public bool PinsValue { get; }

    /// <summary>Whether the key or a variable may have different values for the resources of one request.</summary>
    public bool MayVaryByResource { get; }

    public static bool Lists(IValuePattern[] patterns, string value, in Evaluation evaluation)
    {
        for (var i = 0; evaluation.Budget.TrySpend(PatternSteps) && i < patterns.Length; i++)
        {
            if (patterns[i].Matches(value, evaluation))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether the condition lists the encryption that a write gets by default, with an operator of this kind.
    /// </summary>
    public bool ListsDefaultEncryption(in Evaluation evaluation, bool isNegated) =>
        _isNegated == isNegated && !_isNullTest
        && Key.Name.StartsWith("s3:x-amz-server-side-encryption", StringComparison.Ordinal)
        && evaluation.Find(Key).Attribute is { Named: [] } actual && _ofAttribute!.ListsAnyImplied(actual, evaluation);

    public bool Holds(in Evaluation evaluation, bool isInDeny)
    {
        var actual = evaluation.Find(Key);
        if (evaluation.ForwardedAddress == Forwarding.Unreadable && Key.IsAddress)
        {
            return isInDeny;
        }

        if (actual.IsCheckedElsewhere)
        {
            return !isInDeny;
        }

        if (actual.Attribute is { } attribute && _ofAttribute is { } patterns)
        {
            return Holds(attribute, patterns, evaluation, isInDeny);
        }

        if (_isNullTest || actual.Count == 0)
        {
            return HoldsByPresence(actual.Count > 0, evaluation);
        }

        for (var i = 0; i < actual.Count; i++)
        {
            var holds = Lists(_patterns, actual[i], evaluation) != _isNegated;
            if (holds != _needsAllValues)
            {
                return holds;
            }
        }

        return _needsAllValues;
    }

    public long Measure() => 64 + HeapSize.Of(Operator) + HeapSize.Of(Key) + HeapSize.Of(Values, HeapSize.Of)
        + HeapSize.Of(_patterns, pattern => pattern.Measure()) + (_ofAttribute?.Measure() ?? 0);

    private bool Holds(AttributeValue actual, AttributePatterns patterns, in Evaluation evaluation, bool isInDeny)
    {
        // Deny with Equals and Allow with NotEquals exclude their values. The other two admit them.
        var excludes = isInDeny != _isNegated;
        if (excludes && !_isNullTest && patterns.ListsAnyImplied(actual, evaluation))
        {
            return isInDeny;
        }

        // A list of admitted ACLs also binds a writer who spells the ACL with the other kind of header.
        var isOfAcl = Key.Name == "s3:x-amz-acl" || Key.Name.StartsWith("s3:x-amz-grant-", StringComparison.Ordinal);
        if (!excludes && !_isNullTest && isOfAcl && actual.Named is [] && !patterns.ListsAllImplied(actual, evaluation))
        {
            return isInDeny;
        }

        var holds = _isNullTest || actual.Named.Length == 0
            ? HoldsByPresence(actual.Named.Length > 0, evaluation)
            : patterns.ListsNamed(actual, needsAll: !excludes, evaluation) != _isNegated;
        return actual.MayBeAbsent && holds == isInDeny ? HoldsByPresence(isPresent: false, evaluation) : holds;
    }

    /// <summary>For the operator Null, and for any operator on an absent key.</summary>
    private bool HoldsByPresence(bool isPresent, in Evaluation evaluation) =>
        _isNullTest ? Lists(_patterns, isPresent ? "false" : "true", evaluation) : _holdsWhenAbsent;
}
