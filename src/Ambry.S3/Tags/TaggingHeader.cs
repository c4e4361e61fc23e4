using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Tags;

/// <summary>
/// The tags that come with a write: "x-amz-tagging: key=value&amp;…", encoded like a query. Stateless.
/// </summary>
public static class TaggingHeader
{
    public const string Name = "x-amz-tagging";

    /// <summary>The tags, checked as those of an object.</summary>
    /// <exception cref="S3Exception">InvalidArgument, InvalidTag, or BadRequest for too many.</exception>
    public static IReadOnlyList<KeyValuePair<string, string>> Parse(string header)
    {
        var tags = new List<KeyValuePair<string, string>>();
        foreach (var piece in header.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var equals = piece.IndexOf('=', StringComparison.Ordinal);
            var key = Decode(equals < 0 ? piece : piece[..equals], header);
            var value = equals < 0 ? "" : Decode(piece[(equals + 1)..], header);
            if (key.Length == 0 || tags.Exists(tag => tag.Key == key))
            {
                throw Invalid(header);
            }

            tags.Add(new(key, value));
        }

        TagRules.Check(tags, TagOwner.Object);
        return tags;
    }

    // An invalid tag is reported as badly encoded here: AWS uses one message for both.
    private static string Decode(string raw, string header)
    {
        try
        {
            var text = PercentEncoding.Decode(raw, plusIsSpace: true);
            return TagRules.HasLegalCharacters(text) ? text : throw Invalid(header);
        }
        catch (S3Exception fault) when (fault.Error == S3Errors.InvalidURI)
        {
            throw Invalid(header);
        }
    }

    private static S3Exception Invalid(string header) =>
        new(
            S3Errors.InvalidArgument,
            $"The header '{Name}' shall be encoded as UTF-8 then URLEncoded URL query parameters without tag name "
            + "duplicates.")
        {
            Extras = [new("ArgumentName", Name), new("ArgumentValue", header)],
        };
}
