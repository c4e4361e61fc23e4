using Ambry.S3.Xml;

namespace Ambry.Gateway.Replication;

/// <summary>Rewrites the elements of a replication rule that `mc` and earlier releases treat otherwise. Pure.</summary>
internal static class RuleSwitches
{
    public const string Criteria = "SourceSelectionCriteria";
    public const string Deletions = "DeleteReplication";
    public const string ReplicaChanges = "ReplicaModifications";
    public const string Kms = "SseKmsEncryptedObjects";

    /// <summary>Sets the status of each element of that name.</summary>
    public static XmlTree Switch(this XmlTree xml, string name, bool isOn) => xml.Name == name
        ? Of(name, isOn)
        : xml with { Children = [.. xml.Children.Select(child => child.Switch(name, isOn))] };

    /// <summary>
    /// minio-go writes all three kinds of filter, and an empty status for what it has not read. It has no element for
    /// SSE-KMS objects, which MinIO always sends. An empty DeleteMarkerReplication stays an error: it shows a rule of
    /// S3's first form, whose prefix minio-go has dropped.
    /// </summary>
    public static XmlTree FromMinioGo(XmlTree rule)
    {
        if (rule["Filter"] is not { } filter || !filter.All("And").Any() || !filter.All("Tag").Any())
        {
            return rule;
        }

        XmlTree criteria = rule[Criteria] ?? new(Criteria, "", []);
        bool addsKms = criteria[Kms] is null
            && rule.Require("Destination").Require("Bucket").Text.StartsWith("arn:minio:", StringComparison.Ordinal);
        XmlTree[] kms = addsKms ? [Of(Kms, isOn: true)] : [];
        return rule with
        {
            Children =
            [
                .. rule.Children.Where(child => child.Name is not ("Filter" or Criteria)
                    && (child.Name is not (Deletions or "ExistingObjectReplication") || HasText(child))),
                filter with { Children = [.. filter.Children.Where(HasText)] },
                criteria with { Children = [.. criteria.Children.Where(HasText), .. kms] },
            ],
        };
    }

    private static XmlTree Of(string name, bool isOn) =>
        new(name, "", [new XmlTree("Status", isOn ? "Enabled" : "Disabled", [])]);

    private static bool HasText(XmlTree xml) => xml.Content.Length > 0 || xml.Children.Any(HasText);
}
