using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;

namespace Ambry.Identity.Ldap;

/// <summary>
/// One check of the people who have keys, may have sessions, or are suspended. It gives them their present groups,
/// suspends the absent ones, and deletes those who have stayed away. A person without a certain answer stays as before.
/// Several gateways may check at once. Used once.
/// </summary>
/// <param name="adopts">Whether the entry at a person's DN counts as that person, whatever its lasting id is.</param>
internal sealed class LdapCheck(IamServices iam, LdapDirectory directory, bool adopts = false)
{
    /// <summary>For one connection, whose bytes must suffice for this many people with the most groups.</summary>
    private const int BatchLength = 25;

    private readonly ExternalUsers _users = new(iam);
    private readonly DateTimeOffset _start = iam.Time.GetUtcNow();
    private int _absent;
    private int _withoutExpiry;

    public int Confirmed { get; private set; }

    /// <summary>The people whom this check has suspended.</summary>
    public int Removed { get; private set; }

    public int Resumed { get; private set; }

    public int Deleted { get; private set; }

    public int Unconfirmed { get; private set; }

    /// <summary>The first failure; null if there was none.</summary>
    public string? Fault { get; private set; }

    public async Task RunAsync(CancellationToken token)
    {
        IReadOnlyList<ExternalUser> people = _users.ListChecked();
        try
        {
            foreach (ExternalUser[] batch in people.Chunk(BatchLength))
            {
                DateTimeOffset askedAt = iam.Time.GetUtcNow();
                foreach (var (user, review) in await directory.AskAsync(lookup => Review(lookup, batch), token))
                {
                    await ApplyAsync(user, review, askedAt, token);
                }
            }

            await directory.AskAsync(lookup => lookup.Probe(), token);
            directory.HiddenExpiries = _withoutExpiry;
        }
        catch (IOException fault)
        {
            Fault ??= fault.Message;
        }

        Unconfirmed = people.Count - Confirmed - _absent;
        directory.Metrics.CountChecks("confirmed", Confirmed);
        directory.Metrics.CountChecks("removed", Removed);
        directory.Metrics.CountChecks("resumed", Resumed);
        directory.Metrics.CountChecks("deleted", Deleted);
        directory.Metrics.CountChecks("failed", Unconfirmed);
    }

    private List<(ExternalUser User, LdapReview Review)> Review(LdapLookup lookup, ExternalUser[] batch)
    {
        List<(ExternalUser, LdapReview)> answers = [];
        foreach (ExternalUser user in batch)
        {
            try
            {
                answers.Add((user, lookup.Review(user, adopts)));
            }
            catch (Exception doubt) when (doubt is InvalidDataException or TooManyGroupsException)
            {
                Fault ??= $"{user.Identity.Subject} cannot be checked: {doubt.Message}";
            }
        }

        return answers;
    }

    private async Task ApplyAsync(ExternalUser user, LdapReview review, DateTimeOffset askedAt, CancellationToken token)
    {
        try
        {
            await (review is LdapReview.Present present
                ? ConfirmAsync(user, present, askedAt, token)
                : SuspendAsync(user, (LdapReview.Absent)review, askedAt, token));
        }
        catch (Exception fault) when (fault is QueryException or IOException)
        {
            Fault ??= $"{user.Identity.Subject} cannot be changed: {fault.Message}";
        }
    }

    private async Task ConfirmAsync(
        ExternalUser user, LdapReview.Present present, DateTimeOffset askedAt, CancellationToken token)
    {
        ExternalUser? stored = await _users.ConfirmAsync(user, present.Stated, adopts, askedAt, token);
        if (user.AbsentSince is not null && stored is { AbsentSince: null })
        {
            Log.PersonResumed(iam.Audit, stored.Identity.Subject);
            Resumed++;
        }

        string? doubt = present.Stated.Doubt ?? (stored?.EntryId is { } id && !present.Stated.EntryIds.Contains(id)
            ? $"the lookup account cannot read {id.Split(':')[0]}"
            : null);
        if (doubt is not null)
        {
            Fault ??= $"{user.Identity.Subject} cannot be confirmed: {doubt}";
        }
        else if (present.HidesExpiry)
        {
            _withoutExpiry++;
        }
        else
        {
            Confirmed++;
        }
    }

    private async Task SuspendAsync(
        ExternalUser user, LdapReview.Absent absent, DateTimeOffset askedAt, CancellationToken token)
    {
        ExternalUser? stored = await _users.SuspendAsync(user, absent.Why, absent.EntryIds, _start, askedAt, token);
        if (user.AbsentSince is null && stored?.AbsentSince is not null)
        {
            Log.PersonSuspended(iam.Audit, user.Identity.Subject);
            Removed++;
        }
        else if (stored?.DeletedAt <= askedAt && await _users.TryExpireAsync(stored, token))
        {
            Log.PersonRemoved(iam.Audit, user.Identity.Subject);
            Deleted++;
        }

        _absent++;
    }
}
