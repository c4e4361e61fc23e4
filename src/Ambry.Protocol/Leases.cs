namespace Ambry.Protocol;

/// <summary>The one rule of all leases on background work. Each kind of work stores its own. Pure.</summary>
public static class Leases
{
    /// <summary>Whether a lease keeps others away. One that ends far in the future comes from a wrong clock.</summary>
    public static bool IsHeld(DateTimeOffset? end, TimeSpan length, DateTimeOffset now) =>
        end > now && end < now + (2 * length);
}
