using System.IO.Enumeration;
using System.Text.Json;
using System.Text.RegularExpressions;
using Ambry.Import.Setup;

namespace Ambry.Admin.Minio.Import;

/// <summary>Inspects the JSON of MinIO's policies. Pure.</summary>
internal static partial class ExportedPolicy
{
    /// <summary>Whether an Allow of the policy can match a bucket. It ignores conditions and any Deny.</summary>
    public static bool MayReach(string policy, string bucket) => CanonicalText.PartsOf(policy)
        .Where(statement => statement.Contains("\"Allow\"", StringComparison.Ordinal))
        .Any(statement => statement.Contains("\"NotResource\"", StringComparison.Ordinal)
            || Buckets().Matches(statement).Any(
                named => FileSystemName.MatchesSimpleExpression(named.Value, bucket, ignoreCase: false)));

    /// <param name="policy">Valid, or null for none.</param>
    public static string Normalize(string? policy) => policy is null ? "" : CanonicalText.Of(JsonElement.Parse(policy));

    /// <summary>Also reads a policy that does not compile here.</summary>
    public static bool HasDeny(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Array => json.EnumerateArray().Any(HasDeny),
        JsonValueKind.Object => json.EnumerateObject().Any(
            one => one.Name.Equals("Effect", StringComparison.OrdinalIgnoreCase)
                ? one.Value.ToString() != "Allow"
                : HasDeny(one.Value)),
        _ => false,
    };

    /// <summary>
    /// Whether a service account keeps its parent's rights. With a version or an empty list of statements it has none.
    /// </summary>
    public static bool IsBlank(JsonElement json) =>
        json.ValueKind == JsonValueKind.Object && json.EnumerateObject().All(one => one.Value.ToString() is "");

    [GeneratedRegex("(?<=arn:aws:s3:::)[^/\"]+|(?<=\"Resource\":\")\\*")]
    private static partial Regex Buckets();
}
