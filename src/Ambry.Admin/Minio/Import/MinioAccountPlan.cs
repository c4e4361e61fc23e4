using System.Text.Json;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Import;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Decides which entities of an export are new here, and reports those that cannot arrive as they were. It applies
/// IAM's rules to a copy of the account and stores nothing. It never plans a change to an existing entity. Not thread
/// safe.
/// </summary>
/// <param name="stored">All stored access keys, read before the account.</param>
internal sealed class MinioAccountPlan(
    MinioExport source, IamAccount account, IEnumerable<CredentialRecord> stored, IamServices iam, IImportReport report)
{
    private readonly IamEdit _edit = new(account);
    private readonly Dictionary<string, CredentialRecord> _stored = stored.ToDictionary(key => key.AccessKey);

    // By MinIO's name: the ids of the entities that are planned, or that exist and stand for the source's.
    private readonly Dictionary<string, string> _policyIds = [];
    private readonly Dictionary<string, string> _groupIds = [];
    private readonly Dictionary<string, string> _userIds = [];

    // The existing users that have the source's secret, but other rights.
    private readonly HashSet<string> _changedUsers = [];
    private readonly HashSet<string> _denyingPolicies = [];

    /// <summary>Each is complete, and follows the entities that it uses.</summary>
    public List<IamEntity> Entities { get; } = [];

    /// <summary>The keys of the new users, and the new service accounts.</summary>
    public List<NewCredential> Keys { get; } = [];

    /// <param name="root">The name of MinIO's root; null if it is unknown.</param>
    public void Make(string? root)
    {
        ILookup<string?, string> groupsOf = source.Groups
            .SelectMany(pair => (pair.Value.Members ?? []).Distinct().Select(member => (member, pair.Key)))
            .ToLookup(pair => pair.member, pair => pair.Key);
        AddEach("policy", source.Policies, AddPolicy);
        AddEach("group", source.Groups, AddGroup);
        AddEach("user", source.Users, (name, user) => AddUser(name, user, [.. groupsOf[name]]));
        AddEach("service account", source.ServiceAccounts, (name, key) => AddServiceAccount(name, key, root));
        ReportExternal(
            "user",
            source.UserMappings.Concat(source.StsUserMappings),
            name => name == root || source.Users.ContainsKey(name));
        ReportExternal("group", source.GroupMappings.Concat(source.StsGroupMappings), source.Groups.ContainsKey);
    }

    private static string Quote(string name) => $"'{IamErrors.Quote(name)}'";

    private static string[] Label(string kind, IEnumerable<string> names) =>
        [.. names.Select(name => $"the {kind} {Quote(name)}")];

    private static string Join(string[] labels) => string.Join(" and ", labels);

    private static string[] IdsOf(IEnumerable<string> names, Dictionary<string, string> ids) =>
        [.. names.Where(ids.ContainsKey).Select(name => ids[name])];

    private static bool HaveEqualRights(IamIdentity here, IamIdentity wanted) =>
        here is { InlinePolicies.Count: 0, BoundaryId: null } && here.IsDisabled == wanted.IsDisabled
        && here.References.ToHashSet().SetEquals(wanted.References);

    private static QueryException Differs(string how) =>
        MinioErrors.Invalid($"It exists here with {how}, and stays as it is.");

    private void AddEach<T>(string kind, IReadOnlyDictionary<string, T> table, Action<string, T> add)
    {
        foreach ((string name, T value) in table)
        {
            try
            {
                add(name, value);
            }
            catch (QueryException fault)
            {
                report.Fail($"The {kind} {Quote(name)} is not imported. {fault.Message}");
            }
        }
    }

    /// <summary>Returns the id.</summary>
    private string Create(IamEntity entity)
    {
        if (_edit.Account.Find(entity.Kind, entity.Name) is { } namesake && namesake.Name != entity.Name)
        {
            throw MinioErrors.Invalid($"Its name differs only in case from {Quote(namesake.Name)}.");
        }

        Entities.Add(_edit.Put(entity));
        return entity.Id;
    }

    private void AddPolicy(string name, JsonElement json)
    {
        if (ExportedPolicy.HasDeny(json))
        {
            _denyingPolicies.Add(name);
        }

        var document = PolicyDocument.ParseMinio(json.GetRawText());
        ManagedPolicy? here = _edit.Before.FindPolicy(name);
        if (here is { Document: { IsMinio: true } known } && ExportedPolicy.AreEqual(known.Text, document.Text))
        {
            _policyIds[name] = here.Id;
            return;
        }

        if (here is not null && (!here.IsBuiltIn || _edit.Before.ListReferrers(here.Id).Any()))
        {
            throw here.IsBuiltIn
                ? MinioErrors.Invalid("It differs from the built-in policy of this name, which is in use here.")
                : Differs("another document");
        }

        DateTimeOffset now = iam.Time.GetUtcNow();
        _policyIds[name] = Create(new ManagedPolicy
        {
            Id = EntityKind.Policy.NewId(),
            Name = name,
            CreatedAt = now,
            Versions = [new PolicyVersion(1, document, now)],
        });
        if (here is not null)
        {
            report.Note($"The policy {Quote(name)} differs from the built-in policy of this name, and overrides it.");
        }
    }

    private string[] PoliciesOfGroup(string name) => source.PoliciesOf(source.GroupMappings.GetValueOrDefault(name));

    private void AddGroup(string name, MinioExport.Group group)
    {
        string[] policies = PoliciesOfGroup(name);
        var wanted = new IamGroup
        {
            Id = EntityKind.Group.NewId(),
            Name = name,
            CreatedAt = iam.Time.GetUtcNow(),
            AttachedPolicyIds = IdsOf(policies, _policyIds),
            IsDisabled = MinioExport.IsEnabled(group.Status) ? null : true,
        };
        _groupIds[name] = _edit.Before.FindExactly<IamGroup>(name) is not { } here ? Create(wanted)
            : HaveEqualRights(here, wanted) ? here.Id
            : throw Differs("other policies or another status");
        if (Label("policy", policies.Where(policy => !_policyIds.ContainsKey(policy))) is { Length: > 0 } lost)
        {
            report.Fail($"The group {Quote(name)} is imported without {Join(lost)}.");
        }
    }

    private void AddUser(string name, MinioExport.User user, string[] groups)
    {
        MinioUsers.CheckKeys(name, user.SecretKey);
        string[] own = source.PoliciesOf(source.UserMappings.GetValueOrDefault(name));
        string[] active = [.. groups.Where(group => MinioExport.IsEnabled(source.Groups[group].Status))];
        string[] policies = [.. own.Union(active.SelectMany(PoliciesOfGroup))];
        IEnumerable<string> reached = own.Concat(active.Where(_groupIds.ContainsKey).SelectMany(PoliciesOfGroup));
        string[] lost = [.. policies.Except(reached.Where(_policyIds.ContainsKey))];
        bool isEnabled = MinioExport.IsEnabled(user.Status);

        // MinIO of January 2025 denies every request of a disabled group's member. Other releases skip the group.
        string? risk = lost.Any(_denyingPolicies.Contains) ? "a policy that it lacks has a Deny"
            : isEnabled && policies.Length > 0 && groups.Except(active).FirstOrDefault() is { } disabled
                ? $"MinIO may deny all requests of a member of the disabled group {Quote(disabled)}"
            : null;
        var wanted = new IamUser
        {
            Id = EntityKind.User.NewId(),
            Name = name,
            CreatedAt = iam.Time.GetUtcNow(),
            AttachedPolicyIds = IdsOf(own, _policyIds),
            GroupIds = IdsOf(groups, _groupIds),
            AccessKeys = [name],
            IsDisabled = isEnabled && risk is null ? null : true,
        };
        CreateOrMatch(wanted, user.SecretKey);
        string[] missing =
            [.. Label("policy", lost), .. Label("group", groups.Where(group => !_groupIds.ContainsKey(group)))];
        if (missing.Length > 0 || risk is not null)
        {
            report.Fail(
                $"The user {Quote(name)} is imported" + (missing.Length > 0 ? $" without {Join(missing)}." : ".")
                + (risk is null ? "" : $" It is disabled here, because {risk}."));
        }
    }

    /// <summary>
    /// One transaction creates a user with its rights and its key, so no user is ever half imported. An existing user
    /// is the source's only if it has the source's key and secret.
    /// </summary>
    private void CreateOrMatch(IamUser wanted, string? secretKey)
    {
        string name = wanted.Name;
        CredentialRecord? key = FindKey(name);
        if (_edit.Before.FindExactly<IamUser>(name) is not { } here)
        {
            _userIds[name] =
                key is null ? Create(wanted) : throw MinioErrors.Invalid("Its access key has another owner here.");
            Keys.Add(new NewCredential(name, secretKey) { IamUserId = wanted.Id });
            return;
        }

        if (key is not { Service: null } || key.IamUserId != here.Id || iam.Seal.TryOpen(key) != secretKey)
        {
            throw Differs("another key or secret");
        }

        _userIds[name] = here.Id;
        if (!key.IsEnabled || !HaveEqualRights(here, wanted))
        {
            _changedUsers.Add(name);
            throw Differs("other policies, other groups or another status");
        }
    }

    private void AddServiceAccount(string accessKey, MinioExport.ServiceKey key, string? root)
    {
        MinioUsers.CheckKeys(accessKey, key.SecretKey);
        string parent = key.Parent ?? "";
        string? parentId = key.IsExternal
            ? throw MinioErrors.Invalid($"Its parent {Quote(parent)} signs in through LDAP or another provider.")
            : FindParentId(parent, root);
        string? policy = key.SessionPolicy is { } json && !ExportedPolicy.IsBlank(json)
            ? PolicyDocument.ParseMinio(json.GetRawText()).Text
            : null;
        var service = new ServiceAccount(
            MinioServiceAccounts.CheckName(key.Name) ?? "",
            policy,
            key.Expiration > DateTimeOffset.UnixEpoch ? key.Expiration : null);
        var wanted = new NewCredential(accessKey, key.SecretKey)
        {
            IamUserId = parentId,
            Service = service,
            Note = MinioServiceAccounts.CheckDescription(key.Description) ?? "",
            IsEnabled = MinioExport.IsEnabled(key.Status),
        };
        if (FindKey(accessKey) is { } here)
        {
            if (here is not { UserId: null, Service: { } known } || here.IamUserId != parentId
                || iam.Seal.TryOpen(here) != key.SecretKey || here.IsEnabled != wanted.IsEnabled
                || here.Note != wanted.Note || known.Name != service.Name || known.ExpiresAt != service.ExpiresAt
                || !ExportedPolicy.AreEqual(known.Policy, policy))
            {
                throw Differs("another parent, secret, policy, status, expiry, name or description");
            }

            return;
        }

        if (_changedUsers.Contains(parent))
        {
            throw MinioErrors.Invalid($"Its user {Quote(parent)} has other rights here.");
        }

        Keys.Add(
            _edit.Account.FindExactly<IamUser>(accessKey) is null
                ? wanted
                : throw MinioErrors.Invalid("A user here has its access key as name."));
    }

    /// <summary>Null for the root.</summary>
    private string? FindParentId(string parent, string? root) =>
        parent == root ? null
        : _userIds.TryGetValue(parent, out string? id) ? id
        : throw MinioErrors.Invalid(
            source.Users.ContainsKey(parent) ? $"Its user {Quote(parent)} is not imported."
            : root is not null ? $"Its parent {Quote(parent)} is no user of MinIO."
            : $"Its parent {Quote(parent)} is no user. If it is MinIO's root, repeat the import with the root keys.");

    /// <summary>Ignores a record that signs nothing, such as one of an interrupted import.</summary>
    private CredentialRecord? FindKey(string accessKey) =>
        iam.Keys.IsConfigured(accessKey) ? throw MinioErrors.Invalid("Its access key is a root key here.")
        : _stored.TryGetValue(accessKey, out CredentialRecord? key) && !MinioUsers.IsLeftOver(key, _edit.Before) ? key
        : null;

    private void ReportExternal(
        string kind, IEnumerable<KeyValuePair<string, MinioExport.Mapping>> mappings, Func<string, bool> isOwn)
    {
        foreach ((string name, MinioExport.Mapping mapping) in mappings.Where(pair => !isOwn(pair.Key)))
        {
            if (Label("policy", source.PoliciesOf(mapping)) is { Length: > 0 } policies)
            {
                report.Fail(
                    $"The {kind} {Quote(name)} with {Join(policies)} is not imported. It belongs to LDAP or another "
                    + "provider, or no longer exists.");
            }
        }
    }
}
