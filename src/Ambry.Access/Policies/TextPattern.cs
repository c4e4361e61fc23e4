namespace Ambry.Access.Policies;

internal enum TextComparison
{
    Exact,
    IgnoreCase,
    Like,
}

/// <summary>
/// A string of a policy, with its variables. A substituted value is literal text, and a string with a variable that
/// has no value matches nothing. Immutable.
/// </summary>
internal sealed class TextPattern : IValuePattern
{
    private const int FoldStepsPerCharacter = 10;
    private const int CompileSteps = 300;
    private const int CompileStepsPerPatternCharacter = 50;
    private const int CompileStepsPerValueCharacter = 20;

    private readonly Piece[] _pieces;
    private readonly TextComparison _comparison;

    /// <summary>The whole pattern if it has no variables, else the part before the first one.</summary>
    private readonly Wildcard _head;
    private readonly bool _hasVariables;

    public TextPattern(string text, TextComparison comparison, PolicySyntax syntax)
    {
        _comparison = comparison;
        _pieces = [.. Split(text, comparison == TextComparison.Like, syntax)];
        _hasVariables = _pieces.Any(piece => piece.Variable is not null);
        _head = new Wildcard(
        [
            .. _pieces.TakeWhile(piece => piece.Variable is null).Select(piece => (Fold(piece.Text!), piece.IsPattern)),
            (_hasVariables ? "*" : "", true),
        ]);
    }

    private TextPattern(Wildcard whole, TextComparison comparison)
    {
        (_pieces, _head, _comparison) = ([], whole, comparison);
    }

    public bool Matches(string value, in Evaluation evaluation) =>
        (_comparison != TextComparison.IgnoreCase || evaluation.Budget.TrySpend(FoldStepsPerCharacter * value.Length))
        && Matches(Fold(value).AsSpan(), evaluation);

    public bool Matches(ReadOnlySpan<char> text, in Evaluation evaluation) =>
        _head.Matches(text, evaluation.Budget)
        && (!_hasVariables || Substitute(text.Length, evaluation)?.Matches(text, evaluation.Budget) == true);

    /// <summary>Substitutes variables that are the same for all resources. Returns null if nothing can match.</summary>
    public TextPattern? Narrow(int textLengthMax, in Evaluation evaluation) =>
        !_hasVariables || Array.Exists(_pieces, piece => piece.Variable is { MayVaryByResource: true }) ? this
        : Substitute(textLengthMax, evaluation) is { } whole ? new TextPattern(whole, _comparison)
        : null;

    public long Measure() =>
        40 + _head.Measure() + HeapSize.Of(_pieces, one => 16 + HeapSize.Of(one.Text) + HeapSize.Of(one.Variable));

    private static IEnumerable<Piece> Split(string text, bool isPattern, PolicySyntax syntax)
    {
        var position = 0;
        while (syntax.HasVariables && text.IndexOf("${", position, StringComparison.Ordinal) is >= 0 and var start)
        {
            var end = text.IndexOf('}', start);
            if (end < 0)
            {
                throw new MalformedPolicyException("Policy has a variable without a closing brace", text);
            }

            yield return new Piece(text[position..start], isPattern, null);
            yield return ReadVariable(text[(start + 2)..end].Trim(), syntax);
            position = end + 1;
        }

        yield return new Piece(text[position..], isPattern, null);
    }

    private static Piece ReadVariable(string text, PolicySyntax syntax) =>
        text.Split(',', 2, StringSplitOptions.TrimEntries) switch
        {
            ["*" or "?" or "$"] => new Piece(text, false, null),
            [{ Length: > 0 } name] => new Piece(null, false, syntax.Key(name)),
            [{ Length: > 0 } name, ['\'', .. var fallback, '\'']] => new Piece(fallback, false, syntax.Key(name)),
            _ => throw new MalformedPolicyException("Policy has an invalid variable", text),
        };

    /// <summary>Returns null if the pattern matches no text of up to this length.</summary>
    private Wildcard? Substitute(int room, in Evaluation evaluation)
    {
        if (!evaluation.Budget.TrySpend(CompileSteps + (CompileStepsPerPatternCharacter * _pieces.Length)))
        {
            return null;
        }

        var pieces = new (string, bool)[_pieces.Length];
        for (var i = 0; i < pieces.Length; i++)
        {
            var (value, isPattern, variable) = _pieces[i];
            if (variable is not null && evaluation.Find(variable) is { Count: 1 } found)
            {
                value = found[0];
                room -= value.Length;
            }

            // The length check bounds a pattern that repeats a long header many times.
            var steps = isPattern ? CompileStepsPerPatternCharacter : CompileStepsPerValueCharacter;
            if (value is null || room < 0 || !evaluation.Budget.TrySpend(steps * value.Length))
            {
                return null;
            }

            pieces[i] = (Fold(value), isPattern);
        }

        return new Wildcard(pieces);
    }

    private string Fold(string text) => _comparison == TextComparison.IgnoreCase ? text.ToUpperInvariant() : text;

    /// <param name="Text">For a variable, its default.</param>
    private readonly record struct Piece(string? Text, bool IsPattern, ConditionKey? Variable);
}
