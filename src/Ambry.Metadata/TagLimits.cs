namespace Ambry.Metadata;

/// <summary>S3's limits on the tags of a version.</summary>
public static class TagLimits
{
    public const int MaxCount = 10;

    /// <summary>In UTF-16 code units, as S3 counts.</summary>
    public const int MaxNameChars = 128;

    public const int MaxValueChars = 256;

    /// <summary>Whether count and lengths are within the limits and no name is empty or repeated.</summary>
    public static bool AreInBounds(IReadOnlyList<KeyValuePair<string, string>> tags) =>
        tags.Count <= MaxCount
        && tags.All(tag => tag.Key.Length is > 0 and <= MaxNameChars && tag.Value.Length <= MaxValueChars)
        && tags.Select(tag => tag.Key).Distinct(StringComparer.Ordinal).Count() == tags.Count;
}
