namespace Ambry.S3.Forms;

/// <summary>The allowed size range of a form's file, inclusive.</summary>
public readonly record struct FileSizes(long LeastBytes, long MostBytes)
{
    public static readonly FileSizes Any = new(0, long.MaxValue);

    internal FileSizes And(FileSizes other) =>
        new(Math.Max(LeastBytes, other.LeastBytes), Math.Min(MostBytes, other.MostBytes));
}
