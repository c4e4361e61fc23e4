namespace Ambry.S3.Xml;

public readonly record struct XmlObjectPart(int Number, long SizeBytes, XmlChecksum Checksum);

/// <summary>A page of an object's parts.</summary>
public sealed record XmlPartPage(
    int PartNumberMarker, int NextPartNumberMarker, int MaxParts, bool IsTruncated, IReadOnlyList<XmlObjectPart> Parts);

/// <summary>GetObjectAttributesResponse. Null attributes were not requested or do not exist.</summary>
/// <param name="ETag">AWS omits the quotes in this document only.</param>
/// <param name="PartsCount">Null for a single-part object.</param>
/// <param name="Parts">Null where AWS returns only the count.</param>
public sealed record ObjectAttributesDocument(
    string? ETag,
    XmlChecksum? Checksum,
    string? ChecksumType,
    int? PartsCount,
    XmlPartPage? Parts,
    string? StorageClass,
    long? SizeBytes) : IXmlDocument
{
    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument("GetObjectAttributesResponse");
        output.Element("ETag", ETag);
        if (Checksum is { } checksum)
        {
            output.Open("Checksum");
            checksum.WriteTo(output);
            output.Element("ChecksumType", ChecksumType);
            output.Close("Checksum");
        }

        if (PartsCount is { } count)
        {
            output.Open("ObjectParts");
            output.Element("PartsCount", count);
            WriteParts(output);
            output.Close("ObjectParts");
        }

        output.Element("StorageClass", StorageClass);
        if (SizeBytes is { } size)
        {
            output.Element("ObjectSize", size);
        }

        output.Close("GetObjectAttributesResponse");
    }

    private void WriteParts(XmlOutput output)
    {
        if (Parts is null)
        {
            return;
        }

        output.Element("PartNumberMarker", Parts.PartNumberMarker);
        output.Element("NextPartNumberMarker", Parts.NextPartNumberMarker);
        output.Element("MaxParts", Parts.MaxParts);
        output.Element("IsTruncated", Parts.IsTruncated);
        foreach (var part in Parts.Parts)
        {
            output.Open("Part");
            output.Element("PartNumber", part.Number);
            output.Element("Size", part.SizeBytes);
            part.Checksum.WriteTo(output);
            output.Close("Part");
        }
    }
}
