using System.Text;

namespace Ambry.Access.Policies;

/// <summary>
/// A pattern in which * matches any text and ? one UTF-16 character. Each segment takes its leftmost occurrence, so
/// matching never backtracks. Immutable.
/// </summary>
public sealed class Wildcard
{
    private const int MatchSteps = 25;

    private readonly WildcardSegment[] _segments;
    private readonly int _lengthMin;

    public Wildcard(string pattern)
        : this([(pattern, true)])
    {
    }

    /// <param name="pieces">In a piece that is not a pattern, * and ? are ordinary characters.</param>
    public Wildcard(ReadOnlySpan<(string Text, bool IsPattern)> pieces)
    {
        var (segments, text, anyAt) = (new List<WildcardSegment>(), new StringBuilder(), new List<int>());
        foreach (var (piece, isPattern) in pieces)
        {
            foreach (var character in piece)
            {
                if (!isPattern || character != '*')
                {
                    if (isPattern && character == '?')
                    {
                        anyAt.Add(text.Length);
                    }

                    text.Append(character);
                    _lengthMin++;
                }
                else if (text.Length > 0 || segments.Count == 0)
                {
                    segments.Add(new WildcardSegment(text.ToString(), anyAt));
                    text.Clear();
                    anyAt.Clear();
                }
            }
        }

        _segments = [.. segments, new WildcardSegment(text.ToString(), anyAt)];
    }

    public static bool IsIn(ReadOnlySpan<char> text) => text.ContainsAny('*', '?');

    /// <param name="budget">Null while a policy is compiled.</param>
    public bool Matches(ReadOnlySpan<char> text, MatchBudget? budget = null)
    {
        if (budget?.TrySpend(MatchSteps) == false || text.Length < _lengthMin || !_segments[0].IsPrefixOf(text, budget))
        {
            return false;
        }

        if (_segments.Length == 1)
        {
            return text.Length == _lengthMin;
        }

        var last = _segments[^1];
        if (!last.IsPrefixOf(text[^last.Length..], budget))
        {
            return false;
        }

        text = text[_segments[0].Length..^last.Length];
        foreach (var segment in _segments.AsSpan(1, _segments.Length - 2))
        {
            var found = segment.FindIn(text, budget);
            if (found < 0)
            {
                return false;
            }

            text = text[(found + segment.Length)..];
        }

        return true;
    }

    public long Measure() => 32 + HeapSize.Of(_segments, segment => segment.Measure());
}
