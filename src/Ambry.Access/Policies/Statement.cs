namespace Ambry.Access.Policies;

/// <summary>One compiled statement. Immutable.</summary>
internal sealed class Statement
{
    public required string? Sid { get; init; }

    public required bool IsDeny { get; init; }

    /// <summary>Null in an identity or session policy.</summary>
    public required PrincipalSet? Principals { get; init; }

    public required bool IsNotPrincipal { get; init; }

    public required ActionSet Actions { get; init; }

    /// <summary>Null in a trust policy.</summary>
    public required ArnPattern[]? Resources { get; init; }

    public required bool IsNotResource { get; init; }

    public required Condition[] Conditions { get; init; }

    /// <summary>The text that begins the ARN of every resource to which the statement applies.</summary>
    public string FindResourcePrefix() => IsNotResource || Resources is null or []
        ? ""
        : Resources.Select(resource => resource.Prefix).Aggregate((a, b) => a[..a.AsSpan().CommonPrefixLength(b)]);

    /// <summary>Returns None if the statement does not apply to the request.</summary>
    public PrincipalMatch Match(in Evaluation evaluation, IReadOnlyDictionary<string, string>? ids) =>
        Actions.Matches(evaluation) && MatchesResource(evaluation)
        && MatchPrincipal(evaluation.Who, ids) is not PrincipalMatch.None and var match
        && FindFailed(evaluation) is null
            ? match
            : PrincipalMatch.None;

    /// <summary>Names the first element that keeps the statement from applying.</summary>
    public string Explain(in Evaluation evaluation, IReadOnlyDictionary<string, string>? ids)
    {
        var match = MatchPrincipal(evaluation.Who, ids);
        var mismatch = !Actions.Matches(evaluation) ? "action"
            : !MatchesResource(evaluation) ? "resource"
            : match == PrincipalMatch.None ? "principal"
            : null;
        if (mismatch is not null)
        {
            return $"the {mismatch} does not match";
        }

        if (FindFailed(evaluation) is { } failed)
        {
            var actual = evaluation.Find(failed.Key);
            return $"the condition {failed.Operator} {failed.Key.Text} [{string.Join(", ", failed.Values)}] fails: "
                + (actual.Count == 0 ? "the request has no such key" : $"the request has [{actual}]");
        }

        return match == PrincipalMatch.Account ? "applies to the caller's account" : "applies";
    }

    private PrincipalMatch MatchPrincipal(Principal who, IReadOnlyDictionary<string, string>? ids) =>
        Principals is null ? PrincipalMatch.Direct
        : !IsDeny ? Principals.Match(who, ids)
        : (IsNotPrincipal ? !Principals.Exempts(who, ids) : Principals.Covers(who, ids)) ? PrincipalMatch.Direct
        : PrincipalMatch.None;

    private bool MatchesResource(in Evaluation evaluation)
    {
        foreach (var resource in Resources.AsSpan())
        {
            if (resource.Matches(evaluation.Arn, evaluation))
            {
                return !IsNotResource;
            }
        }

        return IsNotResource || Resources is null;
    }

    private Condition? FindFailed(in Evaluation evaluation)
    {
        foreach (var condition in Conditions)
        {
            if (!condition.Holds(evaluation, IsDeny))
            {
                return condition;
            }
        }

        return null;
    }
}
