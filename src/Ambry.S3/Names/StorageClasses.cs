namespace Ambry.S3.Names;

/// <summary>
/// Storage class names. A class with immediate reads is recorded, and chooses the tier in a store with fast disks.
/// Classes that need a restore before a read are not supported.
/// </summary>
public static class StorageClasses
{
    public const string HeaderName = "x-amz-storage-class";

    /// <summary>The default class; AWS sends no header for it.</summary>
    public const string Standard = "STANDARD";

    public static IReadOnlyList<string> Immediate { get; } =
        [Standard, "REDUCED_REDUNDANCY", "STANDARD_IA", "ONEZONE_IA", "INTELLIGENT_TIERING", "GLACIER_IR"];
}
