namespace Ambry.Identity.Accounts;

/// <summary>A request that an access key signed correctly, whether it was allowed or not.</summary>
/// <param name="Service">"s3", "iam" or "sts".</param>
internal sealed record KeyUse(DateTimeOffset At, string Service, string Region)
{
    /// <summary>The later use of a key. One from before its creation belongs to a deleted key of that name.</summary>
    public static KeyUse? LatestOf(CredentialRecord key, KeyUse? stored, KeyUse? pending) =>
        (pending is null || stored?.At > pending.At ? stored : pending) is { } use && use.At >= key.CreatedAt
            ? use
            : null;
}
