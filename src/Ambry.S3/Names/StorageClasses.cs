namespace Ambry.S3.Names;

/// <summary>
/// Storage class names. The store has one tier, so a class with immediate reads is only recorded and reported. Classes
/// that need a restore before a read are not supported.
/// </summary>
public static class StorageClasses
{
    public const string HeaderName = "x-amz-storage-class";

    /// <summary>The default class; AWS sends no header for it.</summary>
    public const string Standard = "STANDARD";

    public static IReadOnlyList<string> Immediate { get; } =
        [Standard, "REDUCED_REDUNDANCY", "STANDARD_IA", "ONEZONE_IA", "INTELLIGENT_TIERING", "GLACIER_IR"];
}
