using Ambry.Access;

namespace Ambry.Gateway.Replication;

/// <summary>The account, user or role that set a rule. A session or a service account counts as its parent.</summary>
/// <param name="Name">An ARN, or an account's id.</param>
/// <param name="Id">The unique id of a user or role; empty for an account.</param>
public sealed record RuleAuthor(string Name, string Id)
{
    public static RuleAuthor Of(Principal who) =>
        (who.IssuerId ?? who.UniqueId) is { } id && id != who.AccountNumber
            ? new(who.IssuerArn ?? who.Arn ?? who.Name, id)
            : new(who.Account, "");

    /// <summary>Follows a renamed user, and returns null for a new one of the same name.</summary>
    public Principal? Find(IPrincipalDirectory directory) => Id is ""
        ? directory.FindPrincipal(Name)
        : directory.ListPrincipals().Prepend(Name).Select(directory.FindPrincipal)
            .FirstOrDefault(who => who is not null && Of(who).Id == Id);
}
