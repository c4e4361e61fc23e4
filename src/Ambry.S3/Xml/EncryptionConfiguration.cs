using System.Xml;
using Ambry.S3.Errors;

namespace Ambry.S3.Xml;

/// <summary>The document for a bucket's default encryption. Immutable.</summary>
/// <param name="Algorithm">Null if the rule has no default.</param>
/// <param name="BlockedType">SSE-C, NONE or null.</param>
public sealed record EncryptionConfiguration(string? Algorithm, string? KeyId, bool HasBucketKey, string? BlockedType)
    : IXmlDocument
{
    private const string Root = "ServerSideEncryptionConfiguration";
    private const string Default = "ApplyServerSideEncryptionByDefault";
    private const string Blocked = "BlockedEncryptionTypes";

    /// <exception cref="S3Exception">MalformedXML: there has to be one rule of known elements.</exception>
    public static EncryptionConfiguration Parse(ReadOnlyMemory<byte> body) => XmlInput.Parse(body, Root, reader =>
    {
        EncryptionConfiguration? rule = null;
        XmlInput.ForEachChild(reader, name =>
        {
            rule = name == "Rule" && rule is null ? ReadRule(reader) : throw XmlInput.Malformed();
            return true;
        });
        return rule ?? throw XmlInput.Malformed();
    });

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        output.Open("Rule");
        if (Algorithm is not null)
        {
            output.Open(Default);
            output.Element("SSEAlgorithm", Algorithm);
            output.Element("KMSMasterKeyID", KeyId);
            output.Close(Default);
        }

        output.Element("BucketKeyEnabled", HasBucketKey);
        if (BlockedType is not null)
        {
            output.Open(Blocked);
            output.Element("EncryptionType", BlockedType);
            output.Close(Blocked);
        }

        output.Close("Rule");
        output.Close(Root);
    }

    private static EncryptionConfiguration ReadRule(XmlReader reader)
    {
        var rule = new EncryptionConfiguration(null, null, false, null);
        XmlInput.ForEachChild(reader, name =>
        {
            rule = name switch
            {
                Default when rule.Algorithm is null => ReadDefault(reader, rule),
                "BucketKeyEnabled" => rule with { HasBucketKey = XmlInput.Boolean(reader) },
                Blocked when rule.BlockedType is null => rule with { BlockedType = ReadBlocked(reader) },
                _ => throw XmlInput.Malformed(),
            };
            return true;
        });
        return rule is { Algorithm: null, BlockedType: null } ? throw XmlInput.Malformed() : rule;
    }

    private static EncryptionConfiguration ReadDefault(XmlReader reader, EncryptionConfiguration rule)
    {
        XmlInput.ForEachChild(reader, name =>
        {
            string text = XmlInput.Text(reader).Trim();
            rule = name switch
            {
                "SSEAlgorithm" => rule with { Algorithm = text },
                "KMSMasterKeyID" => rule with { KeyId = text.Length > 0 ? text : null },
                _ => throw XmlInput.Malformed(),
            };
            return true;
        });
        return rule.Algorithm is "AES256" or "aws:kms" or "aws:kms:dsse" ? rule : throw XmlInput.Malformed();
    }

    private static string? ReadBlocked(XmlReader reader)
    {
        string? type = null;
        XmlInput.ForEachChild(reader, name =>
        {
            type = name == "EncryptionType" && type is null ? XmlInput.Text(reader).Trim() : throw XmlInput.Malformed();
            return true;
        });
        return type is null or "SSE-C" or "NONE" ? type : throw XmlInput.Malformed();
    }
}
