using System.Globalization;
using System.Text;

namespace Ambry.Metadata.Undo;

/// <summary>The store's setting of undo. A store without it keeps nothing. Immutable.</summary>
/// <param name="Since">From this time on, every removal has made a row. Null while undo is paused.</param>
/// <param name="Retention">The shortest one that a data node is configured with.</param>
/// <param name="Affordable">The retention that the fullest disk can afford; null for any.</param>
public sealed record UndoPolicy(DateTimeOffset? Since, TimeSpan Retention, TimeSpan? Affordable = null)
{
    public const string SettingName = "undo";

    /// <summary>The bucket setting with the bucket's own retention, in seconds and decimal digits.</summary>
    public const string BucketSetting = "undo-retention";

    /// <summary>The least retention of a bucket. Most running reads of a deleted object end within it.</summary>
    private const int ReadSeconds = 60;

    public static byte[] ToBucketSetting(TimeSpan retention) =>
        Encoding.ASCII.GetBytes(((long)retention.TotalSeconds).ToString(CultureInfo.InvariantCulture));

    /// <summary>The retention of a bucket while the disks have room. A store without one grants none.</summary>
    public TimeSpan RetentionOf(BucketRecord? bucket) =>
        Retention > TimeSpan.Zero && bucket is not null && bucket.Settings.TryGetValue(BucketSetting, out var own)
        && uint.TryParse(own.Span, CultureInfo.InvariantCulture, out uint seconds)
            ? TimeSpan.FromSeconds(Math.Max(seconds, Math.Min(ReadSeconds, Retention.TotalSeconds)))
            : Retention;
}
