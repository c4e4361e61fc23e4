using System.Text;
using Ambry.S3.Errors;
using Ambry.S3.Requests;
using Ambry.S3.Xml;

namespace Ambry.S3.Websites;

/// <summary>The document of PutBucketWebsite. Immutable.</summary>
/// <param name="IndexSuffix">Null if all requests are redirected.</param>
/// <param name="Rules">In their order. RedirectAllRequestsTo is one rule without a condition.</param>
public sealed record WebsiteConfiguration(string? IndexSuffix, string? ErrorKey, IReadOnlyList<RoutingRule> Rules)
{
    public const string Root = "WebsiteConfiguration";
    public const int RulesMax = 50;

    /// <exception cref="S3Exception">MalformedXML, InvalidArgument or InvalidRequest.</exception>
    public static WebsiteConfiguration Parse(ReadOnlyMemory<byte> document)
    {
        var root = XmlTree.Parse(document, Root)
            .WithOnly("RedirectAllRequestsTo", "IndexDocument", "ErrorDocument", "RoutingRules");
        if (root["RedirectAllRequestsTo"] is { } all)
        {
            all.WithOnly("HostName", "Protocol").Require("HostName");
            return root.Children.Count == 1
                ? new(null, null, [RoutingRule.Read(condition: null, all)])
                : throw Invalid(
                    "RedirectAllRequestsTo cannot be provided in conjunction with other Routing Rules.",
                    all.Name,
                    "not null");
        }

        var suffix = root["IndexDocument"]?.WithOnly("Suffix").Require("Suffix").Text ?? throw Invalid(
            "A value for IndexDocument Suffix must be provided if RedirectAllRequestsTo is empty", "IndexDocument");
        var errorKey = root["ErrorDocument"]?.WithOnly("Key").Require("Key").Text;
        if (!IsKey(suffix) || suffix.Contains('/', StringComparison.Ordinal))
        {
            throw Invalid("The IndexDocument Suffix is not well formed", "IndexDocument", suffix);
        }

        return errorKey is null || IsKey(errorKey)
            ? new(suffix, errorKey, ReadRules(root["RoutingRules"]))
            : throw Invalid("The ErrorDocument Key is not well formed", "ErrorDocument", errorKey);
    }

    /// <summary>Returns the first rule for the key; null if there is none.</summary>
    /// <param name="status">The status of the failed read; null before the read.</param>
    public RoutingRule? FindRule(string key, int? status)
    {
        foreach (var rule in Rules)
        {
            if (rule.ErrorStatus == status && key.StartsWith(rule.Prefix, StringComparison.Ordinal))
            {
                return rule;
            }
        }

        return null;
    }

    private static RoutingRule[] ReadRules(XmlTree? list) => list?.WithOnly("RoutingRule").Children switch
    {
        null => [],
        [] => throw XmlInput.Malformed(),
        { Count: > RulesMax } => throw new S3Exception(
            S3Errors.InvalidRequest, $"The number of routing rules must not exceed the allowed limit of {RulesMax}."),
        var rules =>
        [
            .. rules.Select((xml, i) => xml.ReadRule(i, rule =>
                RoutingRule.Read(rule.WithOnly("Condition", "Redirect")["Condition"], rule.Require("Redirect")))),
        ],
    };

    private static bool IsKey(string text) => Encoding.UTF8.GetByteCount(text) is > 0 and <= S3Target.KeyLengthMaxBytes;

    private static S3Exception Invalid(string message, string field, string value = "null") =>
        new(S3Errors.InvalidArgument, message) { Extras = [new("ArgumentName", field), new("ArgumentValue", value)] };
}
