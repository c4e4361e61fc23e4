using Ambry.Identity.Accounts;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.People;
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
    public async ValueTask<CredentialRecord> CreateAsync(Account account, IamIdentity? user, NewCredential wanted)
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
            if (user is IamUser)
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

    /// <summary>
    /// Creates a key for a person that an operator names. An external user can have only service accounts. Returns null
    /// and the reason for a refusal.
    /// </summary>
    /// <param name="wanted">Must be valid.</param>
    public async ValueTask<(CredentialRecord? Record, ServiceResult Answer)> CreateNamedAsync(
        string name, NewCredential wanted, CancellationToken token)
    {
        var people = new PersonResolver(services);
        try
        {
            if (await people.FindOneAsync(name, token) is not { } found)
            {
                return (null, new ServiceResult($"there is no user {name}{people.DescribeNearest(name)}"));
            }

            wanted = found.Identity is null ? wanted : wanted with { Service = new ServiceAccount("", null, null) };
            return await people.AdmitAsync(found, token) is { } person
                ? (await CreateAsync(person.Account.Owner, person.User, wanted), ServiceResult.Done)
                : (null, new ServiceResult($"{found.Name} has no policy, or the directory refuses that person"));
        }
        catch (QueryException fault)
        {
            return (null, new ServiceResult(
                fault.Message,
                fault.Error == QueryErrors.ConcurrentModification || fault.Error == QueryErrors.ServiceUnavailable));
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
