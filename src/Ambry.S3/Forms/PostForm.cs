using System.Text;
using Ambry.S3.Auth;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Forms;

/// <summary>
/// The fields that precede the file in a browser upload, with "${filename}" substituted. Names are case-insensitive;
/// the values of a repeated name are joined with a comma. Immutable.
/// </summary>
public sealed class PostForm
{
    /// <summary>The name of the file field. Later fields are ignored.</summary>
    public const string FileField = "file";

    /// <summary>AWS's limit for the data before the file.</summary>
    public const int FieldsBytesMax = 20 * 1024;

    private const string FileNameVariable = "${filename}";
    private const string AmzPrefix = "x-amz-";

    /// <summary>Signature fields: they have no header equivalent or do not describe the object.</summary>
    private static readonly HashSet<string> OfSignature = new(StringComparer.OrdinalIgnoreCase)
    {
        "x-amz-algorithm", "x-amz-credential", "x-amz-date", "x-amz-security-token", "x-amz-signature",
    };

    /// <summary>The other fields that are equivalent to the PUT header of the same name.</summary>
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
    /// <param name="fileName">The client's file name, possibly with a path. Null when absent; the variable is then not
    /// substituted.</param>
    /// <exception cref="S3Exception">Substituting the file name makes the fields too long.</exception>
    public PostForm(IEnumerable<KeyValuePair<string, string>> fields, string? fileName)
    {
        ArgumentNullException.ThrowIfNull(fields);
        var name = fileName?[(fileName.AsSpan().LastIndexOfAny('/', '\\') + 1)..];
        var length = 0L;
        foreach (var (field, value) in fields)
        {
            // Check the size before substituting: 20 KB could expand to 40 MB.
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

    /// <summary>The time of a version 4 signature; otherwise null.</summary>
    public DateTimeOffset? SignedAt => AmzDate.TryParseBasic(this["x-amz-date"], out var time) ? time : null;

    /// <summary>The value of a field; null when absent.</summary>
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

    /// <summary>The object key in UTF-8.</summary>
    /// <exception cref="S3Exception">The key is missing or invalid.</exception>
    public byte[] ReadKey()
    {
        if (this["key"] is not { Length: > 0 } key)
        {
            throw FormErrors.MissingField("key");
        }

        // A key with NUL cannot appear in a request target or an XML document.
        return key.Contains('\0', StringComparison.Ordinal)
            ? throw FormErrors.BadField("key", "", "A key must not contain NUL")
            : Encoding.UTF8.GetBytes(key);
    }

    /// <summary>Converts the conditions and the fields that describe the object to PUT headers.</summary>
    public S3Headers ToHeaders()
    {
        var headers = new S3Headers();
        foreach (var field in _fields)
        {
            // A browser also sends the fields that were left empty.
            var isHeader = LikeHeaders.Contains(field.Key) || ChangeConditions.IsOne(field.Key);
            if ((isHeader && !string.IsNullOrWhiteSpace(field.Value))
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
