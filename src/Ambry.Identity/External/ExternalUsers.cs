using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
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

    /// <summary>After this time without a sign-in, a user has no session.</summary>
    public static readonly TimeSpan IdleAfter = TimeSpan.FromDays(7);

    private const int EvictedMax = 50;

    private static readonly TimeSpan SignInPrecision = TimeSpan.FromHours(1);

    private string RootId => iam.Keys.Iam.Root.Id;

    /// <summary>A new entity, for a sign-in or an import.</summary>
    public static ExternalUser Create(ExternalIdentity identity, DateTimeOffset now) => new()
    {
        Id = EntityKind.External.NewId(),
        Name = identity.Key,
        Path = $"/{WebPersons.ToPlainName(identity.Login)}/",
        CreatedAt = now,
        Identity = identity,
        StatedAt = now,
        SignedInAt = now,
    };

    /// <summary>Lists a provider's users that have keys or may have sessions, from memory.</summary>
    public IReadOnlyList<ExternalUser> ListActive(string provider) =>
    [
        .. iam.Keys.Iam.FindAccount(RootId)!.List<ExternalUser>().Where(user => user.Identity.Provider == provider)
            .Where(TestActivity()),
    ];

    /// <summary>
    /// Stores the identity of a user who signs in. A known user loses the policies that it no longer has. Returns null
    /// for an unknown user without a policy, which is not stored.
    /// </summary>
    /// <param name="statedAt">When the token was issued, or the time before the directory was asked.</param>
    public ValueTask<ExternalUser?> AdmitAsync(
        ExternalIdentity identity, DateTimeOffset statedAt, CancellationToken token) => StoreAsync(
        identity,
        statedAt,
        edit => edit.Account.Find<ExternalUser>(identity.Key) is { } known
            ? Restate(edit, known, identity, statedAt, isSignIn: true)
            : !edit.Account.PolicyIdsOf(identity).Any() ? null
            : Put(edit, Create(identity, iam.Time.GetUtcNow()) with { StatedAt = statedAt }),
        token);

    /// <summary>Gives a known user's sessions and keys its new groups and attributes.</summary>
    /// <param name="statedAt">The time before the directory was asked.</param>
    public async ValueTask UpdateAsync(ExternalIdentity identity, DateTimeOffset statedAt, CancellationToken token) =>
        await StoreAsync(
            identity,
            statedAt,
            edit => edit.Account.Find<ExternalUser>(identity.Key) is { } known
                ? Restate(edit, known, identity, statedAt, isSignIn: false)
                : null,
            token);

    /// <summary>
    /// Ends the user's sessions, share links and keys for good. The transaction ends all at once, and the records of
    /// the keys follow. A later sign-in makes a new user.
    /// </summary>
    public async ValueTask RemoveAsync(ExternalUser user, CancellationToken token)
    {
        await iam.Store.ChangeAsync(RootId, Remove, token);
        foreach (CredentialRecord key in await iam.Credentials.ListAsync(key => key.IamUserId == user.Id, token))
        {
            await iam.Credentials.DeleteAsync(key.AccessKey, token);
            await iam.RefreshKeysAsync([key.AccessKey], token);
        }

        bool Remove(IamEdit edit)
        {
            if (edit.Account.FindById<ExternalUser>(user.Id) is { } present)
            {
                edit.Remove(present);
            }

            return true;
        }
    }

    private async ValueTask<ExternalUser?> StoreAsync(
        ExternalIdentity identity, DateTimeOffset statedAt, Func<IamEdit, ExternalUser?> edit, CancellationToken token)
    {
        IamAccount account = iam.Keys.Iam.FindAccount(RootId)!;
        ExternalUser? known = account.Find<ExternalUser>(identity.Key);
        try
        {
            ExternalUser? stored = await iam.Store.ChangeAsync(RootId, edit, token);
            if (stored is not null)
            {
                iam.Keys.Iam.Outdated.Settle(stored, statedAt);
            }

            return stored;
        }
        catch (IOException) when (statedAt >= known?.StatedAt
            && account.PolicyIdsOf(known.Identity).Except(account.PolicyIdsOf(identity)).Any())
        {
            iam.Keys.Iam.Outdated.Add(known, statedAt);
            throw;
        }
    }

    private Func<ExternalUser, bool> TestActivity()
    {
        (IReadOnlySet<string> withKeys, DateTimeOffset now) = (iam.Keys.ListUsersWithKeys(), iam.Time.GetUtcNow());
        return user => now - user.SignedInAt < IdleAfter || withKeys.Contains(user.Id);
    }

    private ExternalUser Restate(
        IamEdit edit, ExternalUser known, ExternalIdentity identity, DateTimeOffset statedAt, bool isSignIn)
    {
        DateTimeOffset now = iam.Time.GetUtcNow();

        // A stored time in the future comes from a wrong clock, and must not freeze the user's rights.
        bool isOutdated = statedAt < known.StatedAt && known.StatedAt <= now + WebToken.Leeway;
        ExternalUser next = known with
        {
            Identity = isOutdated ? known.Identity : identity,
            SignedInAt = isSignIn && (now - known.SignedInAt).Duration() >= SignInPrecision ? now : known.SignedInAt,
        };

        // A disabled user keeps the names by which it is enabled again.
        return (isSignIn && known.IsDisabled == true) || IamCodec.AreEqual(known, next)
            ? known
            : Put(edit, next with { StatedAt = isOutdated ? known.StatedAt : statedAt, Revision = known.Revision + 1 });
    }

    /// <summary>A full account first drops the users that have been idle longest.</summary>
    private ExternalUser Put(IamEdit edit, ExternalUser user)
    {
        ExternalUser? old = edit.Account.FindById<ExternalUser>(user.Id);
        long growth = IamCodec.Write(user).Length - (old is null ? 0 : IamCodec.Write(old).Length);
        if (edit.Account.ExternalBytes + growth > BytesMax
            || (old is null && edit.Account.Count(user.Kind) >= user.Kind.CountMax))
        {
            Func<ExternalUser, bool> isActive = TestActivity();
            edit.Account.List<ExternalUser>()
                .Where(one => one.Id != user.Id && one.IsDisabled is null && !isActive(one))
                .OrderBy(one => one.SignedInAt).Take(EvictedMax).ToList().ForEach(edit.Remove);
        }

        // The change of a known user may take a right away, so it gets more room.
        return edit.Account.ExternalBytes + growth > (old is null ? BytesMax : 2 * BytesMax)
            ? throw IamErrors.LimitExceeded($"All external users together have at most {BytesMax} bytes.")
            : edit.Put(user);
    }
}
