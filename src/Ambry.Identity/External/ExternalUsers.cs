using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;

namespace Ambry.Identity.External;

/// <summary>
/// Keeps the entities of external users as their providers state them. An unchanged user costs no write. Methods throw
/// an <see cref="IOException"/> while the settings are unavailable, or a <see cref="QueryException"/>. Thread safe.
/// </summary>
internal sealed class ExternalUsers(IamServices iam)
{
    /// <summary>Of all external users together, so that sign-ins cannot fill the account or the memory.</summary>
    public const long BytesMax = IamEdit.AccountBytesMax / 4;

    /// <summary>After this time without a sign-in, a user has no session and no share link.</summary>
    public static readonly TimeSpan IdleAfter = TimeSpan.FromDays(14);

    private string RootId => iam.Keys.Iam.Root.Id;

    private IamAccount Root => iam.Keys.Iam.FindAccount(RootId)!;

    /// <summary>A new entity, for a sign-in or an import.</summary>
    public static ExternalUser Create(ExternalIdentity identity, DateTimeOffset now) => new ExternalUser
    {
        Id = EntityKind.External.NewId(),
        Name = identity.Key,
        Path = $"/{WebPersons.ToPlainName(identity.Login)}/",
        CreatedAt = now,
        Identity = identity,
        StatedAt = now,
        SignedInAt = now,
    }.WithEntry(identity.EntryIds);

    /// <summary>Lists a provider's users that have keys or may have sessions, from memory.</summary>
    public IReadOnlyList<ExternalUser> ListActive(string provider) =>
        [.. Root.List<ExternalUser>().Where(user => user.Identity.Provider == provider).Where(TestActivity())];

    /// <summary>Lists the directory's people that are active or suspended, from memory.</summary>
    public IReadOnlyList<ExternalUser> ListChecked()
    {
        Func<ExternalUser, bool> isActive = TestActivity();
        return
        [
            .. Root.List<ExternalUser>()
                .Where(user => user.Identity.IsLdap && (user.AbsentSince is not null || isActive(user))),
        ];
    }

    /// <summary>
    /// Stores the identity of a user who signs in. A known user loses the policies that it no longer has. Returns null
    /// for an unknown user without a policy, which is not stored.
    /// </summary>
    /// <param name="statedAt">When the token was issued, or the time before the directory was asked.</param>
    public ValueTask<ExternalUser?> AdmitAsync(
        ExternalIdentity identity, DateTimeOffset statedAt, CancellationToken token)
    {
        ExternalUser? known = ExternalEdits.Match(Root, identity);
        return known is not null && PolicyClaims.IsSilent(identity, known.Identity)
            ? iam.Store.ChangeAsync(RootId, Admit, token)
            : StoreAsync(known is not null && Loses(known, identity) ? known : null, statedAt, Admit, token);

        ExternalUser? Admit(IamEdit edit) => EditsOf(edit).Admit(identity, statedAt);
    }

    /// <summary>
    /// Gives a known user's sessions and keys its new DN and groups, and ends a suspension. Returns null if the user is
    /// gone.
    /// </summary>
    /// <param name="adopts">Whether the entry's lasting id replaces the user's.</param>
    /// <param name="statedAt">The time before the directory was asked.</param>
    public ValueTask<ExternalUser?> ConfirmAsync(
        ExternalUser user, ExternalIdentity stated, bool adopts, DateTimeOffset statedAt, CancellationToken token)
    {
        bool replacesId = adopts && user.EntryId is not null && !stated.EntryIds.Contains(user.EntryId);
        return ChangeAsync(user, Loses(user, stated), statedAt, Confirm, token);

        ExternalUser Confirm(IamEdit edit, ExternalUser known) => EditsOf(edit).Confirm(
            replacesId ? edit.Put(known.WithoutEntry() with { Revision = known.Revision + 1 }) : known,
            stated,
            statedAt);
    }

    /// <summary>Refuses a user's sessions, share links and keys until it returns. Returns null if it is gone.</summary>
    /// <inheritdoc cref="ExternalEdits.Suspend"/>
    public ValueTask<ExternalUser?> SuspendAsync(
        ExternalUser user,
        Absence why,
        IReadOnlyList<string> entryIds,
        DateTimeOffset since,
        DateTimeOffset statedAt,
        CancellationToken token)
    {
        // The user is refused from now on, however long the write takes and however it fails.
        iam.Keys.Iam.Outdated.Add(user, statedAt);
        return ChangeAsync(user, loses: true, statedAt, Suspend, token);

        ExternalUser Suspend(IamEdit edit, ExternalUser known) =>
            EditsOf(edit).Suspend(known, why, entryIds, since, statedAt);
    }

    /// <summary>
    /// Ends the user's sessions, share links and keys for good. The transaction ends all at once, and the records of
    /// the keys follow. A later sign-in makes a new user.
    /// </summary>
    public async ValueTask RemoveAsync(ExternalUser user, CancellationToken token) =>
        await RemoveAsync(user, _ => true, token);

    /// <summary>Removes a suspended user, unless another gateway has changed it since.</summary>
    public ValueTask<bool> TryExpireAsync(ExternalUser user, CancellationToken token) =>
        RemoveAsync(user, present => present.Revision == user.Revision, token);

    private async ValueTask<bool> RemoveAsync(
        ExternalUser user, Func<ExternalUser, bool> isMeant, CancellationToken token)
    {
        if (!await iam.Store.ChangeAsync(RootId, Remove, token))
        {
            return false;
        }

        foreach (CredentialRecord key in await iam.Credentials.ListAsync(key => key.IamUserId == user.Id, token))
        {
            await iam.Credentials.DeleteAsync(key.AccessKey, token);
            await iam.RefreshKeysAsync([key.AccessKey], token);
        }

        return true;

        bool Remove(IamEdit edit)
        {
            if (edit.Account.FindById<ExternalUser>(user.Id) is { } present && isMeant(present))
            {
                edit.Remove(present);
            }

            return edit.Account.FindUser(user.Id) is null;
        }
    }

    /// <summary>Tries the change in memory first, so that an unchanged user costs no read either.</summary>
    private ValueTask<ExternalUser?> ChangeAsync(
        ExternalUser user,
        bool loses,
        DateTimeOffset statedAt,
        Func<IamEdit, ExternalUser, ExternalUser> change,
        CancellationToken token)
    {
        var trial = new IamEdit(Root);
        if (Change(trial) is { } same && trial.Changes.Count == 0)
        {
            iam.Keys.Iam.Outdated.Settle(same, statedAt);
            return new(same);
        }

        return StoreAsync(loses ? user : null, statedAt, Change, token);

        ExternalUser? Change(IamEdit edit) =>
            edit.Account.FindById<ExternalUser>(user.Id) is { } known ? change(edit, known) : null;
    }

    /// <param name="losing">The user who loses rights, and is refused if that cannot be stored.</param>
    private async ValueTask<ExternalUser?> StoreAsync(
        ExternalUser? losing, DateTimeOffset statedAt, Func<IamEdit, ExternalUser?> edit, CancellationToken token)
    {
        try
        {
            ExternalUser? stored = await iam.Store.ChangeAsync(RootId, edit, token);
            if (stored is not null)
            {
                iam.Keys.Iam.Outdated.Settle(stored, statedAt);
            }

            return stored;
        }
        catch (IOException) when (statedAt >= losing?.StatedAt)
        {
            iam.Keys.Iam.Outdated.Add(losing, statedAt);
            throw;
        }
    }

    private bool Loses(ExternalUser known, ExternalIdentity stated) =>
        Root.PolicyIdsOf(known.Identity).Except(Root.PolicyIdsOf(stated)).Any();

    private ExternalEdits EditsOf(IamEdit edit) => new(edit, iam.Time.GetUtcNow(), TestActivity);

    private Func<ExternalUser, bool> TestActivity()
    {
        (IReadOnlySet<string> withKeys, DateTimeOffset now) = (iam.Keys.ListUsersWithKeys(), iam.Time.GetUtcNow());
        return user => now - user.SignedInAt < IdleAfter || withKeys.Contains(user.Id);
    }
}
