using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Ldap;
using Ambry.Identity.People;

namespace Ambry.Admin.Minio;

/// <summary>Attaches policies to MinIO's users and groups, and lists the attachments.</summary>
internal static class MinioAttachments
{
    private const string Attach = "AttachUserOrGroupPolicy";

    public static readonly MinioOperation[] Operations =
    [
        new("POST idp/builtin/policy/attach", Attach, call => ChangeAsync(call, isAttach: true)) { IsSealed = true },
        new("POST idp/builtin/policy/detach", Attach, call => ChangeAsync(call, isAttach: false)) { IsSealed = true },
        new("PUT set-user-or-group-policy", Attach, ReplaceAsync),
        new("GET idp/builtin/policy-entities", "ListUserPolicies", ListAsync) { IsSealed = true },
    ];

    public static async Task<(string Name, bool IsGroup, string[] Policies)> ReadChangeAsync(MinioCall call)
    {
        Association wanted = await call.OpenAsync<Association>();
        if (wanted.Policies is null or [] || string.IsNullOrEmpty(wanted.User) == string.IsNullOrEmpty(wanted.Group))
        {
            throw MinioErrors.Invalid("Name at least one policy, and either a user or a group.");
        }

        call.Note = $"{wanted.User}{wanted.Group}: {string.Join(' ', wanted.Policies)}";
        return (wanted.User + wanted.Group, wanted.User is null or "", [.. wanted.Policies.Select(one => one ?? "")]);
    }

    public static object DescribeChange(MinioCall call, string[] changed, bool isAttach) => changed.Length == 0
        ? throw MinioErrors.Of("XMinioAdminPolicyChangeAlreadyApplied", 400, "The change is already in effect.")
        : new
        {
            policiesAttached = isAttach ? changed : null,
            policiesDetached = isAttach ? null : changed,
            updatedAt = call.Iam.Time.GetUtcNow(),
        };

    private static async Task<object?> ChangeAsync(MinioCall call, bool isAttach)
    {
        call.Authorize(action: call.IsAllowed("UpdatePolicyAssociation") ? "UpdatePolicyAssociation" : null);
        (string owner, bool isGroup, string[] names) = await ReadChangeAsync(call);
        if (await IsOfDirectoryAsync(call, owner, isGroup))
        {
            MappingChange how = isAttach ? MappingChange.Attach : MappingChange.Detach;
            return DescribeChange(call, await MinioLdap.ChangeAsync(call, owner, isGroup, names, how), isAttach);
        }

        string[] changed = await call.ChangeAsync(edit =>
        {
            IamAccount account = edit.Account;
            IamIdentity identity = isGroup ? account.RequireGroup(owner) : account.RequireUser(owner);
            ManagedPolicy[] policies =
            [
                .. names.Select(account.RequirePolicy).Distinct()
                    .Where(policy => identity.AttachedPolicyIds.Contains(policy.Id) != isAttach),
            ];
            IEnumerable<string> ids = policies.Select(policy => policy.Id);
            ids = isAttach ? identity.AttachedPolicyIds.Union(ids) : identity.AttachedPolicyIds.Except(ids);
            edit.Put(identity with { AttachedPolicyIds = [.. ids] });
            return MinioEntities.Names(policies);
        });
        return DescribeChange(call, changed, isAttach);
    }

    /// <summary>The call of `mc admin policy set` and of Terraform's provider, which names all policies.</summary>
    private static async Task<object?> ReplaceAsync(MinioCall call)
    {
        call.Authorize();
        (string name, bool isGroup) = (call["userOrGroup"], call["isGroup"] == "true");
        string[] policies =
            call["policyName"].Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (await IsOfDirectoryAsync(call, name, isGroup))
        {
            await MinioLdap.ChangeAsync(call, name, isGroup, policies, MappingChange.Replace);
            return null;
        }

        await call.ChangeAsync(edit =>
        {
            IamAccount account = edit.Account;
            IamIdentity identity = isGroup ? account.RequireGroup(name) : account.RequireUser(name);
            IEnumerable<string> ids = policies.Select(policy => account.RequirePolicy(policy).Id);
            return edit.Put(identity with { AttachedPolicyIds = [.. ids.Distinct()] });
        });
        return null;
    }

    private static async Task<bool> IsOfDirectoryAsync(MinioCall call, string name, bool isGroup)
    {
        IamAccount account = await call.ReadAccountAsync();
        return call.Iam.Ldap is not null && (isGroup
            ? DistinguishedNames.TryNormalize(name) is not null && account.Find<IamGroup>(name) is null
            : account.FindPerson(name) is { } person ? person.Identity is { IsLdap: true }
            : PersonNames.ToDirectoryName(name) is not null);
    }

    /// <summary>Without any name, lists all attachments by policy.</summary>
    private static async Task<object?> ListAsync(MinioCall call)
    {
        call.Authorize();
        IamAccount account = await call.ReadAccountAsync();
        (string[] users, string[] groups, string[] names) = (call.All("user"), call.All("group"), call.All("policy"));
        IEnumerable<ManagedPolicy?> policies = users.Length + groups.Length + names.Length > 0
            ? names.Select(account.FindPolicy)
            : account.List<ManagedPolicy>().Concat(BuiltInPolicies.OfMinio).Concat(BuiltInPolicies.All);
        return new
        {
            timestamp = call.Iam.Time.GetUtcNow(),
            userMappings = users.Select(account.FindPersonExactly).OfType<Person>().Select(person => new
            {
                user = person.NameInMinio,
                policies = OrNull(LdapMappings.NamesOf(
                    account, person.Identity is null ? person.User.AttachedPolicyIds : person.PolicyIds)),
                memberOfMappings = OfGroups(person.Groups),
            }).Where(mapping => mapping.policies is not null || mapping.memberOfMappings.Length > 0),
            groupMappings = OfGroups(groups.Select(account.FindExactly<IamGroup>).OfType<IamGroup>()),
            policyMappings = policies.OfType<ManagedPolicy>().Select(policy => new
            {
                policy = policy.Name,
                users = OrNull([.. ListHolders(account, policy, isGroup: false)]),
                groups = OrNull([.. ListHolders(account, policy, isGroup: true)]),
            }).Where(mapping => (mapping.users ?? mapping.groups) is not null),
        };

        object[] OfGroups(IEnumerable<IamGroup> found) =>
        [
            .. found.Where(group => group.AttachedPolicyIds.Count > 0)
                .Select(group => new { group = group.Name, policies = account.PolicyNames(group) }),
        ];
    }

    /// <summary>Also the DNs that have the policy, and the people of OIDC who have it by a claim or a role.</summary>
    private static IEnumerable<string> ListHolders(IamAccount account, ManagedPolicy policy, bool isGroup) =>
        account.ListReferrers(policy.Id).Where(one => one.AttachedPolicyIds.Contains(policy.Id))
            .Concat(account.Externals.ListClaimants(policy.Id))
            .Select(holder => holder switch
            {
                IamUser or ExternalUser when !isGroup => new Person(account, holder).NameInMinio,
                IamGroup when isGroup => holder.Name,
                PolicyMapping mapping when mapping.IsGroup == isGroup => mapping.Dn,
                _ => null,
            })
            .OfType<string>().Order(StringComparer.Ordinal);

    private static string[]? OrNull(string[] names) => names.Length == 0 ? null : names;

    private sealed record Association(string?[]? Policies, string? User, string? Group);
}
