namespace Ambry.Access.Policies;

/// <summary>
/// Matches an ARN field by field, so that a star in the region or account cannot reach into a key that contains
/// colons. The last field of the pattern matches the rest of the ARN. Immutable.
/// </summary>
internal sealed class ArnPattern : IValuePattern
{
    public const int FieldCount = 6;

    private const int FieldSteps = 25;

    private readonly TextPattern[] _fields;

    public ArnPattern(string text, PolicySyntax syntax)
    {
        var normal = Arns.Normalize(text);
        Prefix = normal.AsSpan().IndexOfAny("*?$") is >= 0 and var end ? normal[..end] : normal;
        (IsLiteral, HasSlash, EndsWithStar) = (Prefix == normal, normal.Contains('/'), normal.EndsWith('*'));
        var fields = Split(normal);
        if (!fields.SkipLast(1).Any(field => Wildcard.IsIn(field) || field.Contains('$')))
        {
            fields = [string.Join(':', fields)];
        }

        _fields = [.. fields.Select(field => new TextPattern(field, TextComparison.Like, syntax))];
    }

    private ArnPattern(string prefix, TextPattern[] fields)
    {
        (Prefix, _fields) = (prefix, fields);
    }

    /// <summary>Every matching ARN begins with this text.</summary>
    public string Prefix { get; }

    /// <summary>Like the next two, it describes the policy's text, and is false after narrowing.</summary>
    public bool IsLiteral { get; }

    public bool HasSlash { get; }

    public bool EndsWithStar { get; }

    /// <summary>Splits at the first five colons outside variables.</summary>
    public static List<string> Split(string text)
    {
        var (fields, start, isInVariable) = (new List<string>(), 0, false);
        for (var i = 0; i < text.Length && fields.Count < FieldCount - 1; i++)
        {
            isInVariable = isInVariable ? text[i] != '}' : text.AsSpan(i).StartsWith("${");
            if (text[i] == ':' && !isInVariable)
            {
                fields.Add(text[start..i]);
                start = i + 1;
            }
        }

        return [.. fields, text[start..]];
    }

    /// <summary>Returns null if no resource of the batch matches. Only its last field can have variables.</summary>
    public ArnPattern? Narrow(in Evaluation evaluation, ResourceBatch batch) =>
        !batch.HasPrefix(Prefix, evaluation.Budget) || _fields[^1].Narrow(batch.ArnLengthMax, evaluation) is not { } end
            ? null
            : end == _fields[^1] ? this : new ArnPattern(Prefix, [.. _fields[..^1], end]);

    public bool Matches(string value, in Evaluation evaluation) => Matches(value.AsSpan(), evaluation);

    public bool Matches(ReadOnlySpan<char> arn, in Evaluation evaluation)
    {
        for (var i = 0; i < _fields.Length - 1; i++)
        {
            var colon = arn.IndexOf(':');
            var steps = FieldSteps + ((colon < 0 ? arn.Length : colon) / MatchBudget.CharactersPerStep);
            if (!evaluation.Budget.TrySpend(steps) || colon < 0 || !_fields[i].Matches(arn[..colon], evaluation))
            {
                return false;
            }

            arn = arn[(colon + 1)..];
        }

        return _fields[^1].Matches(arn, evaluation);
    }

    public long Measure() => 32 + HeapSize.Of(Prefix) + HeapSize.Of(_fields, one => one.Measure());
}
