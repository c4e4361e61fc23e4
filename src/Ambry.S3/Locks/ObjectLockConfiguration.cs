using System.Globalization;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.S3.Locks;

/// <summary>The document of a bucket with object lock. Without days and years it has no default retention.</summary>
public sealed record ObjectLockConfiguration(bool IsCompliance = false, int Days = 0, int Years = 0) : IXmlDocument
{
    private const string Root = "ObjectLockConfiguration";
    private const int YearsMax = 100;

    /// <exception cref="S3Exception">MalformedXML, or InvalidArgument for a period out of range.</exception>
    public static ObjectLockConfiguration Parse(ReadOnlyMemory<byte> body)
    {
        var root = XmlTree.Parse(body, Root).WithOnly("ObjectLockEnabled", "Rule");
        if (root.Require("ObjectLockEnabled").Text.Trim() != "Enabled")
        {
            throw XmlInput.Malformed();
        }

        var rule = root["Rule"]?.Require("DefaultRetention").WithoutEventHold().WithOnly("Mode", "Days", "Years");
        if (rule is null)
        {
            return new ObjectLockConfiguration();
        }

        return (LockValues.ParseMode(rule["Mode"]?.Text), rule["Days"], rule["Years"]) switch
        {
            ({ } isCompliance, { } days, null) => new(isCompliance, Days: ReadPeriod(days, YearsMax * 365)),
            ({ } isCompliance, null, { } years) => new(isCompliance, Years: ReadPeriod(years, YearsMax)),
            _ => throw XmlInput.Malformed(),
        };
    }

    public void WriteTo(XmlOutput output)
    {
        output.OpenDocument(Root);
        output.Element("ObjectLockEnabled", "Enabled");
        if (Days + Years > 0)
        {
            output.Open("Rule");
            output.Open("DefaultRetention");
            output.Element("Mode", LockValues.FormatMode(IsCompliance));
            output.Element(Days > 0 ? "Days" : "Years", Days + Years);
            output.Close("DefaultRetention");
            output.Close("Rule");
        }

        output.Close(Root);
    }

    private static int ReadPeriod(XmlTree period, int max) =>
        !int.TryParse(period.Text, CultureInfo.InvariantCulture, out var count) ? throw XmlInput.Malformed()
        : count > 0 && count <= max ? count
        : throw new S3Exception(S3Errors.InvalidArgument, $"The default retention period must be from 1 to {max}.")
        {
            Extras = [new("ArgumentName", period.Name), new("ArgumentValue", period.Text)],
        };
}
