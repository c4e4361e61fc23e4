namespace Ambry.Protocol;

/// <summary>Suggests the verb, option or key that a mistyped one probably means. Pure.</summary>
public static class Spelling
{
    /// <summary>Longer than any known name; bounds the work for arbitrary input.</summary>
    private const int LengthMax = 64;

    private const int PrefixLengthMin = 3;

    /// <summary>
    /// The closest name, ignoring case and punctuation; null when none is close. A name is close with one edit for
    /// every three letters, or when one of the two begins with the other.
    /// </summary>
    public static string? FindNearest(string given, IEnumerable<string> known)
    {
        if (given.Length > LengthMax)
        {
            return null;
        }

        string typed = Normalize(given);
        return known
            .Select(name => (Name: name, Edits: CountEdits(typed, Normalize(name))))
            .Where(match => match.Edits <= typed.Length / 3 || IsPrefix(typed, Normalize(match.Name)))
            .OrderBy(match => match.Edits)
            .Select(match => match.Name)
            .FirstOrDefault();
    }

    private static string Normalize(string name) =>
        string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    private static bool IsPrefix(string a, string b) => Math.Min(a.Length, b.Length) >= PrefixLengthMin
        && (a.StartsWith(b, StringComparison.Ordinal) || b.StartsWith(a, StringComparison.Ordinal));

    /// <summary>Levenshtein distance, with a swap of two adjacent letters counted as one edit.</summary>
    private static int CountEdits(string a, string b)
    {
        var edits = new int[a.Length + 1, b.Length + 1];
        for (int i = 0; i <= a.Length; i++)
        {
            for (int j = 0; j <= b.Length; j++)
            {
                edits[i, j] = i == 0 || j == 0
                    ? i + j
                    : Math.Min(
                        Math.Min(edits[i - 1, j], edits[i, j - 1]) + 1,
                        edits[i - 1, j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1));
                if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                {
                    edits[i, j] = Math.Min(edits[i, j], edits[i - 2, j - 2] + 1);
                }
            }
        }

        return edits[a.Length, b.Length];
    }
}
