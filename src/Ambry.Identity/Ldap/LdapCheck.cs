using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Query;

namespace Ambry.Identity.Ldap;

/// <summary>
/// One check of the people who have keys or may have sessions. It gives them their present groups, and removes those
/// who have left. A person without a certain answer stays as before. Several gateways may check at once. Used once.
/// </summary>
internal sealed class LdapCheck(IamServices iam, LdapDirectory directory)
{
    /// <summary>For one connection, whose bytes must suffice for this many people with the most groups.</summary>
    private const int BatchLength = 50;

    private readonly ExternalUsers _users = new(iam);

    public int Confirmed { get; private set; }

    public int Removed { get; private set; }

    public int Unconfirmed { get; private set; }

    /// <summary>The first failure; null if there was none.</summary>
    public string? Fault { get; private set; }

    public async Task RunAsync(CancellationToken token)
    {
        IReadOnlyList<ExternalUser> people = _users.ListActive(ExternalIdentity.Ldap);
        try
        {
            foreach (ExternalUser[] batch in people.Chunk(BatchLength))
            {
                DateTimeOffset askedAt = iam.Time.GetUtcNow();
                foreach (var (user, stated) in await directory.AskAsync(lookup => Review(lookup, batch), token))
                {
                    await ApplyAsync(user, stated, askedAt, token);
                }
            }

            await directory.AskAsync(lookup => lookup.Probe(), token);
        }
        catch (IOException fault)
        {
            Fault ??= fault.Message;
        }

        Unconfirmed = people.Count - Confirmed - Removed;
        directory.Metrics.CountChecks("confirmed", Confirmed);
        directory.Metrics.CountChecks("removed", Removed);
        directory.Metrics.CountChecks("failed", Unconfirmed);
    }

    private List<(ExternalUser User, ExternalIdentity? Stated)> Review(LdapLookup lookup, ExternalUser[] batch)
    {
        List<(ExternalUser, ExternalIdentity?)> answers = [];
        foreach (ExternalUser user in batch)
        {
            try
            {
                answers.Add((user, lookup.Review(user.Identity.Subject, user.Identity.Login)));
            }
            catch (InvalidDataException doubt)
            {
                Fault ??= $"{user.Identity.Subject} cannot be checked: {doubt.Message}";
            }
        }

        return answers;
    }

    private async Task ApplyAsync(
        ExternalUser user, ExternalIdentity? stated, DateTimeOffset askedAt, CancellationToken token)
    {
        try
        {
            if (stated is null)
            {
                iam.Keys.Iam.Outdated.Add(user, askedAt);
                await _users.RemoveAsync(user, token);
                iam.Keys.Iam.Outdated.Settle(user, askedAt);
                Log.PersonRemoved(iam.Audit, user.Identity.Subject);
                Removed++;
                return;
            }

            // The directory may take spellings of a DN as equal that the store keeps apart.
            if (stated.Key != user.Name)
            {
                stated = stated with { Subject = user.Identity.Subject };
            }

            bool isSame = IamCodec.AreEqual(user, user with { Identity = stated });
            if (!isSame)
            {
                await _users.UpdateAsync(stated, askedAt, token);
            }

            iam.Keys.Iam.Outdated.Settle(user, askedAt);
            Confirmed++;
        }
        catch (Exception fault) when (fault is QueryException or IOException)
        {
            Fault ??= $"{user.Identity.Subject} cannot be changed: {fault.Message}";
        }
    }
}
