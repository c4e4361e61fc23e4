using Ambry.Identity.Iam;
using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>A gateway's copy of the accounts, their IAM entities and all access keys. Thread safe.</summary>
internal interface IKeyCache
{
    IamDirectory Iam { get; }

    KeyUseLog Uses { get; }

    /// <summary>The root account's keys that come from this process's configuration and are not stored.</summary>
    IReadOnlyCollection<string> ConfiguredKeys { get; }

    /// <summary>Whether <see cref="ConfiguredKeys"/> has the key.</summary>
    bool IsConfigured(string accessKey);

    /// <summary>Whether this site refuses the key; see <see cref="BlockedKeys"/>.</summary>
    bool IsBlocked(string accessKey);

    /// <summary>A stored key, abridged, even a disabled one; null if the copy has none.</summary>
    CredentialRecord? FindRecord(string accessKey);

    /// <summary>An account's own stored keys, disabled ones too, without users' keys and service accounts.</summary>
    IReadOnlyList<CredentialRecord> ListOwnKeys(string accountId);

    /// <summary>Also returns for how many further keys of any owner the copy has room.</summary>
    /// <param name="userId">Null for the root.</param>
    (int Own, int Free) CountServiceAccounts(string? userId);

    /// <summary>The unique ids of the users that have stored keys.</summary>
    IReadOnlySet<string> ListUsersWithKeys();

    /// <summary>Reloads keys and accounts from the settings.</summary>
    /// <param name="names">The setting names of keys, their blocks and accounts; null for all.</param>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    ValueTask RefreshAsync(ISystemSettings settings, IReadOnlyCollection<string>? names, CancellationToken token);
}
