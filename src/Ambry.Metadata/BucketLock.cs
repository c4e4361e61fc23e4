using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata;

/// <summary>
/// The object lock configuration of a bucket, stored in <see cref="BucketSettings.ObjectLock"/>. The default value has
/// no default retention; otherwise either days or years are set.
/// </summary>
public readonly record struct BucketLock(bool IsCompliance = false, int Days = 0, int Years = 0)
{
    private const byte Version = 1;

    public bool HasDefault => Days > 0 || Years > 0;

    /// <summary>Null for a bucket without object lock.</summary>
    public static BucketLock? Of(BucketRecord bucket)
    {
        if (!bucket.Settings.TryGetValue(BucketSettings.ObjectLock, out var bytes))
        {
            return null;
        }

        var reader = new RecordReader(bytes.Span);
        reader.Version(Version);
        var found = new BucketLock(reader.Bool(), reader.Count(ushort.MaxValue), reader.Count(byte.MaxValue));
        return reader.AtEnd ? found : throw StoredValues.Corrupt("object lock configuration");
    }

    /// <summary>The settings of a bucket that is created with object lock.</summary>
    public static KeyValuePair<string, ReadOnlyMemory<byte>>[] InitialSettings() =>
    [
        new(BucketSettings.ObjectLock, default(BucketLock).Encode()),
        new(BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled)!.Value),
    ];

    /// <summary>Object lock needs versioning enabled, and once a bucket has it, both stay.</summary>
    public static bool AllowsChange(BucketRecord before, BucketRecord after) =>
        after.HasSetting(BucketSettings.ObjectLock)
            ? after.Versioning == VersioningMode.Enabled
            : !before.HasSetting(BucketSettings.ObjectLock);

    public Retention? RetentionFrom(DateTimeOffset now) =>
        HasDefault ? new Retention(IsCompliance, now.AddYears(Years).AddDays(Days)) : null;

    public byte[] Encode()
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Bool(IsCompliance);
        writer.Count(Days, ushort.MaxValue);
        writer.Count(Years, byte.MaxValue);
        return writer.Finish();
    }
}
