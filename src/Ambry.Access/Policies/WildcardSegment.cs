namespace Ambry.Access.Policies;

/// <summary>The part of a pattern between two stars: literal characters and question marks. Immutable.</summary>
internal sealed class WildcardSegment
{
    private const int SearchSteps = 16;

    private readonly string _text;
    private readonly bool[]? _isAny;

    /// <summary>The position of the literal character that a search looks for first; -1 if there is none.</summary>
    private readonly int _anchor = -1;

    /// <param name="anyAt">The positions that match any character.</param>
    public WildcardSegment(string text, List<int> anyAt)
    {
        _text = text;
        foreach (var position in anyAt)
        {
            (_isAny ??= new bool[text.Length])[position] = true;
        }

        // Keys and URLs have many slashes.
        for (var i = 0; i < text.Length; i++)
        {
            _anchor = _isAny?[i] != true && (text[i] != '/' || _anchor < 0) ? i : _anchor;
        }
    }

    public int Length => _text.Length;

    /// <param name="text">At least as long as the segment.</param>
    public bool IsPrefixOf(ReadOnlySpan<char> text, MatchBudget? budget)
    {
        if (_isAny is null)
        {
            return budget?.TrySpend(Length / MatchBudget.CharactersPerStep) != false && text.StartsWith(_text);
        }

        var same = 0;
        while (same < _text.Length && (_text[same] == text[same] || _isAny[same]))
        {
            same++;
        }

        return budget?.TrySpend(2 * same) != false && same == _text.Length;
    }

    /// <summary>Returns the position of the first occurrence, or -1.</summary>
    public int FindIn(ReadOnlySpan<char> text, MatchBudget? budget)
    {
        var last = text.Length - Length;
        for (var at = 0; at <= last; at++)
        {
            var skipped = _anchor < 0 ? 0 : text.Slice(at + _anchor, last - at + 1).IndexOf(_text[_anchor]);
            var steps = SearchSteps + ((skipped < 0 ? last - at : skipped) / MatchBudget.CharactersPerStep);
            if (budget?.TrySpend(steps) == false || skipped < 0)
            {
                return -1;
            }

            at += skipped;
            if (IsPrefixOf(text[at..], budget))
            {
                return at;
            }
        }

        return -1;
    }

    public long Measure() => 40 + HeapSize.Of(_text) + (_isAny is null ? 0 : 32 + Length);
}
