namespace Ambry.Tests.Objects.Lifecycle;

/// <summary>The pieces of lifecycle documents.</summary>
internal static class RuleXml
{
    public const string TempTag = "<Tag><Key>kind</Key><Value>temp</Value></Tag>";

    public const string Markers =
        "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>";

    public static readonly KeyValuePair<string, string>[] TempTags = [new("kind", "temp")];

    public static string Document(params string[] rules) => Element("LifecycleConfiguration", string.Concat(rules));

    public static string Rule(string actions, string filter = "", string id = "", string status = "Enabled") =>
        $"<Rule><ID>{id}</ID><Status>{status}</Status><Filter>{filter}</Filter>{actions}</Rule>";

    public static string Prefix(string prefix) => Element("Prefix", prefix);

    public static string Days(object days) => Element("Expiration", Element("Days", days));

    public static string Date(string date) => Element("Expiration", Element("Date", date));

    public static string Noncurrent(int days, int? kept = null) => Element(
        "NoncurrentVersionExpiration",
        Element("NoncurrentDays", days) + (kept is null ? "" : Element("NewerNoncurrentVersions", kept)));

    public static string Uploads(int days) =>
        Element("AbortIncompleteMultipartUpload", Element("DaysAfterInitiation", days));

    public static string SizeBetween(int min, int max) =>
        Element("ObjectSizeGreaterThan", min) + Element("ObjectSizeLessThan", max);

    public static string Element(string name, object content) => $"<{name}>{content}</{name}>";
}
