namespace Ambry.Store.Records;

/// <summary>
/// Encodes in a DELETE the expiry that an undelete restores. Most DELETEs carry none, which is stored as
/// <see cref="UnixMillis.Never"/>, so "never expires" is stored as the maximum time instead.
/// </summary>
internal static class TombstoneExpiry
{
    /// <summary>The DELETE carries no expiry; that of the earlier records applies.</summary>
    public const long Unsaid = UnixMillis.Never;

    private static readonly long Permanent = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Encodes an expiry, which may be "never", for a DELETE.</summary>
    public static long Encode(long expiresAtMillis) =>
        expiresAtMillis == UnixMillis.Never ? Permanent : expiresAtMillis;

    /// <summary>Decodes a DELETE's expiry, which may be "never". Returns null if it carries none.</summary>
    public static long? Decode(long tombstoneMillis) => tombstoneMillis == Unsaid
        ? null
        : tombstoneMillis == Permanent ? UnixMillis.Never : tombstoneMillis;
}
