using System.Security.Cryptography;
using System.Text.Json;
using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.People;

namespace Ambry.Admin.Minio;

/// <summary>
/// MinIO's service accounts, which `mc` also calls access keys. A user manages its own without an Allow. Only the root
/// manages the root's, because they reach the other accounts too.
/// </summary>
internal static class MinioServiceAccounts
{
    private const string List = "ListServiceAccounts";
    private const int NameLengthMax = 32;

    /// <summary>In a long list. It is no JSON, so no program takes it for a policy, or for the lack of one.</summary>
    private const string LeftOut = "(left out: ask for this key alone)";

    /// <summary>Every user may create keys, and all keys share the limit of the settings.</summary>
    private const int PerParentMax = 1000;

    public static readonly MinioOperation[] Operations =
    [
        new("PUT add-service-account", "CreateServiceAccount", call => AddAsync(call)) { IsSealed = true },
        new("POST update-service-account", "UpdateServiceAccount", UpdateAsync) { Status = 204 },
        new("DELETE delete-service-account", "RemoveServiceAccount", RemoveAsync) { Status = 204 },
        new("GET info-service-account", List, DescribeAsync) { IsSealed = true },
        new("GET info-access-key", List, DescribeAsync) { IsSealed = true },
        new("GET list-service-accounts", List, ListOfOneAsync) { IsSealed = true },
        new("GET list-access-keys-bulk", List, ListOfSeveralAsync) { IsSealed = true },
    ];

    /// <param name="isLdap">Whether the target is a person of the directory, even if a user has its name.</param>
    public static async Task<object?> AddAsync(MinioCall call, bool isLdap = false)
    {
        call.Authorize(isOwn: true);
        Creation wanted = await call.OpenAsync<Creation>();
        string? target = wanted.TargetUser;
        IamAccount account = await call.ReadAccountAsync();
        string? parentId = isLdap || (call.Iam.Ldap is not null && !TryFindParent(call, account, target, out _))
            ? await MinioLdap.AdmitParentAsync(call, account, target)
            : RequireParent(call, account, target);
        account = call.Iam.Keys.Iam.FindAccount(account.Owner.Id)!;
        (string accessKey, string secretKey) = (
            wanted.AccessKey is null or "" ? RandomText(20).ToUpperInvariant() : wanted.AccessKey,
            wanted.SecretKey is null or "" ? RandomText(40) : wanted.SecretKey);
        MinioUsers.CheckKeys(accessKey, secretKey);
        call.Note = $"service account {accessKey} of {NameOf(call, account, parentId)}";
        var service = new ServiceAccount(
            CheckName(wanted.Name) ?? "", ReadPolicy(wanted.Policy), ReadExpiry(call, wanted.Expiration));
        var key = new NewCredential(accessKey, secretKey)
        {
            IamUserId = parentId,
            Service = service,
            Note = CheckDescription(wanted.Description ?? wanted.Comment) ?? "",
        };
        await ClaimNameAsync(call, account, accessKey);
        RequireRoom(call, parentId);
        if ((await call.Iam.Credentials.CreateAsync(key, call.Token)).Answer is { Fault: { } fault } answer)
        {
            throw answer.IsTemporary ? new IOException(fault) : IamErrors.LimitExceeded(fault);
        }

        await call.Iam.RefreshKeysAsync([accessKey], call.Token);
        return new { credentials = new { accessKey, secretKey, expiration = ExpiryOf(service) } };
    }

    /// <summary>A user's own calls leave at least as many of the store's keys free as the user has.</summary>
    private static void RequireRoom(MinioCall call, string? parentId)
    {
        (int own, int free) = call.Iam.Keys.CountServiceAccounts(parentId);
        EntityRules.Limit(own + 1, PerParentMax, "ServiceAccountsPerUser");
        if (own >= free && !call.IsAllowed())
        {
            throw IamErrors.LimitExceeded("The store has too many access keys for its memory. Ask an administrator.");
        }
    }

    private static string RandomText(int length) =>
        RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789", length);

    private static async Task ClaimNameAsync(MinioCall call, IamAccount account, string accessKey)
    {
        // Left-over keys of other kinds stay: the IAM API may be about to list one.
        CredentialRecord? taken = await call.Iam.Credentials.FindAsync(accessKey, call.Token);
        if (call.Iam.Keys.IsConfigured(accessKey) || account.FindExactly<IamUser>(accessKey) is not null
            || (taken is not null && (taken.Service is null || !MinioUsers.IsLeftOver(taken, account))))
        {
            throw MinioErrors.Of("XMinioIAMServiceAccountNotAllowed", 400, $"The name {accessKey} is taken.");
        }

        if (taken is not null)
        {
            await MinioUsers.DeleteKeyAsync(call, accessKey);
        }
    }

    /// <summary>Fields that the request leaves out stay as they are. An empty policy removes the policy.</summary>
    private static async Task<object?> UpdateAsync(MinioCall call)
    {
        CredentialRecord key = await RequireKeyAsync(call);
        Update wanted = await call.OpenAsync<Update>();
        string? secretKey = wanted.NewSecretKey is "" ? null : wanted.NewSecretKey;
        if (secretKey is not null)
        {
            MinioUsers.CheckKeys(key.AccessKey, secretKey);
        }

        bool? isEnabled = wanted.NewStatus switch
        {
            null or "" => null,
            "on" or "off" => wanted.NewStatus == "on",
            var other => MinioEntities.ReadStatus(other) is null,
        };
        string? policy = ReadPolicy(wanted.NewPolicy);
        DateTimeOffset? expiry = ReadExpiry(call, wanted.NewExpiration);
        (string? name, string? description) = (CheckName(wanted.NewName), CheckDescription(wanted.NewDescription));
        await MinioUsers.FinishAsync(
            call, key.AccessKey, await call.Iam.Credentials.ChangeAsync(key.AccessKey, Change, secretKey, call.Token));
        return null;

        CredentialRecord? Change(CredentialRecord stored) =>
            stored.Service is not { } service || stored.IamUserId != key.IamUserId ? null : stored with
            {
                IsEnabled = isEnabled ?? stored.IsEnabled,
                Note = description ?? stored.Note,
                Service = new ServiceAccount(
                    name ?? service.Name,
                    wanted.NewPolicy is null ? service.Policy : policy,
                    wanted.NewExpiration is null ? service.ExpiresAt : expiry),
            };
    }

    private static async Task<object?> RemoveAsync(MinioCall call)
    {
        await MinioUsers.DeleteKeyAsync(call, (await RequireKeyAsync(call)).AccessKey);
        return null;
    }

    private static async Task<object?> DescribeAsync(MinioCall call)
    {
        CredentialRecord key = await RequireKeyAsync(call, isChange: false);
        return Describe(call, await call.ReadAccountAsync(), key, isListed: false);
    }

    private static async Task<object?> ListOfOneAsync(MinioCall call)
    {
        IamAccount account = await call.ReadAccountAsync();
        IEnumerable<CredentialRecord> keys = TryFindParent(call, account, call["user"], out string? parentId)
            ? (await ListAsync(call, parentId))[parentId]
            : [];
        return new { accounts = keys.Select(key => Describe(call, account, key, isListed: true)) };
    }

    private static async Task<object?> ListOfSeveralAsync(MinioCall call)
    {
        IamAccount account = await call.ReadAccountAsync();
        string[] names = call.All("users") is { Length: > 0 } named ? named : [""];
        if (call["all"] == "true")
        {
            call.Authorize(action: "ListUsers");
            IReadOnlySet<string> withKeys = call.Iam.Keys.ListUsersWithKeys();
            names =
            [
                NameOf(call, account, null), .. MinioEntities.Names(account.List<IamUser>()),
                .. account.List<ExternalUser>().Where(user => withKeys.Contains(user.Id)).Select(account.ArnOf),
            ];
        }

        return await ListByParentAsync(call, account, names);
    }

    /// <summary>Authorizes the call for each name. Sessions are not stored, so they cannot be listed.</summary>
    public static async Task<Dictionary<string, object>> ListByParentAsync(
        MinioCall call, IamAccount account, string[] names)
    {
        if (call["listType"] == "sts-only")
        {
            throw MinioErrors.NotImplemented("Ambry.S3 does not store sessions, so it cannot list them.");
        }

        bool hasKeys = call["listType"] != "users-only";
        ILookup<string?, CredentialRecord> keys = await ListAsync(call, call.IsAllowed() ? null : call.CallerUserId);
        var found = new Dictionary<string, object>();
        foreach (string name in names.Distinct())
        {
            if (TryFindParent(call, account, name, out string? id)
                && (keys.Contains(id) || call["listType"] != "svcacc-only"))
            {
                var listed = keys[id].Select(key => Describe(call, account, key, isListed: true));
                found[NameOf(call, account, id)] = new { serviceAccounts = hasKeys && listed.Any() ? listed : null };
            }
        }

        return found;
    }

    /// <summary>The root account's service accounts by the id of their user, which is null for the root.</summary>
    /// <param name="userId">Null lists those of all users.</param>
    private static async Task<ILookup<string?, CredentialRecord>> ListAsync(MinioCall call, string? userId) =>
        (await call.Iam.Credentials.ListAsync(key => userId is null || key.IamUserId == userId, call.Token))
        .Where(key => key is { Service: not null, UserId: null }).ToLookup(key => key.IamUserId);

    private static object Describe(MinioCall call, IamAccount account, CredentialRecord key, bool isListed) => new
    {
        accessKey = key.AccessKey,
        parentUser = NameOf(call, account, key.IamUserId),
        accountStatus = call.Iam.StateOf(key) == KeyState.Enabled ? "on" : "off",
        impliedPolicy = key.Service!.Policy is null,
        policy = key.IsAbridged ? LeftOut : key.Service.Policy ?? (isListed ? "{}" : PolicyOf(account, key.IamUserId)),
        name = key.Service.Name,
        description = key.Note,
        expiration = isListed ? ExpiryOf(key.Service) : key.Service.ExpiresAt?.UtcDateTime,
        ldapSpecificInfo = account.FindById<ExternalUser>(key.IamUserId ?? "")?.Identity is { IsLdap: true } person
            ? new { username = person.Login }
            : null,
        userType = "Service Account",
        userProvider = account.FindById<ExternalUser>(key.IamUserId ?? "") is not { } user ? "builtin"
            : user.Identity.IsLdap ? ExternalIdentity.Ldap
            : ExternalIdentity.OpenId,
    };

    /// <summary>The statements of the user and of its enabled groups.</summary>
    public static string PolicyOf(IamAccount account, string? userId)
    {
        IEnumerable<string> documents = userId is null
            ? [BuiltInPolicies.Find("consoleAdmin")!.Document!.Text]
            : account.FindUser(userId) is { } user
                ? account.PrincipalOf(user).Policies.Select(named => named.Policy.Text).Distinct()
                : [];
        var statements = documents.SelectMany(text => JsonElement.Parse(text).EnumerateObject()).Where(HasStatements)
            .Select(field => field.Value)
            .SelectMany(one => one.ValueKind == JsonValueKind.Array ? [.. one.EnumerateArray()] : new[] { one });
        return JsonSerializer.Serialize(new { Version = "2012-10-17", Statement = statements });
    }

    /// <summary>Authorizes the call for the key that the query names.</summary>
    private static async Task<CredentialRecord> RequireKeyAsync(MinioCall call, bool isChange = true)
    {
        CredentialRecord? key = await call.Iam.Credentials.FindAsync(call["accessKey"], call.Token);
        bool exists = key is { Service: not null, UserId: null }
            && !MinioUsers.IsLeftOver(key, await call.ReadAccountAsync());
        call.Authorize(isOwn: exists && key!.IamUserId == call.CallerUserId);
        return !exists ? throw MinioErrors.NoSuchKey(call["accessKey"])
            : isChange && key!.IamUserId is null && call.CallerUserId is not null ? throw MinioErrors.Denied()
            : key!;
    }

    private static string? RequireParent(MinioCall call, IamAccount account, string? name) =>
        !TryFindParent(call, account, name, out string? id) ? throw MinioErrors.NoSuchUser(name!)
        : id is null && call.CallerUserId is not null ? throw MinioErrors.Denied()
        : id;

    /// <summary>Authorizes the call for a user's keys. No name means the caller.</summary>
    private static bool TryFindParent(MinioCall call, IamAccount account, string? name, out string? id)
    {
        bool isSelf = name is null or "" || name == call.Credential.AccessKey
            || (call.Caller.External is not null && name == call.Caller.Name);
        id = isSelf ? call.CallerUserId : account.FindPersonExactly(name!)?.User.Id;
        bool exists = isSelf || id is not null || call.Iam.Keys.IsConfigured(name!);
        call.Authorize(isOwn: exists && id == call.CallerUserId);
        return exists;
    }

    public static string NameOf(MinioCall call, IamAccount account, string? userId) =>
        userId is null ? call.RootUser : account.FindPersonById(userId)?.NameInMinio ?? userId;

    /// <summary>MinIO writes "never" as the start of 1970.</summary>
    private static DateTime ExpiryOf(ServiceAccount service) => service.ExpiresAt?.UtcDateTime ?? DateTime.UnixEpoch;

    private static DateTimeOffset? ReadExpiry(MinioCall call, DateTimeOffset? time) =>
        time is null || time <= DateTimeOffset.UnixEpoch ? null
        : time > call.Iam.Time.GetUtcNow() ? time
        : throw MinioErrors.Invalid("The expiry must lie in the future.");

    /// <summary>A document without statements keeps the parent's rights, as at MinIO.</summary>
    private static string? ReadPolicy(JsonElement? json) =>
        json is { } document && PolicyDocument.ParseMinio(document.GetRawText()).Text is var text
        && document.EnumerateObject().Any(HasStatements)
            ? text
            : null;

    private static bool HasStatements(JsonProperty field) =>
        field.Name.Equals("Statement", StringComparison.OrdinalIgnoreCase)
        && field.Value.ValueKind != JsonValueKind.Null
        && (field.Value.ValueKind != JsonValueKind.Array || field.Value.GetArrayLength() > 0);

    public static string? CheckName(string? name) => name is null or "" ? null
        : name.Length <= NameLengthMax && !name.Any(char.IsControl) ? name
        : throw MinioErrors.Invalid($"A name has at most {NameLengthMax} printable characters.");

    public static string? CheckDescription(string? text) => text is null or "" ? null
        : (new NewCredential(null, null) { Note = text }).Fault is { } fault ? throw MinioErrors.Invalid(fault)
        : text;

    private sealed record Creation(
        string? TargetUser,
        string? AccessKey,
        string? SecretKey,
        JsonElement? Policy,
        string? Name,
        string? Description,
        string? Comment,
        DateTimeOffset? Expiration);

    private sealed record Update(
        string? NewSecretKey,
        string? NewStatus,
        JsonElement? NewPolicy,
        string? NewName,
        string? NewDescription,
        DateTimeOffset? NewExpiration);
}
