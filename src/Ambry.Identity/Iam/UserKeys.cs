using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Metadata;

namespace Ambry.Identity.Iam;

/// <summary>
/// Creates and deletes access keys. An IAM user's key is valid only while both its record and the user's list exist, so
/// the account's transaction decides, and an interruption leaves at most a record that signs nothing. Faults throw
/// <see cref="QueryException"/> or <see cref="IOException"/>. Thread safe.
/// </summary>
internal sealed class UserKeys(IamServices services)
{
    /// <summary>The user's keys. The list may also name keys that an operator has deleted.</summary>
    public async ValueTask<List<CredentialRecord>> ListAsync(IamUser user, CancellationToken token)
    {
        List<CredentialRecord> found = [];
        foreach (string accessKey in user.AccessKeys)
        {
            if (await services.Credentials.FindAsync(accessKey, token) is { } record && record.IamUserId == user.Id)
            {
                found.Add(record);
            }
        }

        return found;
    }

    /// <summary>Returns the key with its secret.</summary>
    /// <param name="user">Null for a key of the account itself.</param>
    /// <param name="wanted">Must be valid.</param>
    public async ValueTask<CredentialRecord> CreateAsync(Account account, IamUser? user, NewCredential wanted)
    {
        // A client that disconnects must not leave half a key.
        CancellationToken token = CancellationToken.None;
        if (wanted.AccessKey is { } chosen && services.Keys.ConfiguredKeys.Contains(chosen))
        {
            throw IamErrors.AlreadyExists($"there is an access key {chosen} already");
        }

        (CredentialRecord? record, ServiceResult answer) = await services.Credentials.CreateAsync(
            wanted with { UserId = UserIdOf(account), IamUserId = user?.Id }, token);
        if (record is null)
        {
            throw answer.IsTemporary ? new IOException(answer.Fault) : IamErrors.LimitExceeded(answer.Fault!);
        }

        try
        {
            if (user is not null)
            {
                await services.Store.ChangeAsync(account.Id, null, edit => AddAsync(edit, record, token), token);
            }
        }
        catch (QueryException)
        {
            await services.Credentials.DeleteAsync(record.AccessKey, token);
            throw;
        }

        await services.RefreshKeysAsync([record.AccessKey], token);
        return record;
    }

    /// <summary>Creates a key for a user that an operator names. Returns null and the reason for a refusal.</summary>
    /// <param name="wanted">Must be valid.</param>
    public async ValueTask<(CredentialRecord? Record, ServiceResult Answer)> CreateNamedAsync(
        string accountName, string userName, NewCredential wanted, CancellationToken token)
    {
        try
        {
            return await services.FindAccountAsync(accountName, token) is { } account
                && (await services.Store.ReadAsync(account.Id, token)).Find<IamUser>(userName) is { } user
                    ? (await CreateAsync(account, user, wanted), ServiceResult.Done)
                    : (null, new ServiceResult($"there is no IAM user {userName} in the account {accountName}"));
        }
        catch (QueryException fault)
        {
            return (null, new ServiceResult(fault.Message, fault.Error == QueryErrors.ConcurrentModification));
        }
    }

    public async ValueTask DeleteAsync(Account account, CredentialRecord key)
    {
        CancellationToken token = CancellationToken.None;
        if (key.IamUserId is { } id)
        {
            await services.Store.ChangeAsync(
                account.Id,
                edit => edit.Account.FindById<IamUser>(id) is { } user
                    ? edit.Put(user with
                    {
                        AccessKeys = [.. user.AccessKeys.Except([key.AccessKey])],
                        FileKeys = [.. user.FileKeys.Except([key.AccessKey])],
                    })
                    : null,
                token);
        }

        await FinishAsync(key, await services.Credentials.DeleteAsync(key.AccessKey, token));
    }

    public async ValueTask EnableAsync(CredentialRecord key, bool isEnabled) => await FinishAsync(
        key, await services.Credentials.EnableAsync(key.AccessKey, isEnabled, CancellationToken.None));

    /// <summary>The account as <see cref="CredentialRecord.UserId"/> names it.</summary>
    public string? UserIdOf(Account account) => account.Id == services.Keys.Iam.Root.Id ? null : account.Id;

    private async ValueTask<IamUser> AddAsync(IamEdit edit, CredentialRecord key, CancellationToken token)
    {
        IamUser user = edit.Account.FindById<IamUser>(key.IamUserId!)
            ?? throw IamErrors.NoSuchEntity("The user was deleted meanwhile.");
        IEnumerable<string> kept = (await ListAsync(user, token)).Select(record => record.AccessKey);
        return edit.Put(user with { AccessKeys = [.. kept.Union(user.FileKeys).Union([key.AccessKey])] });
    }

    private async ValueTask FinishAsync(CredentialRecord key, MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw error == MetadataError.NoSuchKey
                ? IamErrors.NoSuchEntity($"The Access Key with id {key.AccessKey} cannot be found.")
                : new IOException(ServiceResult.Of(error).Fault);
        }

        await services.RefreshKeysAsync([key.AccessKey], CancellationToken.None);
    }
}
