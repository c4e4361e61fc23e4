namespace Ambry.S3.CrossOrigin;

/// <summary>
/// Case-insensitive name patterns, each with at most one '*' that matches zero or more characters. Compiled once to
/// keep long lists cheap per request: all literal names together cost one look-up. Immutable.
/// </summary>
internal sealed class NamePatterns
{
    private readonly HashSet<string> _names = new(StringComparer.OrdinalIgnoreCase);
    private readonly (string Start, string End)[] _patterns;

    public NamePatterns(IEnumerable<string> names)
    {
        var patterns = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var name in names)
        {
            (name.Contains('*', StringComparison.Ordinal) ? patterns : _names).Add(name);
        }

        FitAll = patterns.Contains("*");
        _patterns = FitAll ? [] : [.. patterns.Select(Split)];
    }

    /// <summary>Whether every string matches.</summary>
    public bool FitAll { get; }

    public bool Fit(string text)
    {
        if (FitAll || _names.Contains(text))
        {
            return true;
        }

        foreach (var (start, end) in _patterns)
        {
            if (text.Length >= start.Length + end.Length
                && text.StartsWith(start, StringComparison.OrdinalIgnoreCase)
                && text.EndsWith(end, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }

    private static (string Start, string End) Split(string pattern)
    {
        var star = pattern.IndexOf('*', StringComparison.Ordinal);
        return (pattern[..star], pattern[(star + 1)..]);
    }
}
