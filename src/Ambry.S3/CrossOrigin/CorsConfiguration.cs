using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.S3.CrossOrigin;

/// <summary>The CORS rules of a bucket, and the document that holds them. Immutable.</summary>
/// <param name="Rules">In their order: the first that allows a request decides.</param>
public sealed record CorsConfiguration(IReadOnlyList<CorsRule> Rules) : IXmlDocument
{
    public const int RulesMax = 100;

    private const string Root = "CORSConfiguration";

    /// <exception cref="S3Exception">MalformedXML, InvalidRequest or InvalidArgument.</exception>
    public static CorsConfiguration Parse(ReadOnlyMemory<byte> document) => XmlInput.Parse(document, Root, reader =>
    {
        var rules = new List<CorsRule>();
        XmlInput.ForEachChild(reader, name =>
        {
            if (name != "CORSRule")
            {
                return false;
            }

            if (rules.Count == RulesMax)
            {
                throw new S3Exception(
                    S3Errors.InvalidRequest,
                    $"The number of CORS rules should not exceed allowed limit of {RulesMax} rules.");
            }

            rules.Add(XmlTree.ReadRule(rules.Count, id: null, () => CorsRule.Read(reader)));
            return true;
        });
        return rules.Count > 0 ? new CorsConfiguration(rules) : throw XmlInput.Malformed();
    });

    /// <summary>The first rule that allows the request; null when none does.</summary>
    public CorsRule? Find(CorsRequest request) => Rules.FirstOrDefault(rule => rule.Allows(request));

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        foreach (var rule in Rules)
        {
            rule.WriteTo(output);
        }

        output.Close(Root);
    }
}
