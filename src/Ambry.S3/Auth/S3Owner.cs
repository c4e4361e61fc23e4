namespace Ambry.S3.Auth;

/// <summary>A bucket owner as S3 reports it. Immutable.</summary>
/// <param name="Id">The canonical user id, as in Owner elements.</param>
/// <param name="AccountId">The 12 digits that clients send as the expected bucket owner.</param>
public sealed record S3Owner(string Id, string DisplayName, string AccountId)
{
    /// <summary>See <see cref="Access.Principal.AccountGeneration"/>.</summary>
    public int Generation { get; init; }

    /// <summary>Whether <c>x-amz-expected-bucket-owner</c> or a related header names this owner.</summary>
    public bool IsNamed(string expected) => expected == AccountId || expected == Id;
}
