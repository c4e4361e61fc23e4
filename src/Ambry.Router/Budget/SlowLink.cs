namespace Ambry.Router;

/// <summary>
/// What a content may take on its way beside the time of a small request, before anybody concludes that it stands
/// still. Stateless.
/// </summary>
internal static class SlowLink
{
    /// <summary>256 KiB: a link of some megabytes a second that a dozen transfers share.</summary>
    private const double BytesPerSecond = 256 * 1024;

    public static TimeSpan TimeOf(int bytes) => ReadLatencies.SizeOf(bytes) == ReadSize.Small
        ? TimeSpan.Zero
        : TimeSpan.FromSeconds(bytes / BytesPerSecond);
}
