using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.Iam;

/// <summary>
/// Collects the policies of a user or role. A group or policy that this release cannot read may contain a Deny, so it
/// denies everything.
/// </summary>
internal static class IamPrincipals
{
    public static Principal Create(IamAccount account, PolicyHolder holder)
    {
        string arn = account.ArnOf(holder);
        var principal = new Principal(PrincipalKind.User, account.Owner.Id, holder.Name)
        {
            AccountNumber = account.Owner.Number,
            Arn = arn,
            UniqueId = holder.Id,
            Policies = [.. PoliciesOf(account, holder), .. GroupPoliciesOf(account, holder)],
            Boundary = holder.BoundaryId is { } boundary ? FindManaged(account, boundary) : null,
            Tags = holder.Tags.ToDictionary(tag => tag.Key, tag => tag.Value),
        };
        return holder is not IamRole ? principal : principal with
        {
            Kind = PrincipalKind.RoleSession,
            Arn = $"arn:aws:sts::{account.Owner.Number}:assumed-role/{holder.Name}/session",
            IssuerArn = arn,
            IssuerId = holder.Id,
        };
    }

    /// <summary>The default version of a managed policy, by its unique id.</summary>
    public static NamedPolicy FindManaged(IamAccount account, string id) =>
        account.FindById<ManagedPolicy>(id) is { Document: { } document } policy
            ? new NamedPolicy(account.ArnOf(policy), document.Compile(PolicyKind.Identity))
            : Unreadable(id);

    private static IEnumerable<NamedPolicy> PoliciesOf(IamAccount account, PolicyHolder holder) => holder.InlinePolicies
        .Select(inline => new NamedPolicy(
            $"{inline.Name} of {holder.Kind.Word} {holder.Name}", inline.Document.Compile(PolicyKind.Identity)))
        .Concat(holder.AttachedPolicyIds.Select(id => FindManaged(account, id)));

    private static IEnumerable<NamedPolicy> GroupPoliciesOf(IamAccount account, PolicyHolder holder) =>
        ((holder as IamUser)?.GroupIds ?? []).SelectMany(
            id => account.FindById<IamGroup>(id) is { } group ? PoliciesOf(account, group) : [Unreadable(id)]);

    private static NamedPolicy Unreadable(string id) => new($"{id} (unreadable)", Policy.DenyAll);
}
