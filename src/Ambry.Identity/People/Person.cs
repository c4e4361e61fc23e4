using Ambry.Access;
using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.People;

/// <summary>An IAM user, or a user of the directory or of an OIDC provider, at one moment. Immutable.</summary>
/// <param name="User">The account lacks it if only the directory knows the person.</param>
internal sealed record Person(IamAccount Account, IamIdentity User)
{
    /// <summary>Null for a local user.</summary>
    public ExternalIdentity? Identity => (User as ExternalUser)?.Identity;

    public string Kind => Identity is null ? "local" : Identity.IsLdap ? "ldap" : "oidc";

    public bool IsStored => Account.FindUser(User.Id) is not null;

    /// <summary>Whether the directory has the entry, but has disabled it or does not count it as a user.</summary>
    public bool IsRefusedByDirectory { get; init; }

    /// <summary>
    /// The name that every list prints and every operation takes: ACCOUNT/USER, or PROVIDER#LOGIN. People who share a
    /// login get PROVIDER#SUBJECT, or else their ARN, so that a printed name stands for one person.
    /// </summary>
    public string Name => Identity is not { } identity
        ? $"{Account.Owner.Label}/{User.Name}"
        : identity.Names.Take(1).Prepend(identity.FullName).FirstOrDefault(IsOwn) ?? Arn;

    /// <summary>The name in MinIO's admin API, whose scripts expect a bare name or a DN.</summary>
    public string NameInMinio => Identity is null ? User.Name : Identity.IsLdap ? Identity.Subject : Name;

    public string Arn => Account.ArnOf(User);

    public Principal Principal => IsStored ? Account.PrincipalOf(User) : IamPrincipals.Create(Account, User);

    public IEnumerable<IamGroup> Groups =>
        ((User as IamUser)?.GroupIds ?? []).Select(Account.FindById<IamGroup>).OfType<IamGroup>();

    /// <summary>The managed policies that apply now, also through groups, claims and a provider's role.</summary>
    public IEnumerable<string> PolicyIds => Identity is { } identity
        ? Account.PolicyIdsOf(identity)
        : Groups.Where(group => group.IsDisabled != true).Prepend(User).SelectMany(one => one.AttachedPolicyIds)
            .Distinct();

    public bool Owns(CredentialRecord key) => key.IamUserId == User.Id
        && (key.Service is not null || (User as IamUser)?.AccessKeys.Contains(key.AccessKey) == true);

    private bool IsOwn(string name) => Account.Externals.Find(name).All(user => user.Id == User.Id);
}
