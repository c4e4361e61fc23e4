namespace Ambry.Import.Sources;

/// <summary>
/// Covers the keys of a listing with few patterns that match none of its folders. Whatever lies below a match is
/// therefore below a key. Pure.
/// </summary>
internal static class KeyPatterns
{
    /// <param name="keys">Consecutive keys of a listing, without those that end in '/'.</param>
    public static IEnumerable<string> Cover(string[] keys)
    {
        List<(string Stem, string Next, string Tail)> parts = [];
        for (int from = 0, to = 0; from < keys.Length; from = to)
        {
            while (to < keys.Length && DepthOf(keys[to]) == DepthOf(keys[from]))
            {
                to++;
            }

            // A prefix that neither neighbour of this run has belongs only to keys of the run's depth.
            (string before, string after) = (keys[Math.Max(from - 1, 0)], keys[Math.Min(to, keys.Length - 1)]);
            parts.AddRange(keys[from..to].Select(key => Split(
                key, Math.Max(key.AsSpan().CommonPrefixLength(before), key.AsSpan().CommonPrefixLength(after)))));
        }

        return parts.Distinct().GroupBy(part => (part.Stem, part.Tail), part => part.Next).Select(same =>
            MinioDrives.Quote(same.Key.Stem) + (same.Key.Tail == "" ? "" : $"[{string.Concat(same)}]{same.Key.Tail}"));
    }

    private static int DepthOf(string key) => key.AsSpan().Count('/');

    /// <summary>Splits a key at its first letter or digit after the shared part. Others have a meaning in [].</summary>
    private static (string Stem, string Next, string Tail) Split(string key, int shared)
    {
        while (shared < key.Length && !char.IsLetterOrDigit(key[shared]))
        {
            shared++;
        }

        return shared == key.Length
            ? (key, "", "")
            : (key[..shared], $"{key[shared]}", string.Join('/', key[shared..].Split('/').Select(_ => "*")));
    }
}
