using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.People;
using Ambry.Identity.Query;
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
        return account.List<IamUser>().ToDictionary(user => user.Name, user => Describe(new Person(account, user)));
    }

    private static async Task<object?> DescribeAsync(MinioCall call)
    {
        Person? named = (await call.ReadAccountAsync()).FindPersonExactly(call["accessKey"]);
        call.Authorize(isOwn: named is not null && named.User.Id == call.CallerUserId);
        return Describe(await RequireAsync(call));
    }

    /// <summary>An external user has no policies of its own, so it shows all that apply.</summary>
    private static object Describe(Person person) => new
    {
        policyName = string.Join(',', LdapMappings.NamesOf(
            person.Account, person.Identity is null ? person.User.AttachedPolicyIds : person.PolicyIds)),
        status = person.User is ExternalUser { AbsentSince: not null }
            ? "disabled"
            : MinioEntities.StatusOf(person.User),

        // mc asks for each of these groups, and fails for one of the directory.
        memberOf = MinioEntities.Names(person.Groups),
        updatedAt = person.User.CreatedAt,
    };

    /// <summary>Unlike a lock-out by an operator, it bars no unknown name: `mc` would print no warning.</summary>
    private static async Task<object?> SetStatusAsync(MinioCall call)
    {
        call.Authorize(action: call["status"] == "disabled" ? "DisableUser" : null);
        bool? isDisabled = MinioEntities.ReadStatus(call["status"]);
        if ((await RequireAsync(call)).User is IamUser)
        {
            await call.ChangeAsync(edit => edit.Put(RequireOther(call, edit) with { IsDisabled = isDisabled }));
        }
        else
        {
            // A client that disconnects must not leave a barred name with working keys.
            call.Note = await new Lockouts(call.Iam, call.People.Administrator)
                .SwitchAsync(call["accessKey"], isDisabled == true, CancellationToken.None);
        }

        await (call.Process.Node.Access?.ApplyOwnAsync([SessionState.SettingName], call.Token) ?? default);
        return null;
    }

    /// <summary>Call it after the authorization, because it may ask the directory and names similar people.</summary>
    private static async Task<Person> RequireAsync(MinioCall call)
    {
        string name = call["accessKey"];
        IamAccount account = await call.ReadAccountAsync();
        return account.FindPersonExactly(name)
            ?? (PersonNames.AccountOf(name) == account.Owner.Label
                && await call.People.FindOneAsync(name, call.Token) is { Identity: not null } person
                ? person
                : throw MinioErrors.NoSuchUser(name, PersonNames.DescribeNearest([account], name)));
    }

    /// <summary>The transaction revokes all of the user's keys at once; their records follow.</summary>
    private static async Task<object?> RemoveAsync(MinioCall call)
    {
        call.Authorize();
        if ((await call.ReadAccountAsync()).FindPersonExactly(call["accessKey"]) is { User: ExternalUser external })
        {
            await RemoveAsync(call, external);
            return null;
        }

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

    /// <summary>A later sign-in makes a new user, so the removal must not take the only trace of a lock-out.</summary>
    private static async Task RemoveAsync(MinioCall call, ExternalUser user)
    {
        await call.ChangeAsync(_ => user.Id != call.CallerUserId ? user : throw OwnUser());
        if (await call.People.IsOnlyTraceAsync(user, call.Token))
        {
            throw MinioErrors.Invalid("The removal would end this lock-out. Ask an operator to repeat the lock-out.");
        }

        await new ExternalUsers(call.Iam).RemoveAsync(user, call.Token);
    }

    private static QueryException OwnUser() => MinioErrors.Invalid("A user cannot disable or remove itself.");

    private static IamUser RequireOther(MinioCall call, IamEdit edit) =>
        edit.Account.RequireUser(call["accessKey"]) is var user && user.Id != call.CallerUserId
            ? user
            : throw OwnUser();

    private sealed record NewUser(string? SecretKey, string? Status);
}
