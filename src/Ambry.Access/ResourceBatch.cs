using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>
/// The resources of a request that names many. For each action, the policies are narrowed once to the parts that can
/// tell these resources apart. All decisions with one batch must have the same caller, resource policy and condition
/// keys, except for the keys of S3, and one of these resources. Not thread safe.
/// </summary>
public sealed class ResourceBatch(IEnumerable<Resource> resources)
{
    private const int ProbeSteps = 25;

    /// <summary>A pattern takes about 500 bytes, and a second-level cache at least half a megabyte.</summary>
    private const int CachedPatternsMax = 1000;

    private readonly string[] _arns = [.. resources.Select(resource => resource.ToArn()).Order(StringComparer.Ordinal)];
    private readonly Dictionary<(string Action, string? Forwarded), (Principal, Policy?)> _byAction = [];
    private int _patternCount;

    internal int ArnLengthMax => field > 0 ? field : field = _arns.Max(arn => arn.Length);

    /// <summary>Returns the caller with narrowed policies, and the narrowed resource policy.</summary>
    internal (Principal Who, Policy? OfResource) Narrow(in Evaluation evaluation, Policy? ofResource)
    {
        if (_byAction.TryGetValue((evaluation.Action, evaluation.ForwardedAddress), out var narrowed))
        {
            return narrowed;
        }

        var who = evaluation.Who;
        who = who with
        {
            Policies = Narrow(evaluation, who.Policies),
            Boundary = who.Boundary is { } limit ? limit with { Policy = limit.Policy.Narrow(evaluation, this) } : null,
            SessionPolicies = who.SessionPolicies is { } session ? Narrow(evaluation, session) : null,
        };
        narrowed = (who, ofResource?.Narrow(evaluation, this));
        if (!evaluation.Budget.IsExceeded)
        {
            _byAction.Add((evaluation.Action, evaluation.ForwardedAddress), narrowed);
        }

        return narrowed;
    }

    /// <summary>Counts patterns that every resource will be matched against.</summary>
    internal bool FitsInCache(int patternCount) => (_patternCount += patternCount) <= CachedPatternsMax;

    /// <summary>Whether the ARN of any resource begins with this text.</summary>
    internal bool HasPrefix(string prefix, MatchBudget budget)
    {
        // Most patterns are about other buckets, and sort before or after all resources.
        var steps = ProbeSteps + (prefix.Length / MatchBudget.CharactersPerStep);
        if (!budget.TrySpend(2 * steps) || string.CompareOrdinal(prefix, _arns[^1]) > 0)
        {
            return false;
        }

        var first = 0;
        if (string.CompareOrdinal(prefix, _arns[0]) > 0 && budget.TrySpend(int.Log2(_arns.Length) * steps))
        {
            var found = Array.BinarySearch(_arns, prefix, StringComparer.Ordinal);
            first = found < 0 ? ~found : found;
        }

        return _arns[first].StartsWith(prefix, StringComparison.Ordinal);
    }

    private List<NamedPolicy> Narrow(in Evaluation evaluation, IReadOnlyList<NamedPolicy> policies)
    {
        List<NamedPolicy> narrowed = [];
        foreach (var named in policies)
        {
            if (named.Policy.Narrow(evaluation, this) is { IsEmpty: false } policy)
            {
                narrowed.Add(named with { Policy = policy });
            }
        }

        return narrowed;
    }
}
