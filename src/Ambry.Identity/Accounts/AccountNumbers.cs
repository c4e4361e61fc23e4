using System.Text;
using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>
/// Reserves account numbers for users. Each number names a setting, so concurrently added users cannot get the same
/// one. Users from earlier releases have no such setting and are found by their records. Stateless; thread safe.
/// </summary>
internal sealed class AccountNumbers(ISystemSettings settings)
{
    private const string Prefix = "account/";
    private const int Length = 12;

    /// <summary>
    /// All numbers that identify a user: the account id, and the user id if it looks like an account id.
    /// </summary>
    public static IEnumerable<string> Of(UserRecord user) =>
        user.Id != user.AccountId && user.Id.Length == Length && user.Id.All(char.IsAsciiDigit)
            ? [user.AccountId, user.Id]
            : [user.AccountId];

    /// <summary>
    /// Reserves a number; PreconditionFailed when another user has it. A reservation without a user record can be taken
    /// over, which a concurrent creation detects with <see cref="IsOwnAsync"/>.
    /// </summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<MetadataError> TakeAsync(string number, string userId, CancellationToken token)
    {
        byte[] owner = Encoding.UTF8.GetBytes(userId);
        SettingResult taken = await settings.PutAsync(Prefix + number, owner, 0, token);
        if (taken.Error != MetadataError.PreconditionFailed
            || await settings.FindAsync(Prefix + number, token) is not { } present
            || await settings.FindAsync(UserRecord.Prefix + OwnerOf(present), token) is not null)
        {
            return taken.Error;
        }

        return (await settings.PutAsync(Prefix + number, owner, present.Version, token)).Error;
    }

    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<bool> IsOwnAsync(string number, string userId, CancellationToken token) =>
        await settings.FindAsync(Prefix + number, token) is { } present && OwnerOf(present) == userId;

    /// <summary>Releases a number unless it belongs to another user.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask FreeAsync(string number, string userId, CancellationToken token)
    {
        if (await settings.FindAsync(Prefix + number, token) is { } present && OwnerOf(present) == userId)
        {
            await settings.DeleteAsync(Prefix + number, present.Version, token);
        }
    }

    private static string OwnerOf(Setting number) => Encoding.UTF8.GetString(number.Value.Span);
}
