using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Oidc;

namespace Ambry.Identity.External;

/// <summary>Applies a provider's statements to the external users of one transaction. Not thread safe.</summary>
/// <param name="testActivity">Tells the users that a full account must keep.</param>
internal sealed class ExternalEdits(IamEdit edit, DateTimeOffset now, Func<Func<ExternalUser, bool>> testActivity)
{
    private const int EvictedMax = 50;

    private static readonly TimeSpan SignInPrecision = TimeSpan.FromHours(1);

    /// <summary>Finds the user that a statement is about, also under an earlier DN or client id.</summary>
    public static ExternalUser? Match(IamAccount account, ExternalIdentity stated) =>
        account.Find<ExternalUser>(stated.Key) is { } named && named.MayBeEntry(stated.EntryIds) ? named
        : stated.IsLdap
            ? account.List<ExternalUser>().FirstOrDefault(user => stated.EntryIds.Contains(user.EntryId))
        : stated.PolicyNames is [] ? null
        : account.List<ExternalUser>().FirstOrDefault(user => user.Identity is { PolicyNames: not [] } old
            && (old.Issuer, old.Subject) == (stated.Issuer, stated.Subject) && account.ProviderOf(old) is null);

    /// <inheritdoc cref="ExternalUsers.AdmitAsync"/>
    public ExternalUser? Admit(ExternalIdentity stated, DateTimeOffset statedAt)
    {
        if (Match(edit.Account, stated) is not { } known)
        {
            return edit.Account.PolicyIdsOf(stated).Any()
                ? Put(TakeName(ExternalUsers.Create(stated, now) with { StatedAt = statedAt }))
                : null;
        }

        // A disabled user keeps the names by which it is enabled again.
        if (known.IsDisabled == true)
        {
            return known;
        }

        if (PolicyClaims.IsSilent(stated, known.Identity))
        {
            bool isNews = stated.PolicyClaim == ClaimState.Overage && !known.HasOverage && !IsOutdated(known, statedAt);
            return isNews ? Put(known.WithOverage(true) with { Revision = known.Revision + 1 }) : known;
        }

        bool isLater = (now - known.SignedInAt).Duration() >= SignInPrecision;
        ExternalUser next = IsOutdated(known, statedAt) ? known : Restate(known, stated);
        return Store(known, isLater ? next with { SignedInAt = now } : next, statedAt);
    }

    /// <summary>Takes the directory's answer about a known user, whatever id the entry has.</summary>
    public ExternalUser Confirm(ExternalUser known, ExternalIdentity stated, DateTimeOffset statedAt) =>
        IsOutdated(known, statedAt) ? known : Store(known, Restate(known, stated), statedAt);

    /// <param name="entryIds">Those of the user's disabled entry, by which it can return.</param>
    /// <param name="since">The start of the check, which all its absent people share.</param>
    public ExternalUser Suspend(
        ExternalUser known, Absence why, IReadOnlyList<string> entryIds, DateTimeOffset since, DateTimeOffset statedAt)
    {
        ExternalUser next = known is { EntryId: null, AbsentSince: null } ? known.WithEntry(entryIds) : known;
        return IsOutdated(known, statedAt) ? known : Store(known, next.WithAbsence(why, since), statedAt);
    }

    /// <summary>A stored time in the future comes from a wrong clock, and must not freeze the user's rights.</summary>
    private bool IsOutdated(ExternalUser known, DateTimeOffset statedAt) =>
        statedAt < known.StatedAt && known.StatedAt <= now + WebToken.Leeway;

    private ExternalUser Restate(ExternalUser known, ExternalIdentity stated)
    {
        ExternalUser next = known.WithEntry(stated.EntryIds).WithOverage(false) with { Identity = stated };
        return TakeName(stated.Doubt is null ? next.WithoutAbsence() : next);
    }

    private ExternalUser Store(ExternalUser known, ExternalUser next, DateTimeOffset statedAt) =>
        IamCodec.AreEqual(known, next) ? known : Put(next with
        {
            StatedAt = IsOutdated(known, statedAt) ? known.StatedAt : statedAt,
            Revision = known.Revision + 1,
        });

    /// <summary>
    /// Gives a user the name under which sign-ins find it. Another entry's user gives way, and is suspended until the
    /// directory shows where it is.
    /// </summary>
    private ExternalUser TakeName(ExternalUser user)
    {
        if (edit.Account.Find<ExternalUser>(user.Identity.Key) is { } other && other.Id != user.Id)
        {
            if (other.AbsentSince is null && other.EntryId == user.EntryId)
            {
                return user;
            }

            edit.Put(other.WithAbsence(other.Absence ?? Absence.Replaced, now) with
            {
                Name = ExternalIdentity.KeyOf("former", other.Id),
                Revision = other.Revision + 1,
            });
        }

        return user with { Name = user.Identity.Key };
    }

    /// <summary>A full account first drops the users that have been idle longest.</summary>
    private ExternalUser Put(ExternalUser user)
    {
        ExternalUser? old = edit.Account.FindById<ExternalUser>(user.Id);
        long growth = IamCodec.Write(user).Length - (old is null ? 0 : IamCodec.Write(old).Length);
        if (edit.Account.ExternalBytes + growth > ExternalUsers.BytesMax
            || (old is null && edit.Account.Count(user.Kind) >= user.Kind.CountMax))
        {
            Func<ExternalUser, bool> isActive = testActivity();
            edit.Account.List<ExternalUser>()
                .Where(one => one.Id != user.Id && one.IsDisabled is null && !isActive(one))
                .OrderBy(one => one.SignedInAt).Take(EvictedMax).ToList().ForEach(edit.Remove);
        }

        // The change of a known user may take a right away, so it gets more room.
        return edit.Account.ExternalBytes + growth > (old is null ? 1 : 2) * ExternalUsers.BytesMax
            ? throw IamErrors.LimitExceeded($"All external users together have at most {ExternalUsers.BytesMax} bytes.")
            : edit.Put(user);
    }
}
