using Ambry.Metadata;
using Ambry.Sites.Group;

namespace Ambry.Sites.Wire;

/// <summary>The buckets and shared settings that have changed at a site, as they were at one moment.</summary>
/// <param name="IsWhole">Whether the lists have all that exist, instead of the changes.</param>
/// <param name="IsDeciding">Whether the site is the primary, and has not been restored since it became that.</param>
internal sealed record ControlPage(
    SiteGroup Group,
    ulong Position,
    bool IsWhole,
    bool IsDeciding,
    bool IsRestoring,
    IReadOnlyList<BucketEntry> Buckets,
    IReadOnlyList<SettingEntry> Settings)
{
    /// <summary>The caller's versions, buckets and settings that the site has failed to copy, or has skipped.</summary>
    public long Uncopied { get; init; }

    /// <summary>Whether the caller lacks changes that are older than <see cref="SiteOptions.LagMax"/>.</summary>
    public bool IsAhead { get; init; }

    /// <summary>The amount of the caller's first copy, while the site is its source.</summary>
    public Usage? FirstCopy { get; init; }
}

/// <param name="Since">Null asks for all.</param>
/// <param name="OfAll">False asks only for buckets and master keys.</param>
/// <param name="Group">The caller's. It brings a new address to a site that can no longer reach the caller.</param>
internal sealed record ControlRequest(ulong? Since, bool OfAll, SiteGroup? Group = null);

/// <param name="State">Null for a bucket that is gone.</param>
internal sealed record BucketEntry(string Name, BucketState? State);

internal sealed record BucketState(
    long Created, string Creator, string Region, IReadOnlyDictionary<string, byte[]> Settings)
{
    public static BucketState Of(BucketSeed seed) => new(
        seed.CreatedAt.ToUnixTimeMilliseconds(),
        seed.Owner,
        seed.Region,
        seed.Settings.Where(one => Metadata.Sites.SharedNames.IsOfBucket(one.Key))
            .ToDictionary(one => one.Key, one => one.Value.ToArray()));

    public static BucketState Of(BucketRecord bucket) => Of(
        new BucketSeed(bucket.Name, bucket.Creator, bucket.Region, 0, bucket.CreatedAt) { Settings = bucket.Settings });

    public BucketSeed ToSeed(string name)
    {
        var seed = new BucketSeed(name, Creator, Region, 0, DateTimeOffset.FromUnixTimeMilliseconds(Created));
        var values = Settings.Select(one => KeyValuePair.Create(one.Key, (ReadOnlyMemory<byte>)one.Value));
        return seed with { Settings = seed.Settings.AddRange(values) };
    }
}

/// <param name="Value">In its portable form; null for a setting that is gone.</param>
internal sealed record SettingEntry(string Name, byte[]? Value);

/// <summary>A change that a site forwards to the primary.</summary>
/// <param name="Name">Of the setting, or of the new bucket.</param>
/// <param name="Expected">The SHA-256 of the present portable value; empty for none; null for no condition.</param>
internal sealed record ControlChange(
    ChangeKind Kind,
    string Name,
    byte[]? Value = null,
    byte[]? Expected = null,
    BucketKey? Bucket = null,
    BucketState? Created = null);

internal enum ChangeKind
{
    Setting,
    CreateBucket,
    BucketSetting,
    DeleteBucket,
}

internal sealed record ChangeReply(MetadataError Error, ControlMark After);

/// <summary>A position in the journal of the primary site of an epoch.</summary>
internal sealed record ControlMark(long Epoch, int Primary, ulong Position)
{
    public bool Covers(ControlMark other) =>
        (Epoch, Primary) == (other.Epoch, other.Primary) && Position >= other.Position;
}

/// <param name="Attempt">Identifies the deletion that holds or keeps the bucket.</param>
internal sealed record BucketRequest(BucketKey Bucket, BucketStep Step, Guid Attempt = default);

/// <summary>What the primary asks of the other sites before it deletes or locks a bucket.</summary>
internal enum BucketStep
{
    IsEmpty,
    IsVersioned,
    Delete,

    /// <summary>Ends a hold, and the pause in which a site without the bucket does not create it.</summary>
    Keep,

    /// <summary>Stops the writes to the bucket, and returns whether it is empty.</summary>
    Hold,

    /// <summary>A site with a hold asks the primary whether the deletion has failed.</summary>
    IsKept,
}

internal sealed record JoinRequest(string Name, string Secret, string Address);

internal sealed record JoinReply(SiteGroup Group, int Number);
