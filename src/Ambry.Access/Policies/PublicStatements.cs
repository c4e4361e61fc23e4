using System.Net;
using System.Net.Sockets;

namespace Ambry.Access.Policies;

/// <summary>S3's meaning of "public": an Allow that is tied neither to fixed principals nor to fixed origins.</summary>
internal static class PublicStatements
{
    private static readonly IPNetwork[] PrivateV6 = [IPNetwork.Parse("fc00::/7"), IPNetwork.Parse("fe80::/10")];

    public static bool IsPublic(Statement statement) =>
        statement is { IsDeny: false, Principals.IsOpen: true } && !statement.Conditions.Any(Confines);

    /// <summary>AWS also counts a KMS key, whose policy confines the callers. Keys have no policies here.</summary>
    private static bool Confines(Condition condition) => condition.PinsValue && condition.Key.Name switch
    {
        "aws:sourceip" => condition.Values.All(IsNarrow),
        "aws:sourcearn" or "aws:sourcevpc" or "aws:sourcevpce" or "aws:sourceowner" or "aws:sourceaccount"
            or "aws:principalorgid" or "aws:principalarn" or "aws:principalaccount" or "aws:userid"
            or "s3:dataaccesspointarn" or "s3:dataaccesspointaccount" => condition.Values.All(IsFixed),
        _ => false,
    };

    private static bool IsFixed(string value) =>
        !Wildcard.IsIn(value) && !value.Contains("${", StringComparison.Ordinal)
        && !value.Equals(Principal.Anonymous.UniqueId, StringComparison.OrdinalIgnoreCase);

    private static bool IsNarrow(string value) =>
        AddressRanges.TryParse(value, out var range)
        && (range.PrefixLength >= (range.BaseAddress.AddressFamily == AddressFamily.InterNetwork ? 8 : 32)
            || PrivateV6.Any(known => known.Contains(range.BaseAddress) && range.PrefixLength >= known.PrefixLength));
}
