using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>The kind of store that a bucket was imported from. Pure.</summary>
public static class BucketSource
{
    public static ReadOnlyMemory<byte> Minio { get; } = "minio"u8.ToArray();

    public static ReadOnlyMemory<byte> Other { get; } = "other"u8.ToArray();

    /// <summary>Releases up to 0.4.0 did not record the kind, so each bucket that they imported counts.</summary>
    public static bool MayBeMinio(BucketRecord bucket) =>
        bucket.Settings.TryGetValue(BucketSettingNames.ImportSource, out var kind)
            ? !kind.Span.SequenceEqual(Other.Span)
            : bucket.HasSetting(BucketSettingNames.Imported);
}
