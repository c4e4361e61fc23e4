namespace Ambry.Sites.Wire;

/// <summary>The result of a peer's last reply to this process. Immutable.</summary>
/// <param name="Header">Null if the peer runs an earlier release.</param>
/// <param name="Skew">How far the peer's clock is ahead of this process's; null if it is unknown.</param>
internal sealed record PeerContact(SiteHeader? Header, TimeSpan? Skew)
{
    /// <summary>
    /// The peer has read its clock at some time during the call, so a reply only bounds the skew. The estimate moves
    /// as little as those bounds demand, and a slow call never counts as a wrong clock.
    /// </summary>
    public static PeerContact After(PeerContact? last, SiteHeader? header, DateTimeOffset now, TimeSpan duration)
    {
        if (header is null)
        {
            return new PeerContact(null, null);
        }

        long least = (header.Time - now).Ticks;
        return new(header, TimeSpan.FromTicks(Math.Clamp(last?.Skew?.Ticks ?? 0, least, least + duration.Ticks)));
    }
}
