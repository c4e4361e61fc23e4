namespace Ambry.Access;

/// <summary>S3's switches against public access. The numbers are stored.</summary>
[Flags]
public enum PublicAccessBlock
{
    None = 0,

    /// <summary>Rejects requests that store a public ACL.</summary>
    BlockPublicAcls = 1,

    /// <summary>Stored public grants have no effect.</summary>
    IgnorePublicAcls = 2,

    /// <summary>Rejects requests that store a public policy.</summary>
    BlockPublicPolicy = 4,

    /// <summary>Only the owner's account has access to a bucket with a public policy.</summary>
    RestrictPublicBuckets = 8,

    All = BlockPublicAcls | IgnorePublicAcls | BlockPublicPolicy | RestrictPublicBuckets,
}
