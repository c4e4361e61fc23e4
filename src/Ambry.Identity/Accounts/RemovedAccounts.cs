using System.Globalization;
using System.Text;
using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>
/// Keeps a tombstone for the id and the number of each removed account, so that a later account with either name gets
/// a higher generation; see ADR 0051. Stateless; thread safe.
/// </summary>
internal sealed class RemovedAccounts(ISystemSettings settings)
{
    private const string Prefix = "removed-account/";

    /// <summary>Call it before the account's record is deleted.</summary>
    public async ValueTask<MetadataError> AddAsync(UserRecord user, CancellationToken token)
    {
        byte[] value = Encoding.UTF8.GetBytes(user.Generation.ToString(CultureInfo.InvariantCulture));
        foreach (string name in NamesOf(user))
        {
            if (await settings.PutAsync(name, value, null, token) is { Error: not MetadataError.None } failed)
            {
                return failed.Error;
            }
        }

        return MetadataError.None;
    }

    /// <summary>The generation for a new account; 0 if no removed one had its id or number.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<int> NextGenerationAsync(UserRecord user, CancellationToken token)
    {
        int next = 0;
        foreach (string name in NamesOf(user))
        {
            if (await settings.FindAsync(name, token) is { } tombstone)
            {
                next = Math.Max(next, int.Parse(tombstone.Value.Span, CultureInfo.InvariantCulture) + 1);
            }
        }

        return next;
    }

    private static string[] NamesOf(UserRecord user) => [Prefix + user.Id, Prefix + user.AccountId];
}
