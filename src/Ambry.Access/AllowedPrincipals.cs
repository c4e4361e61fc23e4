namespace Ambry.Access;

/// <summary>A page of the principals that may do an action on a resource.</summary>
/// <param name="NextMarker">Null on the last page. An earlier page may be empty.</param>
public sealed record AllowedPrincipals(IReadOnlyList<AllowedPrincipal> Principals, string? NextMarker)
{
    /// <summary>
    /// The directory's groups whose policies allow the action, and such users who have not signed in. The principal is
    /// a group's DN, or `ldap#` and a user's DN. Null from an older release.
    /// </summary>
    public IReadOnlyList<AllowedPrincipal>? Mappings { get; init; }

    /// <summary>A sentence about the people that the list cannot name; null if no provider is configured.</summary>
    public string? Gap { get; init; }
}

/// <param name="Principal">The ARN of an account, user or role, or "anonymous".</param>
/// <param name="Cause">The clause that follows "allowed".</param>
/// <param name="Policies">The names of the policies that have an Allow which applies.</param>
public sealed record AllowedPrincipal(string Principal, string Name, string Cause, IReadOnlyList<string> Policies);
