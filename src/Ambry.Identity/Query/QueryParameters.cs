using System.Globalization;
using System.Text.RegularExpressions;
using Ambry.S3.Requests;

namespace Ambry.Identity.Query;

/// <summary>
/// The parameters of a request, or of one member of a list. The readers throw <see cref="QueryException"/> with AWS's
/// ValidationError, and never quote a value, which may be a secret. Immutable.
/// </summary>
internal sealed class QueryParameters
{
    /// <summary>Several times what the longest lists of one action need.</summary>
    public const int CountMax = 2_000;

    private const int TagsMax = 50;
    private const int TagKeyLengthMax = 128;
    private const int TagValueLengthMax = 256;

    private readonly Dictionary<string, string> _values;
    private readonly string _prefix;

    private QueryParameters(Dictionary<string, string> values, string prefix) => (_values, _prefix) = (values, prefix);

    /// <summary>Null if the parameter is absent.</summary>
    public string? this[string name] => _values.GetValueOrDefault(_prefix + name);

    public static QueryParameters Of(Dictionary<string, string> values) => new(values, "");

    /// <summary>Joins the parameters of the URL and the body; some clients use both.</summary>
    /// <param name="forms">Percent-encoded pairs, one character per byte.</param>
    public static QueryParameters Parse(params ReadOnlySpan<string> forms)
    {
        var values = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string form in forms)
        {
            foreach (Range pair in form.AsSpan().Split('&'))
            {
                Add(values, form[pair]);
            }
        }

        return new QueryParameters(values, "");
    }

    /// <param name="pattern">Must match the whole value.</param>
    public string Required(string name, int lengthMin, int lengthMax, Regex? pattern = null) =>
        Optional(name, lengthMin, lengthMax, pattern) ?? throw Invalid(name, "not be null");

    /// <param name="pattern">Must match the whole value.</param>
    public string? Optional(string name, int lengthMin, int lengthMax, Regex? pattern = null) => this[name] switch
    {
        null => null,
        var text when text.Length < lengthMin =>
            throw Invalid(name, $"have length greater than or equal to {lengthMin}"),
        var text when text.Length > lengthMax => throw Invalid(name, $"have length less than or equal to {lengthMax}"),
        var text when pattern is not null && pattern.Match(text).Length != text.Length =>
            throw Invalid(name, $"satisfy regular expression pattern: {pattern}"),
        var text => text,
    };

    public int? Integer(string name, int min, int max) =>
        this[name] is not { } text ? null
        : !long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long value)
            ? throw Invalid(name, "be an integer")
        : value < min ? throw Invalid(name, $"have value greater than or equal to {min}")
        : value > max ? throw Invalid(name, $"have value less than or equal to {max}")
        : (int)value;

    public bool? Boolean(string name) =>
        this[name] is not { } text ? null
        : bool.TryParse(text, out bool value) ? value
        : throw Invalid(name, "be true or false");

    /// <summary>The values of Name.member.1, Name.member.2 and so on.</summary>
    public IReadOnlyList<string> List(string name, int countMax, int lengthMin = 0) =>
        [.. MemberNames(name, countMax).Select(member => Required(member, lengthMin, int.MaxValue))];

    /// <summary>A list of the keys of tags.</summary>
    public IReadOnlyList<string> TagKeys(string name) =>
        [.. MemberNames(name, TagsMax).Select(member => Required(member, 1, TagKeyLengthMax, QueryPatterns.Tag))];

    /// <summary>The members of a list of structures, such as Tags.member.1.Key and Tags.member.1.Value.</summary>
    public IReadOnlyList<QueryParameters> Members(string name, int countMax) =>
        [.. MemberNames(name, countMax).Select(member => new QueryParameters(_values, $"{_prefix}{member}."))];

    /// <summary>The list named Tags. Its keys ignore case.</summary>
    /// <param name="ofDuplicate">Replaces IAM's error for a repeated key.</param>
    public Dictionary<string, string> Tags(QueryError? ofDuplicate = null)
    {
        var tags = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (QueryParameters member in Members("Tags", TagsMax))
        {
            string key = member.Required("Key", 1, TagKeyLengthMax, QueryPatterns.Tag);
            if (key.StartsWith("aws:", StringComparison.OrdinalIgnoreCase))
            {
                throw new QueryException(QueryErrors.InvalidInput, "Tag keys that begin with aws: are reserved.");
            }

            if (!tags.TryAdd(key, member.Required("Value", 0, TagValueLengthMax, QueryPatterns.Tag)))
            {
                throw new QueryException(
                    ofDuplicate ?? QueryErrors.InvalidInput,
                    "Duplicate tag keys found. Please note that Tag keys are case insensitive.");
            }
        }

        return tags;
    }

    private static void Add(Dictionary<string, string> values, string pair)
    {
        if (pair.Length == 0)
        {
            return;
        }

        string[] parts = pair.Split('=', 2);
        string name = PercentEncoding.Decode(parts[0], plusIsSpace: true);
        string value = parts.Length == 1 ? "" : PercentEncoding.Decode(parts[1], plusIsSpace: true);
        if (!values.TryAdd(name, value) && values[name] != value)
        {
            throw new QueryException(QueryErrors.MalformedQueryString, $"The parameter {name} has two values.");
        }

        if (values.Count > CountMax)
        {
            throw new QueryException(QueryErrors.MalformedQueryString, $"A request has at most {CountMax} parameters.");
        }
    }

    /// <summary>A gap in the numbers is an error, so that no policy or tag is dropped silently.</summary>
    private IEnumerable<string> MemberNames(string name, int countMax)
    {
        string start = $"{_prefix}{name}.member.";
        var numbers = _values.Keys
            .Where(key => key.StartsWith(start, StringComparison.Ordinal))
            .Select(key => key[start.Length..].Split('.')[0])
            .ToHashSet(StringComparer.Ordinal);
        string[] expected = [.. Enumerable.Range(1, numbers.Count).Select(number => $"{number}")];
        return numbers.Count > countMax ? throw Invalid(name, $"have length less than or equal to {countMax}")
            : !numbers.SetEquals(expected) ? throw Invalid(name, "number its members from 1 without gaps")
            : expected.Select(number => $"{name}.member.{number}");
    }

    private QueryException Invalid(string name, string constraint)
    {
        string path = _prefix + name;
        return new QueryException(
            QueryErrors.ValidationError,
            $"1 validation error detected: Value at '{char.ToLowerInvariant(path[0])}{path[1..]}' "
                + $"failed to satisfy constraint: Member must {constraint}");
    }
}
