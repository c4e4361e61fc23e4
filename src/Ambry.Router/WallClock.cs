namespace Ambry.Router;

/// <summary>Uses the millisecond precision of stored times, so that writers and readers see equal values.</summary>
internal static class WallClock
{
    public static DateTimeOffset TruncateToMilliseconds(this DateTimeOffset value) =>
        DateTimeOffset.FromUnixTimeMilliseconds(value.ToUnixTimeMilliseconds());
}
