using System.Text;

namespace Ambry.Metadata.Search;

/// <summary>The conditions of a search. An object must meet all of them. Immutable.</summary>
public sealed record ObjectFilter
{
    public const int PatternLengthMax = 256;

    /// <summary>The limit on the tags, and on the metadata. An object has no more tags.</summary>
    public const int PairsMax = 10;

    public const int PairLengthMax = 512;

    /// <summary>A part of the key below the searched folder, in any case. With * it is a whole name or path.</summary>
    public string Name { get; init; } = "";

    public long SizeMin { get; init; }

    public long SizeMax { get; init; } = long.MaxValue;

    public DateTimeOffset Since { get; init; } = DateTimeOffset.MinValue;

    /// <summary>Exclusive.</summary>
    public DateTimeOffset Until { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>A part of the Content-Type, or a pattern with *.</summary>
    public string Type { get; init; } = "";

    /// <summary>Each is "name=value", or "name" for any value.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>Like <see cref="Tags"/>, but the case of a name does not matter.</summary>
    public IReadOnlyList<string> UserMetadata { get; init; } = [];

    public bool ReadsHeaders => Type.Length > 0 || UserMetadata.Count > 0;

    /// <summary>Whether it tests anything that a listing does not show.</summary>
    public bool ReadsDetails => ReadsHeaders || Tags.Count > 0;

    public bool IsInBounds => Math.Max(Name.Length, Type.Length) <= PatternLengthMax
        && Math.Max(Tags.Count, UserMetadata.Count) <= PairsMax
        && Tags.Concat(UserMetadata).All(pair => pair is { Length: > 0 and <= PairLengthMax });

    /// <param name="path">The key without the searched folder.</param>
    public bool MatchesName(ReadOnlySpan<byte> path)
    {
        if (Name.Length == 0)
        {
            return true;
        }

        Span<char> text = path.Length <= ObjectKey.MaxBytes ? stackalloc char[path.Length] : new char[path.Length];
        text = text[..Encoding.UTF8.GetChars(path, text)];
        return Matches(Name, text) || (Name.IndexOf('*') > 0 && Matches(Name, text[(text.LastIndexOf('/') + 1)..]));
    }

    public bool MatchesListed(long sizeBytes, DateTimeOffset modified) =>
        sizeBytes >= SizeMin && sizeBytes <= SizeMax && modified >= Since && modified < Until;

    public bool MatchesDetails(ObjectVersion version) =>
        HasAll(version.Tags, Tags, StringComparison.Ordinal)
        && HasAll(version.UserMetadata, UserMetadata, StringComparison.OrdinalIgnoreCase)
        && (Type.Length == 0
            || Matches(Type, version.Headers.FirstOrDefault(pair => pair.Key == "Content-Type").Value));

    /// <summary>Each piece between two stars takes its first occurrence, so matching never backtracks.</summary>
    private static bool Matches(ReadOnlySpan<char> pattern, ReadOnlySpan<char> text)
    {
        const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;
        int star = pattern.IndexOf('*');
        if (star < 0)
        {
            return text.Contains(pattern, AnyCase);
        }

        for (int at = text.StartsWith(pattern[..star], AnyCase) ? 0 : -1; at >= 0;)
        {
            text = text[(at + star)..];
            pattern = pattern[(star + 1)..];
            star = pattern.IndexOf('*');
            if (star < 0)
            {
                return text.EndsWith(pattern, AnyCase);
            }

            at = text.IndexOf(pattern[..star], AnyCase);
        }

        return false;
    }

    /// <summary>A tag's name may contain '=', so a condition is compared whole instead of being split.</summary>
    private static bool HasAll(
        IReadOnlyList<KeyValuePair<string, string>> pairs, IReadOnlyList<string> wanted, StringComparison ofNames)
    {
        bool isFound = true;
        for (int i = 0; i < wanted.Count && isFound; i++)
        {
            isFound = false;
            for (int at = 0; at < pairs.Count && !isFound; at++)
            {
                var (name, value) = pairs[at];
                isFound = wanted[i].StartsWith(name, ofNames) && wanted[i].AsSpan(name.Length) is var rest
                    && (rest.IsEmpty || (rest[0] == '=' && rest[1..].SequenceEqual(value)));
            }
        }

        return isFound;
    }
}
