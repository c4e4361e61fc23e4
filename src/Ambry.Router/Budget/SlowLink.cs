namespace Ambry.Router;

/// <summary>
/// The extra time, beyond that of a small request, that a content transfer gets before it counts as stalled. Stateless.
/// </summary>
internal static class SlowLink
{
    /// <summary>256 KiB: a link of some megabytes a second that a dozen transfers share.</summary>
    private const double BytesPerSecond = 256 * 1024;

    public static TimeSpan TimeOf(int bytes) => ReadLatencies.SizeOf(bytes) == ReadSize.Small
        ? TimeSpan.Zero
        : TimeSpan.FromSeconds(bytes / BytesPerSecond);
}
