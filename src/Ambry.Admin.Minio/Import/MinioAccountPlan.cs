using System.Text;
using System.Text.Json;
using Ambry.Admin.Status;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Import;
using Ambry.Import.Setup;

namespace Ambry.Admin.Minio.Import;

/// <summary>
/// Translates an export into IAM's entities and keys, and reports those that cannot arrive as they were. Not thread
/// safe.
/// </summary>
internal sealed class MinioAccountPlan(
    MinioExport source, AccountChanges changes, IamServices iam, IImportReport report)
{
    private const string Disabled = " It is disabled here until a run can import it.";
    private const string Unconfigured = "For LDAP or OIDC, configure the provider here as at MinIO.";

    private readonly IamEdit _edit = changes.Edit;
    private readonly LdapImportPlan _ldap = new(source, changes, iam, report);

    // By MinIO's name: the ids of the entities that are planned, or that exist and stand for the source's.
    private readonly Dictionary<string, string> _policyIds = [];
    private readonly Dictionary<string, string> _groupIds = [];
    private readonly Dictionary<string, string> _userIds = [];

    // The existing users that have the source's secret, but other rights.
    private readonly HashSet<string> _changedUsers = [];
    private readonly HashSet<string> _denyingPolicies = [];

    // The labels of the entities that were deleted here. That is reported once, and not again for their users.
    private readonly HashSet<string> _deleted = [];

    private OpenIdImportPlan OpenId => field ??= new(source, changes, iam, _policyIds);

    /// <param name="root">The name of MinIO's root; null if it is unknown.</param>
    public void Make(string? root, IReadOnlyList<string> otherBuckets)
    {
        ILookup<string?, string> groupsOf = source.Groups
            .SelectMany(pair => (pair.Value.Members ?? []).Distinct().Select(member => (member, pair.Key)))
            .ToLookup(pair => pair.member, pair => pair.Key);
        changes.Revoke<IamUser>(source.Users.Keys);
        changes.RevokeServices(source.ServiceAccounts.Keys);
        AddEach("policy", source.Policies, AddPolicy, ClosePolicy);
        _ldap.AddMappings(_policyIds, _denyingPolicies);
        AddEach("group", source.Groups, AddGroup, CloseGroup);
        AddEach("user", source.Users, (name, user) => AddUser(name, user, [.. groupsOf[name]]), CloseUser);
        AddEach(
            "service account", source.ServiceAccounts, (name, key) => AddServiceAccount(name, key, root), CloseService);
        changes.Revoke<IamGroup>(source.Groups.Keys);
        changes.Revoke<ManagedPolicy>(source.Policies.Keys);
        foreach (string name in _policyIds.Keys)
        {
            NoteReach(name, otherBuckets);
        }

        ReportExternal(
            "user",
            source.UserMappings.Concat(source.StsUserMappings),
            name => name == root || source.Users.ContainsKey(name) || OpenId.Covers(name));
        ReportExternal("group", source.GroupMappings.Concat(source.StsGroupMappings), source.Groups.ContainsKey);
    }

    private static string Quote(string name) => AccountChanges.Quote(name);

    private static string[] Label(string kind, IEnumerable<string> names) =>
        [.. names.Select(name => $"the {kind} {Quote(name)}")];

    private static string Join(string[] labels) => string.Join(" and ", labels);

    private static string[] IdsOf(IEnumerable<string> names, Dictionary<string, string> ids) =>
        [.. names.Where(ids.ContainsKey).Select(name => ids[name])];

    /// <summary>MinIO takes blanks and any letter in a secret. Signatures use its UTF-8, here as there.</summary>
    private static void CheckKeys(string accessKey, string? secretKey) =>
        MinioUsers.CheckKeys(accessKey, new string('x', Math.Min(Encoding.UTF8.GetByteCount(secretKey ?? ""), 128)));

    private static ManagedPolicy WithDocument(
        ManagedPolicy policy, int last, PolicyDocument document, DateTimeOffset now) => policy with
        {
            Versions = [.. policy.Versions.TakeLast(EntityRules.VersionsMax - 1), new(last + 1, document, now)],
            DefaultVersion = last + 1,
            LastVersion = last + 1,
        };

    /// <param name="close">Takes the rights that an earlier run gave a refused item, and says so.</param>
    private void AddEach<T>(
        string kind, IReadOnlyDictionary<string, T> table, Action<string, T> add, Func<string, string> close)
    {
        foreach ((string name, T value) in table)
        {
            try
            {
                add(name, value);
            }
            catch (QueryException fault)
            {
                string why = fault.Message.TrimEnd('.');
                report.Differ(Waivers.Users, $"The {kind} {Quote(name)} is not imported. {why}.{Close(name)}");
            }
        }

        string Close(string name)
        {
            try
            {
                return close(name);
            }
            catch (QueryException fault)
            {
                report.Fail($"The {kind} {Quote(name)} keeps the rights of an earlier run. {fault.Message}");
                return "";
            }
        }
    }

    private string CloseService(string name) => changes.CloseService(name) ? Disabled : "";

    private string CloseUser(string name) =>
        changes.Close<IamUser>(name, user => user with { IsDisabled = true, AttachedPolicyIds = [], GroupIds = [] })
            ? Disabled
            : "";

    /// <summary>Disabling the group would lift its Deny from the members that were added here.</summary>
    private string CloseGroup(string name)
    {
        string[] kept = MinioExport.IsEnabled(source.Groups[name].Status)
            ? IdsOf(PoliciesOfGroup(name), _policyIds)
            : [];
        return changes.Close<IamGroup>(
            name, group => group with { AttachedPolicyIds = [.. group.AttachedPolicyIds.Intersect(kept)] })
            ? " It loses the policies that the source has withdrawn."
            : "";
    }

    /// <summary>Users and groups that were made or changed here stay attached to the policy.</summary>
    private string ClosePolicy(string name)
    {
        bool denies = _denyingPolicies.Contains(name);
        return changes.Close<ManagedPolicy>(name, Close)
            ? $" It {(denies ? "denies all of S3" : "allows nothing")} here until a run can import it."
            : "";

        ManagedPolicy Close(ManagedPolicy policy)
        {
            var document = PolicyDocument.ParseMinio(SettingRewrites.KeepDenies(policy.Document?.Text, denies));
            return WithDocument(policy, policy.LastVersion, document, iam.Time.GetUtcNow());
        }
    }

    /// <summary>Returns whether the entity will be as wanted. One that was changed here keeps its place.</summary>
    private bool Follow(IamEntity? here, IamEntity wanted, Dictionary<string, string> ids)
    {
        bool isAsWanted = changes.Follow(here, wanted);
        if (isAsWanted || (here is not null && changes.IsImported(here)))
        {
            ids[wanted.Name] = wanted.Id;
        }
        else if (here is null)
        {
            _deleted.Add(Label(wanted.Kind.Word, [wanted.Name])[0]);
        }

        return isAsWanted;
    }

    /// <summary>A policy for "all buckets" meant the source's. Here it has the account's other buckets too.</summary>
    private void NoteReach(string name, IReadOnlyList<string> otherBuckets)
    {
        string text = source.Policies[name].GetRawText();
        if (otherBuckets.Where(bucket => ExportedPolicy.MayReach(text, bucket)).ToArray() is not [_, ..] open)
        {
            return;
        }

        string[] attached =
        [
            .. Label("user", Attached(source.UserMappings).Where(_userIds.ContainsKey)),
            .. Label("group", Attached(source.GroupMappings).Where(_groupIds.ContainsKey)),
            .. Label("user", Attached(source.StsUserMappings).Where(_ldap.Covers)),
            .. Label("group", Attached(source.GroupMappings).Where(_ldap.Covers)),
        ];
        if (attached.Length > 0)
        {
            report.Tally(
                ImportCounters.Widened,
                $"The policy {Quote(name)} of {attached[0]}{(attached.Length > 1 ? " and others" : "")} also covers "
                + $"objects that are not from the source, in the {Findings.Name("bucket", open)}.");
        }

        IEnumerable<string> Attached(IReadOnlyDictionary<string, MinioExport.Mapping> mappings) =>
            mappings.Where(pair => source.PoliciesOf(pair.Value).Contains(name)).Select(pair => pair.Key);
    }

    private void AddPolicy(string name, JsonElement json)
    {
        if (ExportedPolicy.HasDeny(json))
        {
            _denyingPolicies.Add(name);
        }

        var document = PolicyDocument.ParseMinio(json.GetRawText());
        ManagedPolicy? here = _edit.Before.FindPolicy(name);
        ManagedPolicy? own = here is { IsBuiltIn: false } ? here : null;
        DateTimeOffset now = iam.Time.GetUtcNow();
        ManagedPolicy wanted = WithDocument(
            own ?? new() { Id = EntityKind.Policy.NewId(), Name = name, CreatedAt = now, Versions = [] },
            own?.LastVersion ?? 0,
            document,
            now);
        if (here is { IsBuiltIn: true } && AccountLedger.StateOf(here) == AccountLedger.StateOf(wanted))
        {
            _policyIds[name] = here.Id;
            return;
        }

        if (here is { IsBuiltIn: true } && !_edit.Before.ListReferrers(here.Id).All(changes.IsImported))
        {
            throw MinioErrors.Invalid("It differs from the built-in policy of this name, which is in use here.");
        }

        if (Follow(own, wanted, _policyIds) && here is { IsBuiltIn: true })
        {
            report.Note($"The policy {Quote(name)} differs from the built-in policy of this name, and overrides it.");
        }
    }

    private string[] PoliciesOfGroup(string name) => source.PoliciesOf(source.GroupMappings.GetValueOrDefault(name));

    private void AddGroup(string name, MinioExport.Group group)
    {
        string[] policies = PoliciesOfGroup(name);
        IamGroup? here = _edit.Before.FindExactly<IamGroup>(name);
        var created = new IamGroup { Id = EntityKind.Group.NewId(), Name = name, CreatedAt = iam.Time.GetUtcNow() };
        IamGroup wanted = (here ?? created) with
        {
            InlinePolicies = [],
            AttachedPolicyIds = IdsOf(policies, _policyIds),
            IsDisabled = MinioExport.IsEnabled(group.Status) ? null : true,
        };
        string[] lost = [.. Label("policy", policies.Where(one => !_policyIds.ContainsKey(one))).Except(_deleted)];
        if (Follow(here, wanted, _groupIds) && lost.Length > 0)
        {
            report.Differ(Waivers.Users, $"The group {Quote(name)} is imported without {Join(lost)}.");
        }
    }

    private void AddUser(string name, MinioExport.User user, string[] groups)
    {
        CheckKeys(name, user.SecretKey);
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
        IamUser? here = _edit.Before.FindExactly<IamUser>(name);
        var created = new IamUser { Id = EntityKind.User.NewId(), Name = name, CreatedAt = iam.Time.GetUtcNow() };
        IamUser wanted = (here ?? created) with
        {
            InlinePolicies = [],
            BoundaryId = null,
            AttachedPolicyIds = IdsOf(own, _policyIds),
            GroupIds = IdsOf(groups, _groupIds),
            AccessKeys = [.. (here?.AccessKeys ?? []).Union([name])],
            IsDisabled = isEnabled && risk is null ? null : true,
        };
        string[] lostGroups = Label("group", groups.Where(group => !_groupIds.ContainsKey(group)));
        string[] missing = [.. Label("policy", lost).Concat(lostGroups).Except(_deleted)];
        if (FollowUser(here, wanted, user.SecretKey) && (missing.Length > 0 || risk is not null))
        {
            report.Differ(
                Waivers.Users,
                $"The user {Quote(name)} is imported" + (missing.Length > 0 ? $" without {Join(missing)}." : ".")
                + (risk is null ? "" : $" It is disabled here, because {risk}."));
        }
    }

    /// <summary>
    /// One transaction creates a user with its rights and its key, so no user is ever half imported. An existing user
    /// is the source's only if an import has made it, or it has the source's key and secret.
    /// </summary>
    private bool FollowUser(IamUser? here, IamUser wanted, string? secretKey)
    {
        string name = wanted.Name;
        CredentialRecord? key = changes.FindKey(name);
        if (key is not null && (key.Service is not null || key.IamUserId != wanted.Id))
        {
            throw MinioErrors.Invalid("Its access key has another owner here.");
        }

        if (here is not null && !changes.IsImported(here) && (key is null || iam.Seal.TryOpen(key) != secretKey))
        {
            changes.ReportLocal("user", name, "It exists here with another key or secret, and stays as it is.");
            return false;
        }

        bool isAsWanted = Follow(here, wanted, _userIds);
        if (here is null && !isAsWanted)
        {
            return false;
        }

        _userIds[name] = wanted.Id;
        if (!changes.Follow(new NewCredential(name, secretKey) { IamUserId = wanted.Id }) || !isAsWanted)
        {
            _changedUsers.Add(name);
        }

        return isAsWanted;
    }

    private void AddServiceAccount(string accessKey, MinioExport.ServiceKey key, string? root)
    {
        CheckKeys(accessKey, key.SecretKey);
        string parent = key.Parent ?? "";
        if (_deleted.Contains(Label("user", [parent])[0]) && changes.FindKey(accessKey) is null)
        {
            return;
        }

        ExternalUser? person = _ldap.FindParent(key) ?? OpenId.FindParent(key);
        string? parentId = person is not null ? person.Id : key.IsExternal
            ? throw MinioErrors.Invalid(
                $"Its parent {Quote(parent)} signs in through LDAP or another provider. {Unconfigured}")
            : root is null && !source.Users.ContainsKey(parent) && changes.IsOfRoot(accessKey, key.SecretKey) ? null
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
        changes.Follow(wanted, () =>
        {
            if (changes.FindKey(accessKey) is null && _changedUsers.Contains(parent))
            {
                throw MinioErrors.Invalid($"Its user {Quote(parent)} has other rights here.");
            }

            if (_edit.Account.FindExactly<IamUser>(accessKey) is not null)
            {
                throw MinioErrors.Invalid("A user here has its access key as name.");
            }

            _ldap.AddParent(person);
        });
    }

    /// <summary>Null for the root.</summary>
    private string? FindParentId(string parent, string? root) =>
        parent == root ? null
        : _userIds.TryGetValue(parent, out string? id) ? id
        : throw MinioErrors.Invalid(
            source.Users.ContainsKey(parent) ? $"Its user {Quote(parent)} is not imported."
            : root is not null ? $"Its parent {Quote(parent)} is no user of MinIO."
            : $"Its parent {Quote(parent)} is no user. If it is MinIO's root, repeat the import with the root keys.");

    private void ReportExternal(
        string kind, IEnumerable<KeyValuePair<string, MinioExport.Mapping>> mappings, Func<string, bool> isOwn)
    {
        foreach ((string name, MinioExport.Mapping mapping) in mappings.Where(pair => !isOwn(pair.Key)))
        {
            if (!_ldap.Covers(name) && Label("policy", source.PoliciesOf(mapping)) is { Length: > 0 } policies)
            {
                report.Differ(
                    Waivers.Users,
                    $"The {kind} {Quote(name)} with {Join(policies)} is not imported. It belongs to LDAP or another "
                    + $"provider, or no longer exists. {Unconfigured}");
            }
        }
    }
}
