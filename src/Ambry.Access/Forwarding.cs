namespace Ambry.Access;

/// <summary>
/// The clients that an unlisted proxy names. Anybody can write such a header, so it only takes rights away: a request
/// must be allowed for its peer and for each of these addresses. Immutable.
/// </summary>
/// <param name="Addresses">Values of aws:SourceIp, or <see cref="Unreadable"/>.</param>
/// <param name="BindsAllPolicies">False if only the policies that came from MinIO see these addresses.</param>
public sealed record Forwarding(IReadOnlyList<string> Addresses, bool BindsAllPolicies)
{
    /// <summary>Meets the conditions on the address in every Deny, and in no Allow.</summary>
    public const string Unreadable = "unreadable";
}
