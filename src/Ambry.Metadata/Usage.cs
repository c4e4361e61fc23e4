namespace Ambry.Metadata;

/// <summary>An amount of stored data, or a change of it.</summary>
/// <param name="Bytes">The sizes of object versions and of the parts of unfinished uploads.</param>
/// <param name="Objects">Object versions, without delete markers.</param>
public readonly record struct Usage(long Bytes, long Objects)
{
    internal static Usage Unlimited => new(long.MaxValue, long.MaxValue);

    /// <summary>The amounts that a change adds.</summary>
    internal Usage Growth => new(Math.Max(Bytes, 0), Math.Max(Objects, 0));

    public static Usage operator +(Usage left, Usage right) =>
        new(left.Bytes + right.Bytes, left.Objects + right.Objects);

    public static Usage operator -(Usage left, Usage right) =>
        new(left.Bytes - right.Bytes, left.Objects - right.Objects);

    public static Usage operator -(Usage usage) => default(Usage) - usage;

    internal static Usage Of(ObjectVersion version) => version.IsDeleteMarker ? default : new(version.SizeBytes, 1);

    internal static Usage Of(PartRecord part) => new(part.SizeBytes, 0);

    internal static Usage Sum(IEnumerable<Usage> items) => items.Aggregate(default(Usage), (sum, item) => sum + item);

    internal static Usage Min(Usage left, Usage right) =>
        new(Math.Min(left.Bytes, right.Bytes), Math.Min(left.Objects, right.Objects));

    /// <summary>Whether a change keeps this usage within a limit. An amount that does not grow always fits.</summary>
    internal bool HasRoom(Usage change, Usage limit) =>
        (change.Bytes <= 0 || (Int128)Bytes + change.Bytes <= limit.Bytes)
        && (change.Objects <= 0 || Objects + change.Objects <= limit.Objects);
}
