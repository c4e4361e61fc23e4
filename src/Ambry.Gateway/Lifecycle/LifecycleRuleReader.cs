using System.Globalization;
using System.Text;
using Ambry.Metadata;
using Ambry.Objects.Lifecycle;
using Ambry.S3.Errors;
using Ambry.S3.Tags;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Lifecycle;

/// <summary>
/// Reads one lifecycle rule with AWS's checks. Unknown elements are refused: a misspelt filter that was skipped would
/// expire the whole bucket. Pure.
/// </summary>
internal static class LifecycleRuleReader
{
    private const string Larger = "ObjectSizeGreaterThan";
    private const string Smaller = "ObjectSizeLessThan";
    private const string Markers = "ExpiredObjectDeleteMarker";
    public const string Noncurrent = "NoncurrentVersionExpiration";
    public const string Kept = "NewerNoncurrentVersions";
    private const string Abort = "AbortIncompleteMultipartUpload";
    private const int IdLengthMax = 255;
    private const int KeptMax = 100;

    private static readonly string[] DateFormats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd"];

    /// <param name="isLenient">Whether a number of noncurrent versions may stand without days.</param>
    /// <exception cref="S3Exception">The rule is invalid or needs a feature that is not implemented.</exception>
    public static LifecycleRule Read(XmlTree xml, bool isLenient)
    {
        RefuseUnimplemented(xml);
        xml.WithOnly("ID", "Status", "Filter", "Prefix", "Expiration", Noncurrent, Abort);
        string status = xml.Require("Status").Text.Trim();
        Check(status is "Enabled" or "Disabled", S3Errors.MalformedXML, "Status must be Enabled or Disabled.");
        var rule = ReadActions(xml, ReadFilter(xml, new LifecycleRule(xml.Require("ID").Text)), isLenient);
        Check(rule.Id.Length <= IdLengthMax, S3Errors.InvalidArgument, $"An ID has at most {IdLengthMax} characters.");
        Check(
            (xml["Expiration"] ?? xml[Noncurrent] ?? xml[Abort]) is not null,
            S3Errors.InvalidRequest,
            "A rule needs at least one action.");
        Check(
            !rule.FiltersContent || (!rule.RemovesLoneMarkers && rule.UploadDays is null),
            S3Errors.InvalidRequest,
            $"{Markers} and {Abort} cannot be used with a filter on tags or sizes.");
        Check(rule.NoncurrentKept == 0
            || xml["Filter"] is not null, S3Errors.InvalidRequest, $"{Kept} needs a Filter.");
        return rule with { IsEnabled = status == "Enabled" };
    }

    private static void RefuseUnimplemented(XmlTree xml)
    {
        var move = xml.Children.FirstOrDefault(child => child.Name is "Transition" or "NoncurrentVersionTransition");
        Check(
            move is null,
            S3Errors.NotImplemented,
            $"Rules move no data here; with fast disks, the setting tier.after does. Remove the {move?.Name}.");
        var own = xml["DelMarkerExpiration"] ?? xml["AllVersionsExpiration"]
            ?? xml["Expiration"]?["ExpiredObjectAllVersions"];
        Check(own is null, S3Errors.NotImplemented, $"MinIO's {own?.Name} is not implemented. Use {Noncurrent}.");
    }

    private static LifecycleRule ReadFilter(XmlTree xml, LifecycleRule rule)
    {
        var filter = xml["Filter"]?.WithOnly("Prefix", "Tag", Larger, Smaller, "And");
        Check(filter is null != xml["Prefix"] is null, S3Errors.MalformedXML, "A rule needs either Filter or Prefix.");
        Check(filter is not { Children.Count: > 1 }, S3Errors.MalformedXML, "Put a Filter's conditions inside And.");
        var terms = filter?["And"]?.WithOnly("Prefix", "Tag", Larger, Smaller) ?? filter ?? xml;
        rule = rule with
        {
            Prefix = Encoding.UTF8.GetBytes(terms["Prefix"]?.Text ?? ""),
            Tags = [.. terms.All("Tag").Select(ReadTag)],
            LargerThanBytes = ReadNumber(terms[Larger], 0, long.MaxValue),
            SmallerThanBytes = ReadNumber(terms[Smaller], 1, long.MaxValue),
        };
        TagRules.Check(rule.Tags, TagOwner.Object);
        Check(rule.Prefix.Length <= ObjectKey.MaxBytes, S3Errors.InvalidRequest, "A Prefix has at most 1024 bytes.");
        bool isEmpty = rule.SmallerThanBytes <= rule.LargerThanBytes;
        Check(!isEmpty, S3Errors.InvalidRequest, $"{Smaller} must be greater than {Larger}.");
        return rule;
    }

    private static LifecycleRule ReadActions(XmlTree xml, LifecycleRule rule, bool isLenient)
    {
        var expiration = xml["Expiration"]?.WithOnly("Date", "Days", Markers);
        var noncurrent = xml[Noncurrent]?.WithOnly("NoncurrentDays", Kept);
        rule = rule with
        {
            Days = ReadDays(expiration?["Days"]),
            Date = expiration?["Date"] is { } date ? ReadDate(date.Text) : null,
            RemovesLoneMarkers = expiration?[Markers] is { } flag && ReadFlag(flag.Text),
            NoncurrentDays = isLenient && MinioLifecycle.CountsOnly(xml)
                ? 0
                : ReadDays(noncurrent?.Require("NoncurrentDays")),
            NoncurrentKept = (int)(ReadNumber(noncurrent?[Kept], 1, KeptMax) ?? 0),
            UploadDays = ReadDays(xml[Abort]?.WithOnly("DaysAfterInitiation").Require("DaysAfterInitiation")),
        };

        // Some clients send the marker flag as false beside the days.
        bool[] given = [rule.Days is not null, rule.Date is not null, rule.RemovesLoneMarkers];
        Check(
            expiration is not { Children.Count: 0 } && given.Count(isGiven => isGiven) <= 1,
            S3Errors.MalformedXML,
            $"Expiration takes one of Date, Days and {Markers}.");
        return rule;
    }

    private static KeyValuePair<string, string> ReadTag(XmlTree tag) =>
        new(tag.WithOnly("Key", "Value").Require("Key").Text, tag["Value"]?.Text ?? "");

    private static bool ReadFlag(string text)
    {
        Check(bool.TryParse(text, out bool flag), S3Errors.MalformedXML, $"{Markers} must be true or false.");
        return flag;
    }

    private static DateTimeOffset ReadDate(string text)
    {
        bool isDate = DateTimeOffset.TryParseExact(
            text.Trim(), DateFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date);
        Check(isDate, S3Errors.MalformedXML, "Date must be in ISO 8601, such as 2030-01-01T00:00:00Z.");
        Check(date.UtcDateTime.TimeOfDay == TimeSpan.Zero, S3Errors.InvalidArgument, "Date must be at midnight UTC.");
        return date.ToUniversalTime();
    }

    private static int? ReadDays(XmlTree? element) => (int?)ReadNumber(element, 1, int.MaxValue);

    private static long? ReadNumber(XmlTree? element, long min, long max)
    {
        if (element is null)
        {
            return null;
        }

        bool isNumber = long.TryParse(element.Text, CultureInfo.InvariantCulture, out long number);
        Check(isNumber, S3Errors.MalformedXML, $"{element.Name} must be a whole number.");
        Check(number >= min && number <= max, S3Errors.InvalidArgument, $"{element.Name} must be {min} to {max}.");
        return number;
    }

    private static void Check(bool isValid, S3Error error, string message)
    {
        if (!isValid)
        {
            throw new S3Exception(error, message);
        }
    }
}
