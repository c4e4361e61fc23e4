namespace Ambry.Protocol;

/// <summary>
/// Encodes roles in a certificate: each is a URI among the subject alternative names, beside the hosts. Stateless.
/// </summary>
public static class PeerRoleNames
{
    private const string Prefix = "urn:ambry:role:";

    private static readonly PeerRoles[] Single = [PeerRoles.Gateway, PeerRoles.Data, PeerRoles.Metadata];

    /// <summary>The role names.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Single.Select(WordOf)];

    /// <summary>Returns None for an unknown role name.</summary>
    public static PeerRoles Parse(string word) => Single.FirstOrDefault(role => WordOf(role) == word);

    public static IEnumerable<string> ToUris(PeerRoles roles) =>
        Single.Where(role => roles.HasFlag(role)).Select(role => Prefix + WordOf(role));

    /// <summary>Returns null if there is no role URI. An unknown role permits nothing.</summary>
    public static PeerRoles? FromUris(IEnumerable<string> uris)
    {
        string[] claimed = [.. uris.Where(uri => uri.StartsWith(Prefix, StringComparison.Ordinal))];
        return claimed.Length == 0
            ? null
            : claimed.Aggregate(PeerRoles.None, (roles, uri) => roles | Parse(uri[Prefix.Length..]));
    }

    private static string WordOf(PeerRoles role) => role.ToString().ToLowerInvariant();
}
