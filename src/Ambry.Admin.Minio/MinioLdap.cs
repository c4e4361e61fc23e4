using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Admin.Minio;

/// <summary>The calls of `mc idp ldap`.</summary>
internal static class MinioLdap
{
    private const string Associate = "UpdatePolicyAssociation";
    private const string ListKeys = "ListServiceAccounts";

    public static readonly MinioOperation[] Operations =
    [
        Sealed("POST idp/ldap/policy/attach", Associate, call => ChangeAsync(call, MappingChange.Attach)),
        Sealed("POST idp/ldap/policy/detach", Associate, call => ChangeAsync(call, MappingChange.Detach)),
        Sealed("GET idp/ldap/policy-entities", "ListUserPolicies", ListMappingsAsync),
        Sealed("PUT idp/ldap/add-service-account", "CreateServiceAccount", AddKeyAsync),
        Sealed("GET idp/ldap/list-access-keys", ListKeys, ListKeysOfOneAsync),
        Sealed("GET idp/ldap/list-access-keys-bulk", ListKeys, ListKeysOfSeveralAsync),
        Sealed("GET idp-config/ldap", "ConfigUpdate", ListDirectoriesAsync),
    ];

    /// <summary>Call it after the authorization. Returns the policies that it has added or removed.</summary>
    public static async Task<string[]> ChangeAsync(
        MinioCall call, string name, bool isGroup, string[] policies, MappingChange how)
    {
        bool grants = how != MappingChange.Detach && policies.Length > 0;
        string dn = await LdapMappings.ResolveAsync(call.Iam, name, isGroup, grants, call.Token);
        var blank = PolicyMapping.Create(dn, isGroup, call.Iam.Time.GetUtcNow());
        return await call.ChangeAsync(edit => LdapMappings.Change(edit, blank, policies, how));
    }

    /// <summary>Authorizes a new key for a person, who need not have signed in yet. Returns the person's id.</summary>
    public static async Task<string> AdmitParentAsync(MinioCall call, IamAccount account, string? name)
    {
        LdapMappings.RequireDirectory(call.Iam);
        if (FindPerson(call, account, name ?? "") is { } own && own.Id == call.CallerUserId)
        {
            return own.Id;
        }

        DateTimeOffset askedAt = call.Iam.Time.GetUtcNow();
        string login = LdapMappings.ToLookupName(account, name ?? "");
        var identity = await LdapMappings.AskAsync(call.Iam, lookup => lookup.FindUser(login), call.Token)
            ?? throw MinioErrors.NoSuchUser(name is null or "" ? call.Caller.Name : name);
        return (await call.People.AdmitAsync(identity, askedAt, call.Token))?.User.Id
            ?? throw MinioErrors.Of("XMinioAdminNoSuchUser", 404, $"No policy applies to {identity.FullName}.");
    }

    private static MinioOperation Sealed(string route, string action, Func<MinioCall, Task<object?>> run) =>
        new(route, action, run) { IsSealed = true };

    private static Task<object?> AddKeyAsync(MinioCall call) => MinioServiceAccounts.AddAsync(call, isLdap: true);

    private static Task<object?> ListDirectoriesAsync(MinioCall call)
    {
        call.Authorize();
        var only = new { type = ExternalIdentity.Ldap, name = "_", enabled = call.Iam.Ldap is { Options.Fault: null } };
        return Task.FromResult<object?>(new[] { only });
    }

    private static async Task<object?> ChangeAsync(MinioCall call, MappingChange how)
    {
        call.Authorize();
        (string name, bool isGroup, string[] policies) = await MinioAttachments.ReadChangeAsync(call);
        string[] changed = await ChangeAsync(call, name, isGroup, policies, how);
        return MinioAttachments.DescribeChange(call, changed, how == MappingChange.Attach);
    }

    /// <summary>Without any name, lists all mappings by policy.</summary>
    private static async Task<object?> ListMappingsAsync(MinioCall call)
    {
        call.Authorize(action: Array.Find(["ListUsers", "ListGroups"], call.IsAllowed));
        IamAccount account = await call.ReadAccountAsync();
        (string[] users, string[] groups, string[] names) = (call.All("user"), call.All("group"), call.All("policy"));
        users = Array.ConvertAll(users, name => LdapMappings.ToLookupName(account, name));
        ExternalIdentity[] people = users is [] ? [] : await LdapMappings.AskAsync(
            call.Iam,
            lookup => Array.ConvertAll(users, name => lookup.FindUser(name) ?? ExternalIdentity.OfLdap(name, name, [])),
            call.Token);
        return new
        {
            timestamp = call.Iam.Time.GetUtcNow(),
            userMappings =
                from person in people
                let own = LdapMappings.Find(account, person.Subject, isGroup: false)
                let memberOfMappings = OfGroups(person.Groups)
                where own is not null || memberOfMappings.Length > 0
                let policies = own is null ? null : account.PolicyNames(own)
                select new { user = person.Subject, policies, memberOfMappings },
            groupMappings = OfGroups(groups),
            policyMappings =
                from mapping in account.List<PolicyMapping>()
                from policy in account.PolicyNames(mapping)
                where users.Length + groups.Length + names.Length == 0 || names.Contains(policy)
                orderby policy, mapping.Dn
                group mapping by policy into all
                select new { policy = all.Key, users = DnsOf(all, isGroup: false), groups = DnsOf(all, isGroup: true) },
        };

        object[] OfGroups(IEnumerable<string> dns) =>
        [
            .. dns.Select(dn => LdapMappings.Find(account, dn, isGroup: true)).OfType<PolicyMapping>()
                .Select(mapping => new { group = mapping.Dn, policies = account.PolicyNames(mapping) }),
        ];
    }

    private static string[]? DnsOf(IEnumerable<PolicyMapping> mappings, bool isGroup) =>
        mappings.Where(one => one.IsGroup == isGroup).Select(one => one.Dn).ToArray() is [_, ..] dns ? dns : null;

    /// <summary>Authorizes the call for a person's keys. No name means the caller.</summary>
    private static ExternalUser? FindPerson(MinioCall call, IamAccount account, string name)
    {
        ExternalUser? person = name.Length == 0 || name == call.Credential.AccessKey
            ? account.FindById<ExternalUser>(call.CallerUserId ?? "")
            : LdapMappings.FindPerson(account, name);
        call.Authorize(isOwn: person is { Identity.IsLdap: true } && person.Id == call.CallerUserId);
        return person is { Identity.IsLdap: true } ? person : null;
    }

    private static async Task<object?> ListKeysOfOneAsync(MinioCall call) =>
        (await ListKeysAsync(call, await call.ReadAccountAsync(), [call["userDN"]])).Values.FirstOrDefault(new { });

    private static async Task<object?> ListKeysOfSeveralAsync(MinioCall call)
    {
        IamAccount account = await call.ReadAccountAsync();
        if (call["all"] != "true")
        {
            return await ListKeysAsync(call, account, call.All("userDNs").DefaultIfEmpty(""));
        }

        call.Authorize(action: "ListUsers");
        IReadOnlyList<ExternalUser> people = new ExternalUsers(call.Iam).ListActive(ExternalIdentity.Ldap);
        return await ListKeysAsync(call, account, people.Select(person => person.Identity.Subject));
    }

    private static Task<Dictionary<string, object>> ListKeysAsync(
        MinioCall call, IamAccount account, IEnumerable<string> names) => MinioServiceAccounts.ListByParentAsync(
        call,
        account,
        [.. names.Select(name => FindPerson(call, account, name)).OfType<ExternalUser>().Select(account.ArnOf)]);
}
