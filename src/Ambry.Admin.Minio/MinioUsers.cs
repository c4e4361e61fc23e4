using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.Admin.Minio;

/// <summary>MinIO's users. One is an IAM user of the root account with an access key of the same name.</summary>
internal static class MinioUsers
{
    public static readonly MinioOperation[] Operations =
    [
        new("PUT add-user", "CreateUser", AddAsync),
        new("GET list-users", "ListUsers", ListAsync) { IsSealed = true },
        new("GET user-info", "GetUser", DescribeAsync),
        new("PUT set-user-status", "EnableUser", SetStatusAsync),
        new("DELETE remove-user", "DeleteUser", RemoveAsync),
    ];

    /// <summary>Whether a stored key belongs to a user that is gone, or that does not list it.</summary>
    public static bool IsLeftOver(CredentialRecord key, IamAccount root) =>
        key is { UserId: null, IamUserId: { } id }
        && (key.Service is null
            ? root.FindById<IamUser>(id)?.AccessKeys.Contains(key.AccessKey) != true
            : root.FindUser(id) is null);

    /// <summary>Throws unless the access key and the secret are valid.</summary>
    public static void CheckKeys(string accessKey, string? secretKey)
    {
        if (new NewCredential(accessKey, "12345678").Fault is { } ofKey)
        {
            throw MinioErrors.Of("XMinioAdminInvalidAccessKey", 400, $"The name is invalid: {ofKey}.");
        }

        if (new NewCredential(accessKey, secretKey ?? "").Fault is { } ofSecret)
        {
            throw MinioErrors.Of("XMinioAdminInvalidSecretKey", 400, $"The secret is invalid: {ofSecret}.");
        }
    }

    /// <summary>Makes a change of a key's record effective before the response.</summary>
    public static async Task FinishAsync(MinioCall call, string accessKey, MetadataError error)
    {
        if (error is not (MetadataError.None or MetadataError.NoSuchKey))
        {
            throw new IOException(ServiceResult.Of(error).Fault);
        }

        await call.Iam.RefreshKeysAsync([accessKey], call.Token);
    }

    public static async Task DeleteKeyAsync(MinioCall call, string accessKey) =>
        await FinishAsync(call, accessKey, await call.Iam.Credentials.DeleteAsync(accessKey, call.Token));

    /// <summary>Creates the user, or replaces its secret. A repetition completes an interrupted call.</summary>
    private static async Task<object?> AddAsync(MinioCall call)
    {
        string name = call["accessKey"];
        call.Authorize(
            isOwn: name == call.Credential.AccessKey && call.Caller is { IsServiceAccount: false, External: null });
        NewUser wanted = await call.OpenAsync<NewUser>();
        CheckKeys(name, wanted.SecretKey);
        IamAccount account = await call.ReadAccountAsync();
        CredentialRecord? key = await FindOwnKeyAsync(call, account, name);
        bool? isDisabled = MinioEntities.ReadStatus(wanted.Status is null or "" ? "enabled" : wanted.Status);
        var created = new IamUser { Id = EntityKind.User.NewId(), Name = name, CreatedAt = call.Iam.Time.GetUtcNow() };
        IamUser user = await call.ChangeAsync(
            edit => edit.Put((edit.Account.FindExactly<IamUser>(name) ?? created) with { IsDisabled = isDisabled }));
        if (key is null)
        {
            await new UserKeys(call.Iam).CreateAsync(account.Owner, user, new NewCredential(name, wanted.SecretKey));
            return null;
        }

        await FinishAsync(
            call,
            name,
            await call.Iam.Credentials.ChangeAsync(
                name, stored => stored.IamUserId == user.Id ? stored : null, wanted.SecretKey, call.Token));
        return null;
    }

    /// <summary>The user's key of its own name. Removes a left-over record, and refuses anybody else's.</summary>
    private static async Task<CredentialRecord?> FindOwnKeyAsync(MinioCall call, IamAccount account, string name)
    {
        CredentialRecord? key = await call.Iam.Credentials.FindAsync(name, call.Token);
        if (key is not null && IsLeftOver(key, account))
        {
            await DeleteKeyAsync(call, name);
            key = null;
        }

        IamUser? user = account.FindExactly<IamUser>(name);
        if (call.Iam.Keys.IsConfigured(name)
            || (key is not null && (user is null || key.IamUserId != user.Id || key.Service is not null)))
        {
            throw MinioErrors.Of("XMinioInvalidIAMCredentials", 403, $"The access key {name} has another owner.");
        }

        return user?.Source is { } file
            ? throw IamErrors.Unmodifiable($"The user {name} is managed by the access file '{file}'.")
            : key;
    }

    private static async Task<object?> ListAsync(MinioCall call)
    {
        call.Authorize();
        IamAccount account = await call.ReadAccountAsync();
        return account.List<IamUser>().ToDictionary(user => user.Name, user => Describe(account, user));
    }

    private static async Task<object?> DescribeAsync(MinioCall call)
    {
        call.Authorize(isOwn: call.CallerUserId is not null && call["accessKey"] == call.Caller.Name);
        IamAccount account = await call.ReadAccountAsync();
        return Describe(account, account.RequireUser(call["accessKey"]));
    }

    private static object Describe(IamAccount account, IamUser user) => new
    {
        policyName = string.Join(',', account.PolicyNames(user)),
        status = MinioEntities.StatusOf(user),
        memberOf = MinioEntities.Names(account.GroupsOf(user)),
        updatedAt = user.CreatedAt,
    };

    private static async Task<object?> SetStatusAsync(MinioCall call)
    {
        call.Authorize(action: call["status"] == "disabled" ? "DisableUser" : null);
        bool? isDisabled = MinioEntities.ReadStatus(call["status"]);
        await call.ChangeAsync(edit => edit.Put(RequireOther(call, edit) with { IsDisabled = isDisabled }));
        await (call.Process.Node.Access?.ApplyOwnAsync([SessionState.SettingName], call.Token) ?? default);
        return null;
    }

    /// <summary>The transaction revokes all of the user's keys at once; their records follow.</summary>
    private static async Task<object?> RemoveAsync(MinioCall call)
    {
        call.Authorize();
        IamUser removed = await call.ChangeAsync(edit =>
        {
            IamUser user = RequireOther(call, edit);
            edit.Remove(user);
            return user;
        });
        foreach (CredentialRecord key in await call.Iam.Credentials.ListAsync(call.Token))
        {
            if (key.IamUserId == removed.Id)
            {
                await DeleteKeyAsync(call, key.AccessKey);
            }
        }

        return null;
    }

    private static IamUser RequireOther(MinioCall call, IamEdit edit) =>
        edit.Account.RequireUser(call["accessKey"]) is var user && user.Id != call.CallerUserId
            ? user
            : throw MinioErrors.Invalid("A user cannot disable or remove itself.");

    private sealed record NewUser(string? SecretKey, string? Status);
}
