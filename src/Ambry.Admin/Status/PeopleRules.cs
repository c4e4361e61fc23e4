using Ambry.Admin.Api;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Admin.Status;

/// <summary>Names the people of LDAP and OIDC whose keys are suspended or unconfirmed. Stateless.</summary>
internal static class PeopleRules
{
    /// <summary>Covers a long weekend. After that, a note names the people until they are deleted.</summary>
    private static readonly TimeSpan WarningLife = TimeSpan.FromDays(4);

    public static IEnumerable<StatusFinding> Check(IamServices? iam)
    {
        if (iam is null)
        {
            yield break;
        }

        if (FindMassLoss(iam) is { } loss)
        {
            yield return new(
                StatusSummary.Attention,
                "peopleSuspended",
                loss,
                "If they have not left, repair the directory or the lookup account's rights. Their keys then resume.",
                "ldap.md#people-who-leave");
        }

        if (ListWithKeys(iam).Where(user => user.HasOverage).ToArray() is [_, ..] unknown)
        {
            yield return new(
                StatusSummary.Attention,
                "claimUnknown",
                Findings.Clip($"The newest token had too many groups to name them, so the keys of the {Name(unknown)} "
                    + "keep unconfirmed policies."),
                "Let the provider send only the application's groups, and let them sign in. Or lock them out.",
                "oidc.md#external-users");
        }
    }

    public static ValueTask<string[]> FindNotesAsync(ProcessView view, CancellationToken token) =>
        new(view.Node.Iam is { } iam ? [.. ListNotes(iam)] : []);

    /// <summary>What a check of the directory leaves to its operator.</summary>
    public static IEnumerable<string> ListNotes(IamServices iam)
    {
        ExternalUser[] suspended = [.. ListWithKeys(iam).Where(user => user.AbsentSince is not null)];
        if (suspended.Min(user => user.DeletedAt) is { } first)
        {
            yield return $"The keys of the {Name(suspended.Where(user => user.DeletedAt is not null))} are suspended. "
                + $"The first are deleted on {first.UtcDateTime:yyyy-MM-dd}, unless the directory shows them again.";
        }

        if (suspended.Where(user => user.Absence is Absence.Replaced or Absence.Unproven).ToArray() is [_, ..] others)
        {
            yield return $"The directory has an entry at the DN of the suspended {Name(others)}, with another lasting "
                + "id or none. If it was only rebuilt, `ambryctl ldap check --adopt` resumes their keys.";
        }

        if (suspended.Where(user => user.Absence is Absence.Unsearched).ToArray() is [_, ..] unsearched)
        {
            yield return $"The keys of the {Name(unsearched)} are suspended and not deleted, because the directory "
                + "hides the lasting ids, or refuses a search for them.";
        }

        if (iam.Ldap?.HiddenExpiries is > 0 and var count)
        {
            yield return $"The directory hides accountExpires of {count} of its people, as the global catalog does. "
                + "Their keys work after their account has expired. Disable leavers, or name a domain controller.";
        }
    }

    /// <summary>Null unless one recent check has suspended half of all people, or at least ten and a tenth.</summary>
    public static string? FindMassLoss(IamServices iam)
    {
        IReadOnlyList<ExternalUser> all = new ExternalUsers(iam).ListChecked();
        DateTimeOffset now = iam.Time.GetUtcNow();

        // Several gateways may share one loss, so the checks of ten minutes count as one.
        DateTimeOffset[] times =
        [
            .. all.Select(user => user.AbsentSince).OfType<DateTimeOffset>()
                .Where(at => now - at < WarningLife).Order(),
        ];
        (int most, int first) = (0, 0);
        for (int last = 0; last < times.Length; last++)
        {
            while (times[last] - times[first] > TimeSpan.FromMinutes(10))
            {
                first++;
            }

            most = Math.Max(most, last - first + 1);
        }

        return most > 1 && (2 * most >= all.Count || (most >= 10 && 10 * most >= all.Count))
            ? $"The directory has lost {most} of the store's {all.Count} people at once, and their keys are suspended."
            : null;
    }

    private static IEnumerable<ExternalUser> ListWithKeys(IamServices iam)
    {
        IamAccount? root = iam.Keys.Iam.FindAccount(iam.Keys.Iam.Root.Id);
        ExternalUser[] marked =
            [.. root?.List<ExternalUser>().Where(user => user.AbsentSince is not null || user.HasOverage) ?? []];
        IReadOnlySet<string>? withKeys = marked is [] ? null : iam.Keys.ListUsersWithKeys();
        return marked.Where(user => user.IsDisabled is null && withKeys!.Contains(user.Id));
    }

    private static string Name(IEnumerable<ExternalUser> users) =>
        Findings.Name("user", users.Select(user => user.Identity.FullName).Order(StringComparer.Ordinal));
}
