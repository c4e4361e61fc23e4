using System.Collections;

namespace Ambry.Access.Policies;

/// <summary>The value of Action or NotAction. The result for each S3 action is computed once. Immutable.</summary>
internal sealed class ActionSet
{
    private readonly Wildcard[] _patterns;
    private readonly bool _isNegated;
    private readonly BitArray _s3;
    private readonly Wildcard[] _ofUndo = [];

    public ActionSet(string[] names, bool isNegated)
    {
        if (Array.Find(names, name => !IsWellFormed(name)) is { } invalid)
        {
            throw new MalformedPolicyException("Policy has invalid action", invalid);
        }

        _isNegated = isNegated;
        NamesOperatorAction = !isNegated
            && names.Any(name => name.StartsWith(OperatorAction.Prefix, StringComparison.OrdinalIgnoreCase));
        NamesReplication = !isNegated && names.Any(IsOfReplication);
        _patterns = Array.ConvertAll(names, name => new Wildcard(name.ToLowerInvariant()));
        _ofUndo = [.. _patterns.Where((_, at) => !isNegated && UndoActions.HasPrefix(names[at]))];
        _s3 = new BitArray(S3Actions.All.Select(action => Names(action.Name)).ToArray());
    }

    /// <summary>A set of S3 actions only.</summary>
    public ActionSet(Func<S3Action, bool> contains)
    {
        _patterns = [];
        _s3 = new BitArray(S3Actions.All.Select(contains).ToArray());
    }

    /// <summary>Whether a pattern spells out the prefix of the admin operations.</summary>
    public bool NamesOperatorAction { get; }

    /// <summary>Whether a pattern spells out one of the actions that write replicas.</summary>
    public bool NamesReplication { get; init; }

    public bool Contains(S3Action action) => _s3[action.Index];

    public bool Matches(in Evaluation evaluation, bool isDeny) => evaluation.S3Action is { } known
        ? Contains(known)
        : !isDeny && UndoActions.HasPrefix(evaluation.Action)
            ? AnyMatches(_ofUndo, evaluation.Action, evaluation.Budget)
            : Matches(evaluation.Action, evaluation.Budget);

    public long Measure() => 128 + HeapSize.Of(_patterns, pattern => pattern.Measure());

    private static bool IsOfReplication(string name) =>
        name.StartsWith("s3:Replicate", StringComparison.OrdinalIgnoreCase);

    private static bool IsWellFormed(string name) =>
        name == "*"
        || (name.Split(':') is [not "", not ""]
            && name.All(character => char.IsAsciiLetterOrDigit(character) || character is ':' or '-' or '*' or '?'));

    /// <summary>Events name their writers, so "s3:List*" does not reach "s3:Listen…" by its spelling.</summary>
    private bool Names(string action) => !_isNegated && action.StartsWith("s3:listen", StringComparison.Ordinal)
        ? _patterns.Any(one => one.Matches(action) && (!one.Matches("s3:listbucket") || one.Matches("s3:putobject")))
        : Matches(action, budget: null);

    private bool Matches(string action, MatchBudget? budget) => AnyMatches(_patterns, action, budget) != _isNegated;

    private static bool AnyMatches(Wildcard[] patterns, string action, MatchBudget? budget)
    {
        foreach (var pattern in patterns)
        {
            if (pattern.Matches(action, budget))
            {
                return true;
            }
        }

        return false;
    }
}
