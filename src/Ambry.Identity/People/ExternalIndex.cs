using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Sts;

namespace Ambry.Identity.People;

/// <summary>
/// The external users of one <see cref="IamAccount"/> by name and by policy. Each table is built at its first use, so
/// that a list of all people takes linear time. Thread safe: a race builds equal tables.
/// </summary>
internal sealed class ExternalIndex(IamAccount account)
{
    private ILookup<string, ExternalUser> ByName => field ??= By(identity => identity.Names);

    private ILookup<string, ExternalUser> ByLooseName =>
        field ??= By(identity => identity.Names.Select(WebPersons.ToLooseName));

    private ILookup<string, ExternalUser> ByMinioName => field ??= By(identity => [identity.MinioName]);

    private ILookup<string, ExternalUser> ByClaimedPolicy =>
        field ??= By(identity => identity.IsLdap ? [] : account.PolicyIdsOf(identity));

    /// <summary>The users of a PROVIDER#NAME. A loose spelling counts only if nobody has the exact one.</summary>
    public ExternalUser[] Find(string name) => FindExactly(WebPersons.SpellingsOf(name)) is [_, ..] exact ? exact
        : [.. WebPersons.SpellingsOf(name).SelectMany(one => ByLooseName[WebPersons.ToLooseName(one)])
            .Where(user => !IsOtherCaseOfSubject(user.Identity, name)).DistinctBy(user => user.Id)];

    /// <param name="names">As in <see cref="ExternalIdentity.Names"/>.</param>
    public ExternalUser[] FindExactly(IEnumerable<string> names) =>
        [.. names.SelectMany(name => ByName[name]).DistinctBy(user => user.Id)];

    public IEnumerable<ExternalUser> FindByMinioName(string name) => ByMinioName[name];

    /// <summary>The users of OIDC providers who have a policy by a claim or by their provider's role.</summary>
    public IEnumerable<ExternalUser> ListClaimants(string policyId) => ByClaimedPolicy[policyId];

    /// <summary>Two subjects of an OIDC provider that differ in case are two people.</summary>
    private static bool IsOtherCaseOfSubject(ExternalIdentity identity, string name) =>
        !identity.IsLdap && name.Split('#', 2)[1] is var typed && typed != identity.Subject
        && !typed.Contains('@') && typed.Equals(identity.Subject, StringComparison.OrdinalIgnoreCase);

    private ILookup<string, ExternalUser> By(Func<ExternalIdentity, IEnumerable<string>> keysOf) =>
        account.List<ExternalUser>().SelectMany(user => keysOf(user.Identity).Distinct(), (user, key) => (user, key))
            .ToLookup(pair => pair.key, pair => pair.user, StringComparer.Ordinal);
}
