namespace Ambry.Identity.Accounts;

/// <summary>Whether an access key signs requests, and otherwise the first of its reasons in this order.</summary>
internal enum KeyState
{
    Enabled,

    /// <summary>The key itself is disabled.</summary>
    Disabled,

    /// <summary>Its account or user is gone, or the user does not list it.</summary>
    OwnerDeleted,

    AccountDisabled,

    UserDisabled,

    /// <summary>The directory does not show its external user; see <see cref="External.Absence"/>.</summary>
    Suspended,

    /// <summary>This process's configuration lacks the provider of its external user.</summary>
    ProviderMissing,

    /// <summary>See <see cref="External.OutdatedUsers"/>.</summary>
    Outdated,

    /// <summary>See <see cref="BlockedKeys"/>.</summary>
    Blocked,

    /// <summary>This process cannot unseal its secret.</summary>
    Unreadable,

    Expired,
}
