using System.Net;
using System.Text.Json;
using System.Xml;
using System.Xml.Linq;

namespace Ambry.S3.Client;

/// <summary>Reads S3's documents, with or without their namespace, and the errors of S3 and of MinIO.</summary>
internal static class ResponseReader
{
    /// <summary>A page of 1,000 of the longest keys, percent-encoded, has about 4 MB.</summary>
    public const int DocumentBytesMax = 16 << 20;

    /// <summary>S3 uses under ten levels. XElement recurses, and a stack overflow ends the process.</summary>
    private const int DepthMax = 32;

    public static async Task<byte[]> ReadAsync(HttpResponseMessage response, CancellationToken token)
    {
        await response.Content.LoadIntoBufferAsync(DocumentBytesMax, token);
        return await response.Content.ReadAsByteArrayAsync(token);
    }

    /// <exception cref="S3ClientException">The body is no XML, or is an error with the status 200.</exception>
    public static XElement ToDocument(byte[] body) => TryParse(body) switch
    {
        null => throw new S3ClientException(HttpStatusCode.OK, "NotS3", "The response is not an S3 document."),
        { Name.LocalName: "Error" } => throw ToError(HttpStatusCode.OK, body, region: null),
        var document => document,
    };

    public static S3ClientException ToError(HttpStatusCode status, byte[] body, string? region)
    {
        XElement? xml = TryParse(body);
        Func<string, string?> field = xml is null ? name => FindInJson(body, name) : xml.Text;
        return new S3ClientException(status, field("Code") ?? $"{status}", field("Message") ?? $"HTTP {(int)status}")
        {
            Region = field("Region") ?? region,
        };
    }

    public static IEnumerable<XElement> Children(this XElement parent, string name) =>
        parent.Elements().Where(child => child.Name.LocalName == name);

    public static string? Text(this XElement parent, string name) => parent.Children(name).FirstOrDefault()?.Value;

    public static XElement? TryParse(byte[] body)
    {
        try
        {
            // This reader refuses document types, and with them entities.
            using var levels = XmlReader.Create(new MemoryStream(body));
            while (levels.Read())
            {
                if (levels.Depth > DepthMax)
                {
                    return null;
                }
            }

            using var reader = XmlReader.Create(new MemoryStream(body));
            return XElement.Load(reader, LoadOptions.PreserveWhitespace);
        }
        catch (XmlException)
        {
            return null;
        }
    }

    private static string? FindInJson(byte[] body, string name)
    {
        try
        {
            return JsonElement.Parse(body) is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty(name, out JsonElement value)
                    ? value.ToString()
                    : null;
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
