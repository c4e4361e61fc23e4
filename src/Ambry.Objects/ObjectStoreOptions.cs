namespace Ambry.Objects;

/// <summary>How the object store writes.</summary>
public sealed class ObjectStoreOptions
{
    /// <summary>
    /// The time limit for a put or part from first byte to commit. Every blob records this deadline, and the garbage
    /// scan skips it until then. 12 hours allow the largest request body, 5 GiB, at 1 Mbit/s. Must be at least some
    /// minutes.
    /// </summary>
    public TimeSpan PutDurationMax { get; set; } = TimeSpan.FromHours(12);
}
