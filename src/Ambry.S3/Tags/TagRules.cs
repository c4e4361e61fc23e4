using System.Text;
using Ambry.S3.Errors;

namespace Ambry.S3.Tags;

/// <summary>AWS's rules for tags. Stateless.</summary>
public static class TagRules
{
    public const int ObjectTagsMax = 10;

    public const int BucketTagsMax = 50;

    // Both in UTF-16 code units, as AWS counts.
    private const int KeyLengthMax = 128;
    private const int ValueLengthMax = 256;

    private const string ReservedPrefix = "aws:";

    /// <exception cref="S3Exception">InvalidTag, or BadRequest for too many.</exception>
    public static void Check(IReadOnlyList<KeyValuePair<string, string>> tags, TagOwner owner)
    {
        // AWS validates every tag before it checks the count.
        var keys = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (key, value) in tags)
        {
            if (!keys.Add(key))
            {
                throw Invalid("Cannot provide multiple Tags with the same key", key);
            }

            if (key.StartsWith(ReservedPrefix, StringComparison.Ordinal))
            {
                throw Invalid(Reserved(owner), key);
            }

            if (key.Length is 0 or > KeyLengthMax || !HasLegalCharacters(key))
            {
                throw Invalid("The TagKey you have provided is invalid", key);
            }

            if (value.Length > ValueLengthMax || !HasLegalCharacters(value))
            {
                throw Invalid("The TagValue you have provided is invalid", key, value);
            }
        }

        if (tags.Count > (owner == TagOwner.Object ? ObjectTagsMax : BucketTagsMax))
        {
            throw new S3Exception(S3Errors.BadRequest, owner == TagOwner.Object
                ? $"Object tags cannot be greater than {ObjectTagsMax}"
                : $"Bucket tag count cannot be greater than {BucketTagsMax}");
        }
    }

    /// <summary>Letters, digits and spaces of any language, and _ . : / = + - @.</summary>
    internal static bool HasLegalCharacters(string text)
    {
        foreach (var rune in text.EnumerateRunes())
        {
            var isLegal = Rune.IsLetter(rune) || Rune.IsNumber(rune) || Rune.IsSeparator(rune)
                || (rune.IsAscii && "_.:/=+-@".Contains((char)rune.Value, StringComparison.Ordinal));
            if (!isLegal)
            {
                return false;
            }
        }

        return true;
    }

    private static string Reserved(TagOwner owner) => owner switch
    {
        TagOwner.Object => "Your TagKey cannot be prefixed with aws:",
        TagOwner.Bucket => "System tags cannot be added/updated by requester",
        _ => "User-defined tag keys can't start with \"aws:\". This prefix is reserved for system tags. Remove "
            + "\"aws:\" from your tag keys and try again.",
    };

    private static S3Exception Invalid(string message, string key, string? value = null) =>
        new(S3Errors.InvalidTag, message)
        {
            Extras = value is null ? [new("TagKey", key)] : [new("TagKey", key), new("TagValue", value)],
        };
}
