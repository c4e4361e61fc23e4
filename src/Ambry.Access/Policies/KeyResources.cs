namespace Ambry.Access.Policies;

/// <summary>Matches a statement's resources for a <see cref="KeyScope"/>. A bucket stands for its keys. Pure.</summary>
internal static class KeyResources
{
    private const int PatternSteps = 100;

    public static bool Match(Statement statement, in Evaluation evaluation)
    {
        var folder = evaluation.Arn[..(evaluation.Arn.IndexOf('/') + 1)];
        var (isNegated, namesBucket, namesKeys) = (statement.IsNotResource, false, false);
        bool needsAll = (evaluation.Keys == KeyScope.Every) ^ statement.IsDeny ^ isNegated;
        foreach (var pattern in statement.Resources.AsSpan())
        {
            if (!evaluation.Budget.TrySpend(PatternSteps + (pattern.Prefix.Length / MatchBudget.CharactersPerStep)))
            {
                return false;
            }

            // An Allow on the buckets "*-test" must not reach the keys of other buckets that end alike.
            if ((pattern.HasSlash || statement.IsDeny || isNegated) && MatchKeys(pattern, needsAll, evaluation))
            {
                return !isNegated;
            }

            namesBucket |= pattern.Matches(folder[..^1], evaluation);
            namesKeys |= pattern.Prefix.AsSpan().StartsWith(folder);
        }

        // A Deny of all but a bucket and one of its folders covers the other folders.
        return (namesBucket && !(isNegated && statement.IsDeny && namesKeys)) != isNegated;
    }

    /// <summary>Whether a condition holds for the keys of a scope; null if the request decides that.</summary>
    public static bool? Assume(Condition condition, bool isDeny, KeyScope keys) =>
        keys is KeyScope.Some or KeyScope.Every && condition.Key.Name == "s3:existingobjecttag/"
            ? isDeny == (keys == KeyScope.Every)
            : null;

    private static bool MatchKeys(ArnPattern pattern, bool needsAll, in Evaluation evaluation) =>
        evaluation.Keys == KeyScope.One ? pattern.Matches(evaluation.Arn, evaluation)
        : needsAll ? pattern.EndsWithStar && pattern.Matches(evaluation.Arn, evaluation)
        : pattern.Prefix.AsSpan().StartsWith(evaluation.Arn)
            || (!pattern.IsLiteral && evaluation.Arn.StartsWith(pattern.Prefix));
}
