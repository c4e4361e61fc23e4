namespace Ambry.S3.Conditions;

public enum ByteRangeKind
{
    /// <summary>The whole object, with 200.</summary>
    None,

    /// <summary>One range, with 206.</summary>
    Single,

    /// <summary>The range is outside the object: 416.</summary>
    Unsatisfiable,
}

/// <summary>A Range header resolved against an object's size.</summary>
public readonly record struct ByteRange(ByteRangeKind Kind, long Offset, long Length);
