namespace Ambry.Access;

/// <summary>A page of the principals that may do an action on a resource.</summary>
/// <param name="NextMarker">Null on the last page. An earlier page may be empty.</param>
public sealed record AllowedPrincipals(IReadOnlyList<AllowedPrincipal> Principals, string? NextMarker);

/// <param name="Principal">The ARN of an account, user or role, or "anonymous".</param>
/// <param name="Cause">The clause that follows "allowed".</param>
/// <param name="Policies">The names of the policies that have an Allow which applies.</param>
public sealed record AllowedPrincipal(string Principal, string Name, string Cause, IReadOnlyList<string> Policies);
