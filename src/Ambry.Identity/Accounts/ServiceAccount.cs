namespace Ambry.Identity.Accounts;

/// <summary>
/// Makes an access key a MinIO service account: a further key of a user or an account, which the user does not list.
/// Immutable; the properties are the stored format.
/// </summary>
/// <param name="Policy">Narrows the parent's rights, and is read as MinIO reads it; null keeps all of them.</param>
/// <param name="ExpiresAt">Null for never.</param>
internal sealed record ServiceAccount(string Name, string? Policy, DateTimeOffset? ExpiresAt);
