using Ambry.S3.Errors;

namespace Ambry.S3.Xml;

/// <summary>The document of both versioning operations.</summary>
/// <param name="IsEnabled">False for suspended; null for a bucket that never had versioning.</param>
public sealed record VersioningConfiguration(bool? IsEnabled) : IXmlDocument
{
    private const string Root = "VersioningConfiguration";
    private const string Enabled = "Enabled";
    private const string Suspended = "Suspended";

    /// <exception cref="S3Exception">MalformedXML, IllegalVersioningConfigurationException without a status, or
    /// NotImplemented for MFA delete, so that clients do not rely on a missing protection.</exception>
    public static VersioningConfiguration Parse(ReadOnlyMemory<byte> body) => XmlInput.Parse(body, Root, reader =>
    {
        string? status = null;
        XmlInput.ForEachChild(reader, name =>
        {
            switch (name)
            {
                case "Status":
                    status = XmlInput.Text(reader).Trim();
                    return true;
                case "MfaDelete":
                    CheckMfaDelete(XmlInput.Text(reader).Trim());
                    return true;
                case "ExcludeFolders" or "PurgeOnDelete":
                    return XmlInput.Boolean(reader) ? throw Unsupported(name) : true;
                case "ExcludedPrefixes":
                    XmlInput.ForEachChild(reader, _ => XmlInput.Text(reader) == "" ? true : throw Unsupported(name));
                    return true;
                default:
                    return false;
            }
        });
        return status switch
        {
            Enabled => new VersioningConfiguration(IsEnabled: true),
            Suspended => new VersioningConfiguration(IsEnabled: false),
            null => throw new S3Exception(S3Errors.IllegalVersioningConfigurationException),
            _ => throw XmlInput.Malformed(),
        };
    });

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        output.Element("Status", IsEnabled switch { true => Enabled, false => Suspended, null => null });
        output.Close(Root);
    }

    private static S3Exception Unsupported(string element) =>
        new(S3Errors.NotImplemented, $"MinIO's {element} is not implemented: versioning applies to the whole bucket.")
        {
            Extras = [new("Element", element)],
        };

    private static void CheckMfaDelete(string value)
    {
        if (value == Enabled)
        {
            throw new S3Exception(S3Errors.NotImplemented, "MFA delete is not supported.")
            {
                Extras = [new("Element", "MfaDelete")],
            };
        }

        if (value != "Disabled")
        {
            throw XmlInput.Malformed();
        }
    }
}
