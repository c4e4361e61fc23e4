using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Formats;

/// <summary>Converts S3's XML and headers to the fields of a manifest, which has boto3's names and shapes.</summary>
internal static class ManifestFields
{
    public static readonly string[] Checksums =
    [
        "ChecksumCRC32", "ChecksumCRC32C", "ChecksumCRC64NVME", "ChecksumSHA1", "ChecksumSHA256", "ChecksumSHA512",
        "ChecksumMD5", "ChecksumXXHASH64", "ChecksumXXHASH3", "ChecksumXXHASH128", "ChecksumType",
    ];

    private const string MetadataPrefix = "x-amz-meta-";

    private static readonly (string Field, string Header)[] Headers =
    [
        ("ETag", "ETag"), ("ContentLength", "Content-Length"), ("ContentType", "Content-Type"),
        ("ContentEncoding", "Content-Encoding"), ("ContentLanguage", "Content-Language"),
        ("ContentDisposition", "Content-Disposition"), ("CacheControl", "Cache-Control"), ("ExpiresString", "Expires"),
        ("VersionId", "x-amz-version-id"), ("TagCount", "x-amz-tagging-count"), ("MissingMeta", "x-amz-missing-meta"),
        .. Checksums.Select(field => (field, "x-amz-checksum-" + field["Checksum".Length..])),
    ];

    public static JsonArray ToJsonArray(this IEnumerable<JsonNode?> items) => new([.. items]);

    public static IEnumerable<XElement> Children(this XElement element, params string[] names) =>
        element.Elements().Where(child => names.Contains(child.Name.LocalName));

    public static string? Text(this XElement element, string name) => element.Children(name).FirstOrDefault()?.Value;

    /// <summary>A key or prefix in a listing with encoding-type=url.</summary>
    public static string Decoded(this XElement element, string name) => WebUtility.UrlDecode(element.Text(name)!);

    public static string Base64(string key) => Convert.ToBase64String(Encoding.UTF8.GetBytes(key));

    public static string Time(string? text) => DateTimeOffset.Parse(text!, CultureInfo.InvariantCulture)
        .UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>The named children only, so that a later release may add others.</summary>
    public static JsonObject Pick(this XElement element, params string[] names) => Fields(element.Children(names));

    public static JsonObject Error(RawResponse response) => new()
    {
        ["error"] = response.Code.Length > 0 ? response.Code : $"{response.Status}",
        ["status"] = response.Status,
    };

    public static JsonObject ObjectHeaders(RawResponse response) =>
        new(Headers.Select(pair => Field(pair.Field, response[pair.Header])))
        {
            ["LastModified"] = Time(response["Last-Modified"]),
            ["Metadata"] = new JsonObject(response.Headers
                .Where(header => header.Key.StartsWith(MetadataPrefix, StringComparison.Ordinal))
                .Select(header => Field(header.Key[MetadataPrefix.Length..], header.Value))),
        };

    private static KeyValuePair<string, JsonNode?> Field(string name, JsonNode? value) => new(name, value);

    private static JsonObject Fields(IEnumerable<XElement> elements) =>
        new(elements.GroupBy(element => element.Name.LocalName).Select(group => group.Key switch
        {
            "CORSRule" or "AllowedHeader" or "AllowedMethod" or "AllowedOrigin" or "ExposeHeader" or "Rule" or "Part" =>
                Field(group.Key + "s", group.Select(Value).ToJsonArray()),
            "AccessControlList" => Field("Grants", Value(group.Single())),
            "PartsCount" => Field("TotalPartsCount", Value(group.Single())),
            _ => Field(group.Key, Value(group.Single())),
        }));

    private static JsonNode? Value(XElement element) => element.Name.LocalName switch
    {
        "TagSet" or "AccessControlList" => element.Elements().Select(Value).ToJsonArray(),
        "LastModified" or "Initiated" => Time(element.Value),
        "ObjectParts" => element.Pick("PartsCount", "Part"),
        "Grantee" => Fields(element.Elements().Append(
            new XElement("Type", element.Attributes().Single(item => item.Name.LocalName == "type").Value))),
        "LocationConstraint" when element.Value.Length == 0 => null,
        _ => element.HasElements ? Fields(element.Elements()) : JsonValue.Create(element.Value),
    };
}
