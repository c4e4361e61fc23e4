using Ambry.Identity.Accounts;
using Ambry.Identity.Ldap;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Iam;

/// <summary>The dependencies of the IAM actions, the access file and the operator's routes. Immutable.</summary>
/// <param name="Audit">Receives one line for each change.</param>
internal sealed record IamServices(
    ISystemSettings Settings, IKeyCache Keys, SecretSeal Seal, TimeProvider Time, ILogger Audit)
{
    public IamStore Store { get; } = new(Settings, Keys.Iam, Time);

    public CredentialService Credentials { get; } = new(Settings, Seal, Time);

    /// <summary>Null unless this process is configured for a directory.</summary>
    public LdapDirectory? Ldap { get; init; }

    public KeyState StateOf(CredentialRecord key) =>
        KeyStates.Of(key, Keys.Iam, Keys.IsBlocked(key.AccessKey), Seal.TryOpen(key) is not null, Time.GetUtcNow());

    /// <summary>Finds an account as an operator names it, even one that was added a moment ago.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public async ValueTask<Account?> FindAccountAsync(string name, CancellationToken token)
    {
        await Keys.RefreshAsync(Settings, [UserRecord.Prefix + name], token);
        return Keys.Iam.FindNamedAccount(name)?.Owner;
    }

    /// <summary>Makes changed access keys effective on this gateway before the caller gets its response.</summary>
    /// <exception cref="IOException">The settings cannot be read just now.</exception>
    public ValueTask RefreshKeysAsync(IEnumerable<string> accessKeys, CancellationToken token) =>
        Keys.RefreshAsync(Settings, [.. accessKeys.Select(key => CredentialRecord.Prefix + key)], token);
}
