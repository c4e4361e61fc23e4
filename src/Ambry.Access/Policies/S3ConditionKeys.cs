using System.Collections.Frozen;

namespace Ambry.Access.Policies;

/// <summary>
/// The condition keys that a bucket policy may use, and the actions that have them. A misspelt key is rejected,
/// because it would silently disable its statement. Immutable.
/// </summary>
internal static class S3ConditionKeys
{
    /// <summary>Includes AWS's keys for networks and organizations, which no request to this store has.</summary>
    private const string Global = """
        CalledVia CalledViaFirst CalledViaLast CurrentTime EpochTime FederatedProvider MultiFactorAuthAge
        MultiFactorAuthPresent PrincipalAccount PrincipalArn PrincipalIsAWSService PrincipalOrgID PrincipalOrgPaths
        PrincipalServiceName PrincipalServiceNamesList PrincipalTag/ PrincipalType Referer RequestedRegion RequestTag/
        ResourceAccount ResourceOrgID ResourceOrgPaths ResourceTag/ SecureTransport SourceAccount SourceArn
        SourceIdentity SourceIp SourceOrgID SourceOrgPaths SourceOwner SourceVpc SourceVpce TagKeys TokenIssueTime
        UserAgent userid username ViaAWSService VpcSourceIp
        """;

    private static readonly (string Keys, string Actions)[] Rows =
    [
        ("ResourceAccount TlsVersion authType signatureAge signatureversion x-amz-content-sha256", "*"),
        ("DataAccessPointArn DataAccessPointAccount AccessPointNetworkOrigin", "*"),
        ("prefix", "ListBucket ListBucketVersions Listen*"),
        ("delimiter max-keys", "ListBucket ListBucketVersions"),
        ("ExistingObjectTag/", "GetObject GetObjectVersion *Object*Acl *Object*Tagging Get*Attributes UpdateObject*"),
        ("versionid", "*ObjectVersion*"),
        ("if-match", "PutObject DeleteObject"),
        ("if-none-match ObjectCreationOperation x-amz-copy-source x-amz-metadata-directive", "PutObject"),
        ("x-amz-website-redirect-location", "PutObject"),
        ("x-amz-storage-class", "PutObject PutObject*Acl"),
        ("x-amz-acl x-amz-grant-read x-amz-grant-write x-amz-grant-full-control", "PutObject Put*Acl CreateBucket"),
        ("x-amz-grant-read-acp x-amz-grant-write-acp", "PutObject Put*Acl CreateBucket"),
        ("x-amz-server-side-encryption", "PutObject ReplicateObject UpdateObjectEncryption"),
        ("x-amz-server-side-encryption-aws-kms-key-id", "PutObject ReplicateObject UpdateObjectEncryption"),
        ("x-amz-server-side-encryption-customer-algorithm", "PutObject ReplicateObject"),
        ("object-lock-mode object-lock-retain-until-date", "PutObject PutObjectRetention Bypass*"),
        ("object-lock-remaining-retention-days", "PutObject PutObjectRetention Bypass*"),
        ("object-lock-legal-hold", "PutObject PutObjectLegalHold Bypass*"),
        ("RequestObjectTag/ RequestObjectTagKeys", "PutObject PutObject*Tagging"),
        ("locationconstraint x-amz-object-ownership x-amz-bucket-namespace", "CreateBucket"),
        ("InventoryAccessibleOptionalFields", "PutInventoryConfiguration"),
    ];

    private static readonly FrozenSet<string> GlobalKeys = S3Actions.Split("aws:", Global).ToFrozenSet();

    private static readonly FrozenDictionary<string, ActionSet> ActionsByKey = (
        from row in Rows
        let actions = new ActionSet([.. S3Actions.Split("s3:", row.Actions)], isNegated: false)
        from key in S3Actions.Split("s3:", row.Keys)
        select KeyValuePair.Create(key, actions)).ToFrozenDictionary();

    /// <summary>Keys with other prefixes are the claims of identity providers, which cannot be listed.</summary>
    public static bool IsKnown(ConditionKey key) => key.Name.Split(':')[0] switch
    {
        "aws" => GlobalKeys.Contains(key.Name),
        "s3" => ActionsByKey.ContainsKey(key.Name),
        _ => true,
    };

    public static ActionSet? ActionsOf(string key) => ActionsByKey.GetValueOrDefault(key);
}
