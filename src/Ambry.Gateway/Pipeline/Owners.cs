using Ambry.Access;
using Ambry.Gateway.Authorization;
using Ambry.S3.Auth;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Resolves the root owner from the settings and other owners from the credential store. Thread safe.
/// </summary>
internal sealed class Owners(GatewayOptions options, ICredentialStore accounts)
{
    public IPrincipalDirectory Directory => accounts;

    public AclGenerations Acls { get; } = new(accounts);

    /// <summary>The Owner element for an id. A deleted owner is shown by its id.</summary>
    public XmlOwner Show(string id) => new(id, Find(id)?.DisplayName ?? id);

    /// <summary>Whether the client's expected owner matches this owner.</summary>
    public bool IsNamed(string id, string expected) => Find(id)?.IsNamed(expected) ?? id == expected;

    public S3Owner? Find(string id) => id == options.OwnerId
        ? new S3Owner(options.OwnerId, options.OwnerDisplayName, options.AccountId)
        : accounts.FindOwner(id);
}
