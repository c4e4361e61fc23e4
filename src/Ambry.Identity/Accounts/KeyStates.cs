using System.Text.Json;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.Accounts;

/// <summary>The one decision on a stored key's state, for authentication and for every report. Pure.</summary>
internal static class KeyStates
{
    public static KeyState Of(
        CredentialRecord key, IamDirectory iam, bool isBlocked, bool hasSecret, DateTimeOffset now)
    {
        IamAccount? account = iam.FindAccount(key.UserId ?? iam.Root.Id);
        IamIdentity? user = key.IamUserId is { } id ? account?.FindUser(id) : null;
        bool hasUser = key.IamUserId is null
            || (user is not null && key.Service is not null)
            || (user is IamUser local && local.AccessKeys.Contains(key.AccessKey));
        return !key.IsEnabled ? KeyState.Disabled
            : account is null || !hasUser ? KeyState.OwnerDeleted
            : OfOwner(iam, account.Owner.Id, user) is not KeyState.Enabled and var locked ? locked
            : isBlocked ? KeyState.Blocked
            : !hasSecret ? KeyState.Unreadable
            : account.ExpiryOf(user, key.Service) <= now ? KeyState.Expired
            : KeyState.Enabled;
    }

    /// <summary>The state that all keys and sessions of an identity share.</summary>
    /// <param name="user">Null for the account itself, or for one of its roles.</param>
    public static KeyState OfOwner(IamDirectory iam, string accountId, IamIdentity? user) =>
        iam.IsDisabled(accountId) ? KeyState.AccountDisabled
        : user is { IsDisabled: true } ? KeyState.UserDisabled
        : user is ExternalUser { AbsentSince: not null } ? KeyState.Suspended
        : user is ExternalUser { Identity: var identity } && iam.FindAccount(accountId)?.ProviderOf(identity) is null
            ? KeyState.ProviderMissing
        : user is ExternalUser external && iam.Outdated.Contains(external) ? KeyState.Outdated
        : KeyState.Enabled;

    /// <summary>The name in responses and tables, such as "user-disabled".</summary>
    public static string ToWord(this KeyState state) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{state}");

    /// <summary>The clause that follows "denied"; null for an enabled key.</summary>
    public static string? ToCause(this KeyState state) => state switch
    {
        KeyState.Disabled => "because the access key is disabled",
        KeyState.OwnerDeleted => "because the access key's owner is deleted",
        KeyState.AccountDisabled => "because the account is disabled",
        KeyState.UserDisabled => "because the user is disabled",
        KeyState.Suspended => "because the user is absent from the directory, or disabled there",
        KeyState.ProviderMissing => "because this gateway's configuration lacks the user's identity provider",
        KeyState.Outdated => "because the user has lost rights at its provider, which cannot be stored now",
        KeyState.Blocked => "because this site blocks the access key",
        KeyState.Unreadable => "because this gateway cannot unseal the access key's secret",
        KeyState.Expired => "because the access key has expired",
        _ => null,
    };
}
