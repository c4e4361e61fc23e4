using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Secrets;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.Identity.Iam;

/// <summary>
/// Reads and changes IAM entities in the metadata store. The transactions of one account are serializable across all
/// gateways, and are in <see cref="Directory"/> when they return. Every method throws <see cref="IOException"/> while
/// the metadata store is unavailable. Thread safe.
/// </summary>
internal sealed class IamStore(ISystemSettings settings, IamDirectory directory, TimeProvider time)
{
    public IamDirectory Directory => directory;

    /// <summary>Returns the account with every change that any gateway has acknowledged. It costs one read.</summary>
    /// <param name="accountId">The canonical id.</param>
    public ValueTask<IamAccount> ReadAsync(string accountId, CancellationToken token) =>
        Require(accountId).ReadAsync(settings, token);

    /// <summary>Runs a transaction.</summary>
    /// <param name="change">Runs again on a newer state if another gateway commits first. If it throws, nothing is
    /// changed.</param>
    public ValueTask<T> ChangeAsync<T>(string accountId, Func<IamEdit, T> change, CancellationToken token) =>
        ChangeAsync(accountId, source: null, edit => ValueTask.FromResult(change(edit)), token);

    /// <summary>Runs a transaction that reads other settings, or that an access file makes.</summary>
    public ValueTask<T> ChangeAsync<T>(
        string accountId, string? source, Func<IamEdit, ValueTask<T>> change, CancellationToken token) =>
        Require(accountId).ChangeAsync(
            settings,
            source,
            async edit =>
            {
                T result = await change(edit);
                await RevokeSessionsAsync(edit, token);
                return result;
            },
            token);

    /// <summary>Precedes the commit, so that no way of enabling a user brings its old sessions back.</summary>
    private async ValueTask RevokeSessionsAsync(IamEdit edit, CancellationToken token)
    {
        foreach (IamIdentity user in edit.Changes.Values.OfType<IamIdentity>())
        {
            if (edit.Before.FindUser(user.Id) is { } old && old.IsDisabled != user.IsDisabled)
            {
                await new SessionStore(settings, SecretSeal.None)
                    .RevokeForSwitchAsync(user.Id, user.IsDisabled == true, time.GetUtcNow(), token);
            }
        }
    }

    private AccountCache Require(string accountId) =>
        directory.FindCache(accountId) ?? throw IamErrors.NoSuchEntity("The account does not exist.");
}
