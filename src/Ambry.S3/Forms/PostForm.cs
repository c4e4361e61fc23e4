using System.Text;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Forms;

/// <summary>
/// The fields of a browser's upload that came before its file, with "${filename}" filled in. Names compare without
/// case; the values of a name that came twice are joined with a comma. Immutable.
/// </summary>
public sealed class PostForm
{
    /// <summary>The name of the field that is the upload; what comes after it is not looked at.</summary>
    public const string FileField = "file";

    /// <summary>AWS's limit for all that comes before the file.</summary>
    public const int FieldsBytesMax = 20 * 1024;

    private const string FileNameVariable = "${filename}";
    private const string AmzPrefix = "x-amz-";

    /// <summary>Fields that say of a signature what headers never say, or not of the object.</summary>
    private static readonly HashSet<string> OfSignature = new(StringComparer.OrdinalIgnoreCase)
    {
        "x-amz-algorithm", "x-amz-credential", "x-amz-date", "x-amz-security-token", "x-amz-signature",
    };

    /// <summary>The other fields that mean what the header of their name means for a PUT.</summary>
    private static readonly HashSet<string> LikeHeaders = new(StringComparer.OrdinalIgnoreCase)
    {
        "Cache-Control", "Content-Disposition", "Content-Encoding", "Content-Language", "Content-MD5", "Content-Type",
        "Expires",
    };

    private static readonly Dictionary<string, string> Renamed = new(StringComparer.OrdinalIgnoreCase)
    {
        ["acl"] = "x-amz-acl",
    };

    private readonly List<KeyValuePair<string, string>> _fields = [];

    /// <param name="fields">In order, names as sent.</param>
    /// <param name="fileName">
    /// As the client names the file, perhaps with its folders; null when it gives no name, and then the variable stays
    /// as it is.
    /// </param>
    /// <exception cref="S3Exception">The file's name was filled in so often that the fields are too long.</exception>
    public PostForm(IEnumerable<KeyValuePair<string, string>> fields, string? fileName)
    {
        ArgumentNullException.ThrowIfNull(fields);
        var name = fileName?[(fileName.AsSpan().LastIndexOfAny('/', '\\') + 1)..];
        var length = 0L;
        foreach (var (field, value) in fields)
        {
            // Counted before it is done: twenty kilobytes could become forty million.
            var places = name is null ? 0 : value.AsSpan().Count(FileNameVariable);
            length += field.Length + value.Length + (places * (long)(name?.Length ?? 0));
            if (length > FieldsBytesMax)
            {
                throw FormErrors.FieldsTooLong();
            }

            _fields.Add(new(
                field, places == 0 ? value : value.Replace(FileNameVariable, name, StringComparison.Ordinal)));
        }
    }

    /// <summary>In order, names as sent.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Fields => _fields;

    /// <summary>The value of a field; null when it did not come.</summary>
    public string? this[string name]
    {
        get
        {
            string? joined = null;
            foreach (var field in _fields)
            {
                if (string.Equals(field.Key, name, StringComparison.OrdinalIgnoreCase))
                {
                    joined = joined is null ? field.Value : $"{joined},{field.Value}";
                }
            }

            return joined;
        }
    }

    /// <summary>What the object is to be called, in UTF-8.</summary>
    /// <exception cref="S3Exception">There is no key, or it is no possible one.</exception>
    public byte[] ReadKey()
    {
        if (this["key"] is not { Length: > 0 } key)
        {
            throw FormErrors.MissingField("key");
        }

        // No target of a later request could name it, and no document show it.
        return key.Contains('\0', StringComparison.Ordinal)
            ? throw FormErrors.BadField("key", "", "A key must not contain NUL")
            : Encoding.UTF8.GetBytes(key);
    }

    /// <summary>What the fields say of the object, as the headers of a PUT say it.</summary>
    public S3Headers ToHeaders()
    {
        var headers = new S3Headers();
        foreach (var field in _fields)
        {
            // A browser also sends the fields that were left empty.
            if ((LikeHeaders.Contains(field.Key) && !string.IsNullOrWhiteSpace(field.Value))
                || (field.Key.StartsWith(AmzPrefix, StringComparison.OrdinalIgnoreCase)
                    && !OfSignature.Contains(field.Key)))
            {
                headers.Add(field.Key, field.Value);
            }
            else if (Renamed.TryGetValue(field.Key, out var name))
            {
                headers.Add(name, field.Value);
            }
        }

        return headers;
    }
}
