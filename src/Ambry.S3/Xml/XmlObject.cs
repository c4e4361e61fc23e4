namespace Ambry.S3.Xml;

/// <summary>An object as both listings show it. Texts are UTF-8.</summary>
public readonly ref struct XmlObject
{
    public required ReadOnlySpan<byte> Key { get; init; }

    public required DateTimeOffset LastModified { get; init; }

    public required ReadOnlySpan<byte> ETag { get; init; }

    public required long SizeBytes { get; init; }

    /// <summary>Empty when the object has no checksum.</summary>
    public ReadOnlySpan<byte> ChecksumAlgorithm { get; init; }

    public bool IsChecksumComposite { get; init; }

    /// <summary>Null where it is not asked for.</summary>
    public XmlOwner? Owner { get; init; }

    /// <summary>Empty for the standard class.</summary>
    public ReadOnlySpan<byte> StorageClass { get; init; }

    /// <summary>Null where they are not asked for.</summary>
    public XmlDetails? Details { get; init; }

    internal static void WriteAll(XmlOutput output, IXmlObjects objects, bool urlEncoded)
    {
        for (var i = 0; i < objects.Count; i++)
        {
            objects[i].WriteTo(output, urlEncoded);
        }
    }

    internal static void WritePrefixes(
        XmlOutput output, IReadOnlyList<ReadOnlyMemory<byte>> prefixes, bool urlEncoded)
    {
        foreach (var prefix in prefixes)
        {
            output.Open("CommonPrefixes");
            output.Key("Prefix", prefix.Span, urlEncoded);
            output.Close("CommonPrefixes");
        }
    }

    // Adjacent tags are written as one piece, because a page has a thousand objects.
    private void WriteTo(XmlOutput output, bool urlEncoded)
    {
        output.Markup("<Contents><Key>"u8);
        output.KeyContent(Key, urlEncoded);
        output.Markup("</Key><LastModified>"u8);
        output.Content(LastModified);
        output.Markup("</LastModified><ETag>&quot;"u8);
        output.Content(ETag);
        if (ChecksumAlgorithm.IsEmpty)
        {
            output.Markup("&quot;</ETag><Size>"u8);
        }
        else
        {
            output.Markup("&quot;</ETag><ChecksumAlgorithm>"u8);
            output.Content(ChecksumAlgorithm);
            output.Markup(IsChecksumComposite
                ? "</ChecksumAlgorithm><ChecksumType>COMPOSITE</ChecksumType><Size>"u8
                : "</ChecksumAlgorithm><ChecksumType>FULL_OBJECT</ChecksumType><Size>"u8);
        }

        output.Content(SizeBytes);
        output.Markup("</Size>"u8);
        Owner?.WriteTo(output, "Owner");
        Details?.WriteTo(output);
        if (StorageClass.IsEmpty)
        {
            output.Markup("<StorageClass>STANDARD</StorageClass></Contents>"u8);
        }
        else
        {
            output.Markup("<StorageClass>"u8);
            output.Content(StorageClass);
            output.Markup("</StorageClass></Contents>"u8);
        }
    }
}
