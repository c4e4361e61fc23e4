using Ambry.S3.Errors;

namespace Ambry.S3.Xml;

/// <summary>The document for a bucket's object ownership setting. Immutable.</summary>
/// <param name="ObjectOwnership">One of <see cref="All"/>.</param>
public sealed record OwnershipControls(string ObjectOwnership) : IXmlDocument
{
    public const string HeaderName = "x-amz-object-ownership";

    /// <summary>The setting of a bucket created without one.</summary>
    public static readonly OwnershipControls Default = new("BucketOwnerEnforced");

    private const string Root = "OwnershipControls";

    public static IReadOnlyList<string> All { get; } =
        [Default.ObjectOwnership, "BucketOwnerPreferred", "ObjectWriter"];

    /// <exception cref="S3Exception">MalformedXML: there has to be one rule of a known kind.</exception>
    public static OwnershipControls Parse(ReadOnlyMemory<byte> body) => XmlInput.Parse(body, Root, reader =>
    {
        string? ownership = null;
        XmlInput.ForEachChild(reader, rule =>
        {
            if (rule != "Rule")
            {
                return false;
            }

            XmlInput.ForEachChild(reader, name =>
            {
                if (name != "ObjectOwnership")
                {
                    return false;
                }

                ownership = ownership is null ? XmlInput.Text(reader).Trim() : throw XmlInput.Malformed();
                return true;
            });
            return true;
        });
        return ownership is not null && All.Contains(ownership)
            ? new OwnershipControls(ownership)
            : throw XmlInput.Malformed();
    });

    /// <summary>The value of the header at a bucket's creation.</summary>
    /// <exception cref="S3Exception">InvalidArgument.</exception>
    public static OwnershipControls ParseHeader(string value) => All.Contains(value)
        ? new OwnershipControls(value)
        : throw new S3Exception(S3Errors.InvalidArgument, $"Invalid {HeaderName} header: {value}")
        {
            Extras = [new("ArgumentName", HeaderName), new("ArgumentValue", value)],
        };

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        output.Open("Rule");
        output.Element("ObjectOwnership", ObjectOwnership);
        output.Close("Rule");
        output.Close(Root);
    }
}
