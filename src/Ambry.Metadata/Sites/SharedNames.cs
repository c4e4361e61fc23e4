namespace Ambry.Metadata.Sites;

/// <summary>The settings that the primary site decides for all sites. Pure.</summary>
public static class SharedNames
{
    /// <summary>The setting that exists once the store is a site of a group.</summary>
    public const string Group = "site/group";

    /// <summary>Followed by the name and the creation time of a bucket that the group has deleted.</summary>
    public const string DeletedBucketPrefix = "site/deleted/";

    /// <summary>A bucket with this setting accepts no version, because the group is deciding its deletion.</summary>
    public const string DeletionHold = "deletion-hold";

    /// <summary>A bucket setting at the primary, followed by the number of a site that has never received it.</summary>
    public const string UnsentPrefix = "unsent/";

    public const string MasterKeyPrefix = "kms/";

    /// <summary>Every site adds the versions of its own key ring to it, also during a cut.</summary>
    public const string DefaultMasterKey = MasterKeyPrefix + "aws/s3";

    public const string IamHeadPrefix = "iam/head/";

    /// <summary>In the order in which a site applies them: an account's entities precede its head.</summary>
    public static IReadOnlyList<string> Prefixes { get; } =
    [
        MasterKeyPrefix, DeletedBucketPrefix, "removed-account/", "account/", "user/", "public-access-block/",
        "iam/entity/", IamHeadPrefix, "credential/", "sts/",
    ];

    /// <summary>The record that the group has deleted a master key. No bucket has a colon in its name.</summary>
    public static string DeletionOfKey(string setting) =>
        $"{DeletedBucketPrefix}kms:{setting[MasterKeyPrefix.Length..]}";

    /// <summary>Returns the index of a setting's prefix, or -1 for a setting of one site.</summary>
    public static int RankOf(string setting)
    {
        int rank = Prefixes.Count - 1;
        while (rank >= 0 && !setting.StartsWith(Prefixes[rank], StringComparison.Ordinal))
        {
            rank--;
        }

        return rank;
    }

    /// <summary>Rules that name targets, the marks of imports, holds and tiers belong to one site.</summary>
    public static bool IsOfBucket(string setting) => setting is not (
        BucketSettings.Notification or "replication" or "replica-writers" or "import" or "fallback" or DeletionHold
        or "tier") && !setting.StartsWith(UnsentPrefix, StringComparison.Ordinal);
}
