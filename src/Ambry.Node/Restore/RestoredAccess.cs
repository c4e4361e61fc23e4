using Ambry.Gateway.Encryption;
using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Metadata;
using Ambry.Metadata.Sites;

namespace Ambry.Node.Restore;

/// <summary>Counts the keys that a restore enables, since a backup lacks later revocations. Not thread safe.</summary>
internal sealed class RestoredAccess
{
    private int _accessKeys;
    private int _masterKeys;

    public bool IsSite { get; private set; }

    public void Count(Setting setting)
    {
        IsSite |= setting.Name == SharedNames.Group;
        if (setting.Name.StartsWith(CredentialRecord.Prefix, StringComparison.Ordinal))
        {
            _accessKeys += CredentialRecord.TryParse(setting.Name, setting.Value) is { IsEnabled: true } ? 1 : 0;
        }
        else if (setting.Name.StartsWith(KmsKey.Prefix, StringComparison.Ordinal))
        {
            _masterKeys += IsEnabledMasterKey(setting) ? 1 : 0;
        }
    }

    public string WarningFor(DateTimeOffset since, bool isCertain = true) =>
        "warning: every revocation "
        + (since > DateTimeOffset.UnixEpoch ? FormattableString.Invariant($"since {since:u} ") : "")
        + $"{(isCertain ? "is" : "may be")} undone: of access keys, "
        + $"accounts, sessions, policies, ACLs and KMS keys. {_accessKeys} access key(s) and {_masterKeys} named KMS "
        + "key(s) are enabled. Review 'ambryctl credential list' and 'ambryctl kms list' before clients connect."
        + (IsSite
            ? " This store is a site: it refuses writes until it has caught up with the other sites. "
                + "Follow 'ambryctl site status'."
            : "");

    private static bool IsEnabledMasterKey(Setting setting)
    {
        try
        {
            return KmsKey.Parse(setting) is { IsEnabled: true, DeleteAt: null, Name: not IKeyService.DefaultKey };
        }
        catch (IOException)
        {
            // A damaged key opens nothing, and must not stop a restore without keys.
            return false;
        }
    }
}
