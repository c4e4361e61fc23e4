using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Ldap;
using Ambry.Identity.People;
using Ambry.Identity.Query;

namespace Ambry.Admin;

/// <summary>
/// The policies of the directory's users and groups, for both admin APIs. Refusals throw <see cref="QueryException"/>.
/// Stateless.
/// </summary>
internal static class LdapMappings
{
    public static LdapDirectory RequireDirectory(IamServices iam) => iam.Ldap
        ?? throw MinioErrors.Of("XMinioLDAPNotEnabled", 501, "This server is not configured for an LDAP directory.");

    /// <summary>Reports the cause of a failure, so call it only for an administrator.</summary>
    public static async Task<T> AskAsync<T>(IamServices iam, Func<LdapLookup, T> question, CancellationToken token)
    {
        try
        {
            return await RequireDirectory(iam).AskAsync(question, token);
        }
        catch (IOException fault)
        {
            throw new QueryException(QueryErrors.ServiceUnavailable, $"The directory is unusable: {fault.Message}.");
        }
    }

    /// <summary>A stored mapping can be withdrawn without its entry, and without the directory.</summary>
    /// <param name="name">A DN, or a user's login name.</param>
    public static async Task<string> ResolveAsync(
        IamServices iam, string name, bool isGroup, bool grants, CancellationToken token)
    {
        IamAccount account = await iam.Store.ReadAsync(iam.Keys.Iam.Root.Id, token);
        name = isGroup ? name : ToLookupName(account, name);
        return (grants ? null : Find(account, name, isGroup)?.Dn)
            ?? await AskAsync(iam, lookup => lookup.FindDn(name, isGroup), token)
            ?? throw (isGroup ? MinioErrors.NoSuchGroup(name) : MinioErrors.NoSuchUser(name));
    }

    public static PolicyMapping? Find(IamAccount account, string dn, bool isGroup) =>
        DistinguishedNames.TryNormalize(dn) is { } normal ? account.FindMapping(normal, isGroup) : null;

    /// <summary>Finds a stored person of the directory. Here, a bare name is a login of the directory.</summary>
    public static ExternalUser? FindPerson(IamAccount account, string name) =>
        (account.FindPerson($"{ExternalIdentity.Ldap}#{name}") ?? account.FindPerson(name))
            is { User: ExternalUser { Identity.IsLdap: true } user }
            ? user
            : null;

    /// <summary>A leaver and a newcomer may share login and DN, so only their ARNs keep them apart.</summary>
    /// <exception cref="QueryException">No stored person of the directory has the name, or several have it.</exception>
    public static ExternalUser RequirePerson(IamAccount account, string name)
    {
        string lookup = ToLookupName(account, name);
        return FindPerson(account, IamArn.IsArn(name) ? name : lookup)
            ?? throw (account.FindPeople($"{ExternalIdentity.Ldap}#{lookup}") is [_, _, ..] several
                ? IamErrors.InvalidInput(
                    $"several people have the name '{IamErrors.Quote(name)}': {PersonMatch.Join(several)}")
                : MinioErrors.NoSuchUser(name));
    }

    /// <summary>Returns the login or DN under which the directory has the person of a name.</summary>
    /// <exception cref="QueryException">The name is that of a local user, or of a person of OIDC.</exception>
    public static string ToLookupName(IamAccount account, string name) =>
        !name.AsSpan().ContainsAny("/#") ? name
        : account.FindPerson(name) is not { } person ? PersonNames.ToDirectoryName(name) ?? name
        : person.Identity is { IsLdap: true } identity ? identity.Subject
        : throw MinioErrors.OtherKind(person, "this is only for people of the directory");

    /// <summary>Returns the names of the policies that it has added or removed.</summary>
    /// <param name="blank">The mapping to start from if none is stored.</param>
    public static string[] Change(IamEdit edit, PolicyMapping blank, IEnumerable<string> policies, MappingChange how)
    {
        IamAccount account = edit.Account;
        PolicyMapping? stored = account.Find<PolicyMapping>(blank.Name);
        IReadOnlyList<string> before = stored?.AttachedPolicyIds ?? [];
        string[] named = [.. policies.Select(name => account.RequirePolicy(name).Id).Distinct()];
        string[] after = how switch
        {
            MappingChange.Attach => [.. before.Union(named)],
            MappingChange.Detach => [.. before.Except(named)],
            _ => named,
        };
        if (after.Length > 0)
        {
            edit.Put((stored ?? blank) with { AttachedPolicyIds = after });
        }
        else if (stored is not null)
        {
            edit.Remove(stored);
        }

        return NamesOf(account, after.Except(before).Concat(before.Except(after)));
    }

    public static string[] NamesOf(IamAccount account, IEnumerable<string> policyIds) =>
        MinioEntities.Names(policyIds.Select(account.FindById<ManagedPolicy>));
}

internal enum MappingChange
{
    Attach,
    Detach,
    Replace,
}
