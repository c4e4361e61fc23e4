using System.Globalization;
using System.Xml;
using Ambry.S3.Errors;
using Ambry.S3.Requests;
using Ambry.S3.Xml;

namespace Ambry.S3.CrossOrigin;

/// <summary>Defines which origins may send which requests. Immutable.</summary>
/// <param name="Origins">Each has at most one '*', which matches zero or more characters.</param>
/// <param name="Methods">Any of GET, HEAD, PUT, POST and DELETE.</param>
public sealed record CorsRule(IReadOnlyList<string> Origins, IReadOnlyList<string> Methods)
{
    private const int IdLengthMax = 255;

    private static readonly string[] KnownMethods = ["GET", "PUT", "HEAD", "POST", "DELETE"];

    private readonly NamePatterns _origins = new(Origins);
    private readonly NamePatterns _headers = new([]);
    private readonly IReadOnlyList<string> _headerList = [];

    /// <summary>Each has at most one '*', which matches zero or more characters.</summary>
    public IReadOnlyList<string> Origins { get; } = Origins;

    public string? Id { get; init; }

    /// <summary>Headers that a preflight may ask for, with wildcards as in <see cref="Origins"/>.</summary>
    public IReadOnlyList<string> Headers
    {
        get => _headerList;
        init
        {
            _headerList = value;
            _headers = new NamePatterns(value);
        }
    }

    /// <summary>Response headers that a page may read.</summary>
    public IReadOnlyList<string> ExposedHeaders { get; init; } = [];

    /// <summary>How long a browser may cache a preflight; null leaves it to the browser.</summary>
    public int? MaxAgeSeconds { get; init; }

    /// <summary>Whether responses allow the origin '*', and therefore no credentials.</summary>
    public bool IsForAnyOrigin => _origins.FitAll;

    // Browsers send origins in lower case, regardless of the rule's case.
    public bool Allows(CorsRequest request) =>
        !request.AsksTooMuch && Methods.Contains(request.Method) && _origins.Fit(request.Origin)
        && request.Headers.All(_headers.Fit);

    /// <summary>Reads the current element.</summary>
    /// <exception cref="S3Exception">MalformedXML, InvalidRequest or InvalidArgument.</exception>
    internal static CorsRule Read(XmlReader reader)
    {
        var (origins, methods) = (new List<string>(), new List<string>());
        var (headers, exposed) = (new List<string>(), new List<string>());
        string? id = null;
        int? maxAge = null;
        XmlInput.ForEachChild(reader, name =>
        {
            switch (name)
            {
                case "AllowedOrigin":
                    origins.Add(Pattern(reader, name));
                    return true;
                case "AllowedMethod":
                    methods.Add(Method(reader));
                    return true;
                case "AllowedHeader":
                    headers.Add(Pattern(reader, name));
                    return true;
                case "ExposeHeader":
                    exposed.Add(ExposedHeader(reader));
                    return true;
                case "ID" when id is null:
                    id = IdOf(reader);
                    return true;
                case "MaxAgeSeconds" when maxAge is null:
                    maxAge = Seconds(reader);
                    return true;
                case "ID" or "MaxAgeSeconds":
                    throw XmlInput.Malformed();
                default:
                    return false;
            }
        });
        return origins.Count > 0 && methods.Count > 0
            ? new CorsRule(origins, methods)
            {
                Id = id,
                Headers = headers,
                ExposedHeaders = exposed,
                MaxAgeSeconds = maxAge,
            }
            : throw XmlInput.Malformed();
    }

    internal void WriteTo(XmlOutput output)
    {
        output.Open("CORSRule");
        WriteAll(output, "AllowedHeader", Headers);
        WriteAll(output, "AllowedMethod", Methods);
        WriteAll(output, "AllowedOrigin", Origins);
        WriteAll(output, "ExposeHeader", ExposedHeaders);
        output.Element("ID", Id);
        if (MaxAgeSeconds is { } seconds)
        {
            output.Element("MaxAgeSeconds", seconds);
        }

        output.Close("CORSRule");
    }

    private static void WriteAll(XmlOutput output, string name, IReadOnlyList<string> values)
    {
        foreach (var value in values)
        {
            output.Element(name, value);
        }
    }

    private static string Pattern(XmlReader reader, string element)
    {
        var value = XmlInput.Text(reader).Trim();
        return value.AsSpan().Count('*') <= 1
            ? value
            : throw Refused($"{element} \"{value}\" can not have more than one wildcard.");
    }

    private static string Method(XmlReader reader)
    {
        var value = XmlInput.Text(reader).Trim();
        return KnownMethods.Contains(value)
            ? value
            : throw Refused($"Found unsupported HTTP method in CORS config. Unsupported method is {value}");
    }

    private static string ExposedHeader(XmlReader reader)
    {
        var value = XmlInput.Text(reader).Trim();
        if (value.Contains('*', StringComparison.Ordinal))
        {
            throw Refused(
                $"ExposeHeader \"{value}\" contains wildcard. We currently do not support wildcard for ExposeHeader.");
        }

        // The name is sent as a header value, so a non-token could split the response.
        return HeaderNames.IsToken(value)
            ? value
            : throw Refused($"ExposeHeader \"{value}\" contains invalid character.");
    }

    private static string IdOf(XmlReader reader)
    {
        var value = XmlInput.Text(reader);
        return value.Length <= IdLengthMax
            ? value
            : throw new S3Exception(
                S3Errors.InvalidArgument, $"ID length should not exceed allowed limit of {IdLengthMax}");
    }

    private static int Seconds(XmlReader reader) =>
        int.TryParse(
            XmlInput.Text(reader).Trim(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seconds)
            ? seconds
            : throw XmlInput.Malformed();

    private static S3Exception Refused(string message) => new(S3Errors.InvalidRequest, message);
}
