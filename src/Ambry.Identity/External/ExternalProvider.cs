namespace Ambry.Identity.External;

/// <summary>
/// A source of users in this process's configuration. The process refuses the sessions and keys of the users of any
/// other source. Immutable.
/// </summary>
/// <param name="Id">"ldap", or "openid:" and the client id.</param>
internal record ExternalProvider(string Id)
{
    /// <summary>The policies of all its users, instead of those that a claim names.</summary>
    public IReadOnlyList<string> RolePolicies { get; init; } = [];

    /// <summary>How long keys work after their user's last sign-in; null for ever.</summary>
    public TimeSpan? KeyLife { get; init; }
}
