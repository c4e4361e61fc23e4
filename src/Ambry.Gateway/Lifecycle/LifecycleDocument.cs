using Ambry.Gateway.Documents;
using Ambry.Objects.Lifecycle;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Lifecycle;

/// <summary>
/// A bucket's lifecycle configuration. It is stored and returned element by element as it was sent, because Terraform
/// reads it back until both are equal. Immutable.
/// </summary>
/// <param name="MinimumSize">The value of <see cref="MinimumSizeHeader"/>, which concerns only transitions.</param>
public sealed record LifecycleDocument(XmlTree Xml, string MinimumSize)
{
    internal const string MinimumSizeHeader = "x-amz-transition-default-minimum-object-size";

    private const string Root = "LifecycleConfiguration";
    private const string MinimumSizeElement = "TransitionDefaultMinimumObjectSize";
    private const string MinimumSizeDefault = "all_storage_classes_128K";
    private const int RulesMax = 1000;

    /// <exception cref="InvalidDataException">This release cannot apply the stored document.</exception>
    public static IReadOnlyList<LifecycleRule> RulesOf(ReadOnlyMemory<byte> stored)
    {
        try
        {
            var rules = FromStored(stored).Xml.Children;
            return [.. rules.Select(rule => LifecycleRuleReader.Read(rule, isLenient: true))];
        }
        catch (S3Exception fault)
        {
            throw new InvalidDataException($"The lifecycle rules cannot be read: {fault.Message}", fault);
        }
    }

    /// <summary>Checks a request's document as AWS does, and gives an id to each rule that lacks one.</summary>
    /// <param name="uniqueText">The stem of generated ids.</param>
    /// <param name="isLenient">Whether MinIO's forms are accepted. They are stored in AWS's form.</param>
    internal static LifecycleDocument Parse(
        ReadOnlyMemory<byte> body, string? minimumSize, string uniqueText, bool isLenient = false)
    {
        if (minimumSize is not (null or MinimumSizeDefault or "varies_by_storage_class"))
        {
            throw new S3Exception(S3Errors.InvalidRequest, $"Invalid {MinimumSizeElement} found: {minimumSize}");
        }

        var xml = XmlTree.Parse(body, Root);
        xml = (isLenient ? MinioLifecycle.Normalize(xml) : xml).WithOnly("Rule");
        if (xml.Children.Count is 0 or > RulesMax)
        {
            throw new S3Exception(S3Errors.MalformedXML, $"A lifecycle configuration has 1 to {RulesMax} rules.");
        }

        XmlTree[] rules =
            [.. xml.Children.Select((rule, index) => rule.WithDefault("ID", $"{uniqueText}-{index + 1}"))];
        HashSet<string> ids = [];
        foreach (var (index, sent) in xml.Children.Index())
        {
            sent.ReadRule(index, _ => ids.Add(LifecycleRuleReader.Read(rules[index], isLenient).Id)
                ? sent
                : throw new S3Exception(S3Errors.InvalidArgument, "Each rule needs an ID of its own."));
        }

        return rules.DistinctBy(rule => rule["Filter"] is null).Count() == 1
            ? new LifecycleDocument(xml with { Children = rules }, minimumSize ?? MinimumSizeDefault)
            : throw new S3Exception(S3Errors.InvalidRequest, "Either all rules have a Filter, or all have a Prefix.");
    }

    internal static LifecycleDocument FromStored(ReadOnlyMemory<byte> stored)
    {
        var xml = XmlTree.Parse(stored, Root);
        return new(xml with { Children = MinioLifecycle.FromStored(xml) }, xml.Require(MinimumSizeElement).Text);
    }

    internal ReadOnlyMemory<byte> ToStored() => BucketDocument.ToBytes(Xml with
    {
        Children = [.. MinioLifecycle.ToStored(Xml.Children), new XmlTree(MinimumSizeElement, MinimumSize, [])],
    });
}
