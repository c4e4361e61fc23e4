namespace Ambry.Access;

/// <summary>Why a request is denied: "By" marks an explicit deny, and "NotIn" a missing Allow.</summary>
public enum Denial
{
    None,
    ByIdentityPolicy,
    ByResourcePolicy,
    ByBoundary,
    BySessionPolicy,
    NotInIdentityPolicy,
    NotInResourcePolicy,
    NotInTrustPolicy,
    NotInBoundary,
    NotInSessionPolicy,
    NotInObjectAcl,
    RestrictPublicBuckets,
    IgnorePublicAcls,
    BlockPublicAcls,
    BlockPublicPolicy,

    /// <summary>The request has used up its <see cref="MatchBudget"/>.</summary>
    BudgetExceeded,
}
