using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Iam.Actions;

/// <summary>The access keys of IAM users and, for a caller with an account's own key, of the account.</summary>
internal sealed class AccessKeyActions(IamServices services, UserKeys keys)
{
    private const int KeyLengthMax = 128;

    public void Register(IamActionTable table)
    {
        table.AddAwaiting("CreateAccessKey", CreateAsync, isTransaction: false);
        table.AddAwaiting("UpdateAccessKey", UpdateAsync, isTransaction: false);
        table.AddAwaiting("DeleteAccessKey", DeleteAsync, isTransaction: false);
        table.AddAwaiting("ListAccessKeys", ListAsync);
        table.AddAwaiting("GetAccessKeyLastUsed", GetLastUsedAsync);
    }

    private static QueryException Missing(string accessKey) =>
        IamErrors.NoSuchEntity($"The Access Key with id {IamErrors.Quote(accessKey)} cannot be found.");

    private QueryResult Describe(IamUser? user, CredentialRecord key)
    {
        KeyState state = services.StateOf(key);
        return new QueryResult
        {
            { "UserName", user?.Name },
            { "AccessKeyId", key.AccessKey },
            { "Status", key.IsEnabled ? "Active" : "Inactive" },
            { "CreateDate", key.CreatedAt },

            // Not in AWS's model. Status stays what UpdateAccessKey has set, because tools compare the two.
            { "State", state is KeyState.Enabled or KeyState.Disabled ? null : state.ToWord() },
        };
    }

    private async ValueTask<QueryResult?> CreateAsync(IamCall call)
    {
        IamUser? user = call.TargetOrCaller();
        EntityRules.Limit((await ListAsync(call, user)).Count + 1, EntityRules.AccessKeysMax, "AccessKeysPerUser");
        CredentialRecord key = await keys.CreateAsync(call.Account.Owner, user, new NewCredential(null, null));
        try
        {
            // Otherwise a key that is being revoked could leave a successor that the revoker has not seen.
            await AuthorizeAgainAsync(call);
        }
        catch (QueryException)
        {
            await keys.DeleteAsync(call.Account.Owner, key);
            throw;
        }

        call.Targets.Add(key.AccessKey);
        QueryResult result = Describe(user, key);
        result.Add("SecretAccessKey", key.SecretKey);
        return new QueryResult { { "AccessKey", result } };
    }

    private async ValueTask<QueryResult?> UpdateAsync(IamCall call)
    {
        bool isEnabled = call.Parameters["Status"] switch
        {
            "Active" => true,
            "Inactive" => false,
            "Expired" => throw IamErrors.InvalidInput("An access key cannot be set to Expired."),
            _ => throw IamErrors.Validation("The status must be Active or Inactive."),
        };
        CredentialRecord key = await TargetAsync(call);
        call.Targets.Add(call.Parameters["Status"]!);

        // A caller must not undo its own revocation. So a key that was read as enabled is not written, and one that
        // was read as disabled is enabled only for a caller that is valid after that read.
        if (isEnabled && key.IsEnabled)
        {
            await services.RefreshKeysAsync([key.AccessKey], call.Query.Aborted);
            return null;
        }

        await AuthorizeAgainAsync(call);
        await keys.EnableAsync(key, isEnabled);
        return null;
    }

    /// <summary>Key records change outside the account's transactions, which would notice a revocation.</summary>
    private async ValueTask AuthorizeAgainAsync(IamCall call)
    {
        IamAccount account = await services.Store.ReadAsync(call.Account.Owner.Id, CancellationToken.None);
        await call.Query.ConfirmCallerAsync();
        new IamCall(call.Query, new IamEdit(account)).TargetOrCaller();
    }

    private async ValueTask<QueryResult?> DeleteAsync(IamCall call)
    {
        await keys.DeleteAsync(call.Account.Owner, await TargetAsync(call));
        return null;
    }

    private async ValueTask<QueryResult?> ListAsync(IamCall call)
    {
        IamUser? user = call.TargetOrCaller();
        return Paging.Of(
            call, "AccessKeyMetadata", await ListAsync(call, user), key => key.AccessKey, key => Describe(user, key));
    }

    private async ValueTask<QueryResult?> GetLastUsedAsync(IamCall call)
    {
        string accessKey = call.Parameters.Required("AccessKeyId", 1, KeyLengthMax);
        CredentialRecord? key = await services.Credentials.FindAsync(accessKey, call.Query.Aborted);
        IamUser? user = key?.IamUserId is { } id ? call.Account.FindById<IamUser>(id) : null;
        if (user is null)
        {
            call.Authorize(call.Account.Owner.Principal.Arn!);
        }
        else
        {
            call.Authorize(user);
        }

        key = (await ListAsync(call, user)).Find(own => own.AccessKey == accessKey) ?? throw Missing(accessKey);
        KeyUse? use = await services.Keys.Uses.FindAsync(services.Settings, key, call.Query.Aborted);
        var last = new QueryResult
        {
            { "LastUsedDate", use?.At }, { "ServiceName", use?.Service ?? "N/A" }, { "Region", use?.Region ?? "N/A" },
        };
        return new QueryResult { { "UserName", user?.Name }, { "AccessKeyLastUsed", last } };
    }

    private async ValueTask<CredentialRecord> TargetAsync(IamCall call)
    {
        string accessKey = call.Parameters.Required("AccessKeyId", 1, KeyLengthMax);
        IamUser? user = call.TargetOrCaller();
        if (user is null)
        {
            // Another gateway may have created the key a moment ago.
            await services.RefreshKeysAsync([accessKey], call.Query.Aborted);
        }

        CredentialRecord key = (await ListAsync(call, user)).Find(own => own.AccessKey == accessKey)
            ?? throw Missing(accessKey);
        call.Targets.Add(accessKey);
        return user is null && services.Keys.ConfiguredKeys.Contains(accessKey)
            ? throw IamErrors.Unmodifiable($"The access key {accessKey} comes from the server's configuration.")
            : key;
    }

    private async ValueTask<List<CredentialRecord>> ListAsync(IamCall call, IamUser? user)
    {
        if (user is not null)
        {
            return await keys.ListAsync(user, call.Query.Aborted);
        }

        Account owner = call.Account.Owner;
        IEnumerable<CredentialRecord> configured = (keys.UserIdOf(owner) is null ? services.Keys.ConfiguredKeys : [])
            .Select(accessKey => new CredentialRecord(accessKey, "", IsEnabled: true, owner.CreatedAt, ""));
        return [.. configured.UnionBy(services.Keys.ListOwnKeys(owner.Id), key => key.AccessKey)];
    }
}
