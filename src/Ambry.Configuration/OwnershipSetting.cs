using System.Text.Json;
using Ambry.S3.Xml;

namespace Ambry.Configuration;

/// <summary>The object ownership of new buckets. Its values are S3's names, in any letter case.</summary>
internal static class OwnershipSetting
{
    public static readonly string Choices = string.Join(", ", OwnershipControls.All);

    public static readonly SettingsKey<OwnershipControls> Key = new()
    {
        Name = "s3.defaultObjectOwnership",
        Type = "word",
        Default = $"\"{OwnershipControls.Default.ObjectOwnership}\"",
        Range = Choices,
        Meaning = "The object ownership of a bucket that is created without one. `ObjectWriter` enables ACLs, as AWS "
            + "did until April 2023. Existing buckets keep theirs.",
        Absent = OwnershipControls.Default,
        Parse = (JsonElement element, out OwnershipControls? value, out string fault) =>
        {
            fault = $"must be one of {Choices}";
            value = Find(element.ValueKind == JsonValueKind.String ? element.GetString() : null);
            return value is not null;
        },
    };

    /// <summary>Null if the text names no ownership.</summary>
    public static OwnershipControls? Find(string? text) => OwnershipControls.All
        .Where(name => name.Equals(text?.Trim(), StringComparison.OrdinalIgnoreCase))
        .Select(name => new OwnershipControls(name))
        .FirstOrDefault();
}
