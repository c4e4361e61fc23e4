namespace Ambry.Access.Policies;

/// <summary>Rejects statements of a bucket policy that could never apply, as S3 does.</summary>
internal static class BucketStatements
{
    public static void Check(Statement statement, string[] actions, string[] resources, string bucket)
    {
        foreach (var name in actions.Where(name => !UndoActions.AreNamedBy(name)))
        {
            var pattern = new Wildcard(name.ToLowerInvariant());
            if (!S3Actions.All.Any(action => action.Scope != S3Scope.Account && pattern.Matches(action.Name)))
            {
                throw new MalformedPolicyException("Policy has invalid action", name);
            }
        }

        var scopes = resources.SelectMany(resource => ScopesOf(resource, bucket)).ToHashSet();
        var fitting = S3Actions.All
            .Where(action => statement.Actions.Contains(action))
            .Where(action => statement.IsNotResource || scopes.Contains(action.Scope))
            .ToList();
        if (fitting.Count == 0 && !actions.Any(UndoActions.AreNamedBy))
        {
            throw new MalformedPolicyException("Action does not apply to any resource(s) in statement", actions[0]);
        }

        foreach (var key in statement.Conditions.Select(condition => condition.Key))
        {
            if (!S3ConditionKeys.IsKnown(key))
            {
                throw new MalformedPolicyException("Policy has an invalid condition key", key.Text);
            }

            if (key.Actions is { } having && !fitting.Exists(having.Contains))
            {
                throw new MalformedPolicyException(
                    "Conditions do not apply to combination of actions and resources in statement", key.Text);
            }
        }
    }

    private static S3Scope[] ScopesOf(string resource, string bucket)
    {
        var (arn, prefix) = (Arns.Normalize(resource), Arns.S3Prefix + bucket);
        return (arn.StartsWith(prefix, StringComparison.Ordinal) ? arn[prefix.Length..] : null) switch
        {
            "" => [S3Scope.Bucket],
            "*" => [S3Scope.Bucket, S3Scope.Object],
            ['/' or '*', ..] => [S3Scope.Object],
            _ => throw new MalformedPolicyException("Policy has invalid resource", resource),
        };
    }
}
