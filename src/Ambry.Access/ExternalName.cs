namespace Ambry.Access;

/// <summary>The names of a user whom an OIDC provider or a directory authenticates. Immutable.</summary>
/// <param name="Protocol">"openid" or "ldap".</param>
/// <param name="Login">The name at the provider, for display only: a local user may have it too.</param>
/// <param name="UserName">The value of aws:username, which no IAM user of the account has.</param>
public sealed record ExternalName(string Protocol, string Login, string UserName);
