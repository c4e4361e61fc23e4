using System.Text.Json;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Ldap;
using Ambry.Identity.Query;
using Ambry.Import;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Plans the policy mappings of an export, and the people who own its keys. It plans nothing on a gateway without a
/// directory, where none of them would work. Not thread safe.
/// </summary>
internal sealed class LdapImportPlan(MinioExport source, AccountChanges changes, IamServices iam, IImportReport report)
{
    private bool HasDirectory => iam.Keys.Iam.Root.Providers.OfType<LdapOptions>().Any();

    public bool Covers(string name) => HasDirectory && DistinguishedNames.TryNormalize(name) is not null;

    /// <param name="policyIds">Of the source's policies that arrive, by name.</param>
    /// <param name="denying">The source's policies with a Deny.</param>
    public void AddMappings(IReadOnlyDictionary<string, string> policyIds, IReadOnlySet<string> denying)
    {
        List<string> kept = [];
        foreach ((string dn, bool isGroup, string[] names) in List(isGroup: false).Concat(List(isGroup: true)))
        {
            PolicyMapping? here = changes.Edit.Before.FindMapping(dn, isGroup);
            PolicyMapping wanted = here ?? PolicyMapping.Create(dn, isGroup, iam.Time.GetUtcNow());
            string[] arriving = [.. names.Where(policyIds.ContainsKey).Take(EntityRules.AttachedMax)];
            string[] lost = [.. names.Except(arriving)];
            bool losesDeny = denying.Overlaps(lost);
            string[] ids = losesDeny
                ? [BuiltInPolicies.Find("AWSDenyAll")!.Id]
                : Array.ConvertAll(arriving, name => policyIds[name]);
            if (lost.Length > 0)
            {
                Report(
                    wanted,
                    $"is imported without {string.Join(" and ", lost.Select(AccountChanges.Quote))}."
                    + (losesDeny ? " It is denied everything here, because a policy that it lacks has a Deny." : ""));
            }

            if (ids.Length > 0)
            {
                kept.Add(wanted.Label);
                Follow(here, wanted with { AttachedPolicyIds = ids });
            }
        }

        if (HasDirectory)
        {
            changes.Revoke<PolicyMapping>(kept);
        }
    }

    /// <summary>
    /// Returns the person who owns a key, which may not be planned yet; null for another kind of owner. The next check
    /// of the directory corrects the person's groups.
    /// </summary>
    public ExternalUser? FindParent(MinioExport.ServiceKey key)
    {
        if (!Covers(key.Parent ?? "")
            || key.Claims?.GetValueOrDefault("ldapUsername") is not { ValueKind: JsonValueKind.String } login)
        {
            return null;
        }

        var groups = (key.Groups ?? []).Select(dn => DistinguishedNames.TryNormalize(dn ?? "")).OfType<string>();
        var identity = ExternalIdentity.OfLdap(DistinguishedNames.TryNormalize(key.Parent!)!, $"{login}", groups);
        return changes.Edit.Account.Find<ExternalUser>(identity.Key)
            ?? ExternalUsers.Create(identity, iam.Time.GetUtcNow());
    }

    public void AddParent(ExternalUser? person)
    {
        if (person is not null && changes.Edit.Account.FindUser(person.Id) is null)
        {
            changes.Entities.Add((null, changes.Edit.Put(person)));
        }
    }

    /// <summary>Releases of MinIO differ in the table. The one for sessions applies if both have a name.</summary>
    private IEnumerable<(string Dn, bool IsGroup, string[] Policies)> List(bool isGroup) =>
        (isGroup ? source.StsGroupMappings : source.StsUserMappings)
        .UnionBy(isGroup ? source.GroupMappings : source.UserMappings, pair => pair.Key)
        .Where(pair => Covers(pair.Key))
        .Where(pair => !(isGroup ? source.Groups.ContainsKey(pair.Key) : source.Users.ContainsKey(pair.Key)))
        .GroupBy(pair => DistinguishedNames.TryNormalize(pair.Key)!, StringComparer.OrdinalIgnoreCase)
        .Select(same => (same.Key, isGroup, same.SelectMany(one => source.PoliciesOf(one.Value)).Distinct().ToArray()));

    private void Follow(PolicyMapping? here, PolicyMapping wanted)
    {
        try
        {
            changes.Follow(here, wanted);
        }
        catch (QueryException fault)
        {
            Report(wanted, $"is not imported. {fault.Message}");
        }
    }

    private void Report(PolicyMapping mapping, string rest) =>
        report.Differ(Waivers.Users, $"The {mapping.Kind.Word} {AccountChanges.Quote(mapping.Label)} {rest}");
}
