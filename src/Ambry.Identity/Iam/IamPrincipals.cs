using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.External;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.Iam;

/// <summary>
/// Collects the policies of a user or role. A group or policy that this release cannot read may contain a Deny, so it
/// denies everything.
/// </summary>
internal static class IamPrincipals
{
    public static Principal Create(IamAccount account, IamIdentity identity)
    {
        string arn = account.ArnOf(identity);
        var principal = new Principal(PrincipalKind.User, account.Owner.Id, identity.Name)
        {
            AccountNumber = account.Owner.Number,
            AccountGeneration = account.Owner.Generation,
            Arn = arn,
            UniqueId = identity.Id,
            Policies = [.. PoliciesOf(account, identity), .. GroupPoliciesOf(account, identity)],
            Boundary = identity.BoundaryId is { } boundary ? FindManaged(account, boundary) : null,
            Tags = (identity is ExternalUser ? [] : identity.Tags).ToDictionary(tag => tag.Key, tag => tag.Value),
        };
        if (identity is ExternalUser user)
        {
            return ExternalRights.Describe(principal, account, user.Identity);
        }

        return identity is not IamRole ? principal : principal with
        {
            Kind = PrincipalKind.RoleSession,
            Arn = $"arn:aws:sts::{account.Owner.Number}:assumed-role/{identity.Name}/session",
            IssuerArn = arn,
            IssuerId = identity.Id,
        };
    }

    /// <summary>The default version of a managed policy, by its unique id.</summary>
    public static NamedPolicy FindManaged(IamAccount account, string id) =>
        account.FindById<ManagedPolicy>(id) is { Document: { } document } policy
            ? new NamedPolicy(account.ArnOf(policy), document.Compile(PolicyKind.Identity))
            : Unreadable(id);

    private static IEnumerable<NamedPolicy> PoliciesOf(IamAccount account, IamIdentity identity) =>
        identity.InlinePolicies
        .Select(inline => new NamedPolicy(
            $"{inline.Name} of {identity.Kind.Word} {identity.Name}", inline.Document.Compile(PolicyKind.Identity)))
        .Concat(identity.AttachedPolicyIds.Select(id => FindManaged(account, id)));

    private static IEnumerable<NamedPolicy> GroupPoliciesOf(IamAccount account, IamIdentity identity) =>
        ((identity as IamUser)?.GroupIds ?? []).SelectMany(
            id => account.FindById<IamGroup>(id) switch
            {
                null => [Unreadable(id)],
                { IsDisabled: true } => [],
                var group => PoliciesOf(account, group),
            });

    private static NamedPolicy Unreadable(string id) => new($"{id} (unreadable)", Policy.DenyAll);
}
