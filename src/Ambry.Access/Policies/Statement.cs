namespace Ambry.Access.Policies;

/// <summary>One compiled statement. Immutable.</summary>
internal sealed class Statement
{
    private const int MatchSteps = 25;
    private const int PrefixSteps = 6;
    private const int CacheMissSteps = 40;
    private const int NarrowSteps = 250;

    public required string? Sid { get; init; }

    public required bool IsDeny { get; init; }

    /// <summary>Null in an identity or session policy.</summary>
    public required PrincipalSet? Principals { get; init; }

    public required bool IsNotPrincipal { get; init; }

    /// <summary>How the statement names the caller if it has no <see cref="Principals"/>.</summary>
    public PrincipalMatch KnownMatch { get; init; } = PrincipalMatch.Direct;

    public required ActionSet Actions { get; init; }

    /// <summary>Null in a trust policy.</summary>
    public required ArnPattern[]? Resources { get; init; }

    public required bool IsNotResource { get; init; }

    public required Condition[] Conditions { get; init; }

    /// <summary>Whether the resources are among so few of a request that the processor's caches hold them.</summary>
    public bool IsCached { get; init; }

    /// <summary>The text that begins the ARN of every resource to which the statement applies.</summary>
    public string FindResourcePrefix() => IsNotResource || Resources is null or []
        ? ""
        : Resources.Select(resource => resource.Prefix).Aggregate((a, b) => a[..a.AsSpan().CommonPrefixLength(b)]);

    /// <summary>Returns None if the statement does not apply to the request.</summary>
    public PrincipalMatch Match(in Evaluation evaluation, IReadOnlyDictionary<string, string>? ids) =>
        MustHideClaims(evaluation) ? Match(evaluation with { HidesClaims = true }, ids)
        : evaluation.Budget.TrySpend(MatchSteps) && Actions.Matches(evaluation, IsDeny) && MatchesResource(evaluation)
        && MatchPrincipal(evaluation, ids) is not PrincipalMatch.None and var match
        && FindFailed(evaluation) is null
            ? match
            : PrincipalMatch.None;

    /// <summary>
    /// Evaluates the elements that are the same for all resources of a batch, and returns a statement of the others.
    /// Returns null if it applies to none of the resources.
    /// </summary>
    public Statement? Narrow(in Evaluation evaluation, ResourceBatch batch, IReadOnlyDictionary<string, string>? ids)
    {
        if (!evaluation.Budget.TrySpend(2 * MatchSteps) || !Actions.Matches(evaluation, IsDeny))
        {
            return null;
        }

        List<ArnPattern> resources = [];
        foreach (var resource in Resources.AsSpan())
        {
            if (resource.Narrow(evaluation, batch) is { } narrowed)
            {
                resources.Add(narrowed);
            }
        }

        var mayApply = resources.Count > 0 || IsNotResource || Resources is null;
        var match = mayApply ? MatchPrincipal(evaluation, ids) : PrincipalMatch.None;
        if (match == PrincipalMatch.None || !evaluation.Budget.TrySpend(NarrowSteps * (2 + resources.Count)))
        {
            return null;
        }

        foreach (var condition in Conditions)
        {
            if (!evaluation.Budget.TrySpend(MatchSteps)
                || !(condition.MayVaryByResource || condition.Holds(evaluation, IsDeny)))
            {
                return null;
            }
        }

        return new Statement
        {
            Sid = Sid,
            IsDeny = IsDeny,
            Principals = null,
            IsNotPrincipal = false,
            KnownMatch = match,
            Actions = Actions,
            Resources = Resources is null ? null : [.. resources],
            IsNotResource = IsNotResource,
            IsCached = batch.FitsInCache(resources.Count + 1),
            Conditions = Array.FindAll(Conditions, condition => condition.MayVaryByResource),
        };
    }

    /// <summary>Names the first element that keeps the statement from applying.</summary>
    public string Explain(in Evaluation evaluation, IReadOnlyDictionary<string, string>? ids)
    {
        if (MustHideClaims(evaluation))
        {
            return Explain(evaluation with { HidesClaims = true }, ids);
        }

        var match = MatchPrincipal(evaluation, ids);
        var mismatch = !Actions.Matches(evaluation, IsDeny) ? "action"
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

    /// <summary>The bytes on the heap, without the conditions.</summary>
    public long Measure() => 96 + HeapSize.Of(Sid) + Actions.Measure() + (Principals?.Measure() ?? 0)
        + HeapSize.Of(Resources ?? [], resource => resource.Measure());

    /// <summary>Any account can register a provider that signs whatever claims a public Allow asks for.</summary>
    private bool MustHideClaims(in Evaluation evaluation) =>
        evaluation.HasForeignClaims && !evaluation.HidesClaims && !IsDeny && Principals is { IsEverybody: true };

    private PrincipalMatch MatchPrincipal(in Evaluation evaluation, IReadOnlyDictionary<string, string>? ids)
    {
        var who = evaluation.Who;
        return Principals is null ? KnownMatch
            : !evaluation.Budget.TrySpend(Principals.StepsFor(who)) ? PrincipalMatch.None
            : !IsDeny ? Principals.Match(who, ids)
            : (IsNotPrincipal ? !Principals.Exempts(who, ids) : Principals.Covers(who, ids)) ? PrincipalMatch.Direct
            : PrincipalMatch.None;
    }

    private bool MatchesResource(in Evaluation evaluation)
    {
        if (evaluation.Keys != KeyScope.None)
        {
            return KeyResources.Match(this, evaluation);
        }

        var (budget, missSteps) = (evaluation.Budget, IsCached ? 0 : CacheMissSteps);
        foreach (var resource in Resources.AsSpan())
        {
            if (!budget.TrySpend(PrefixSteps + missSteps + (resource.Prefix.Length / MatchBudget.CharactersPerStep)))
            {
                return false;
            }

            if (evaluation.Arn.StartsWith(resource.Prefix) && budget.TrySpend(missSteps)
                && resource.Matches(evaluation.Arn, evaluation))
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
            if (!(KeyResources.Assume(condition, IsDeny, evaluation.Keys) ?? condition.Holds(evaluation, IsDeny))
                || evaluation.Budget.IsExceeded)
            {
                return condition;
            }
        }

        // A Deny that counts a default encryption in one condition must not take it for absent in another.
        return IsDeny && Conditions.Length > 1 && FindListingDefault(evaluation, isNegated: false) is not null
            ? FindListingDefault(evaluation, isNegated: true)
            : null;
    }

    private Condition? FindListingDefault(in Evaluation evaluation, bool isNegated)
    {
        foreach (var condition in Conditions)
        {
            if (condition.ListsDefaultEncryption(evaluation, isNegated))
            {
                return condition;
            }
        }

        return null;
    }
}
