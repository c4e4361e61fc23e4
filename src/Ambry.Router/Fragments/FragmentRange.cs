using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>A range of one fragment.</summary>
internal readonly record struct FragmentRange(int Number, int Start, int Length)
{
    public int End => Start + Length;

    /// <summary>The ranges of the data fragments that make up a request's range of a blob, in order.</summary>
    public static List<FragmentRange> Of(GetBlobRequest request, ErasureCode code, int blobBytes)
    {
        List<FragmentRange> ranges = [];
        int size = code.FragmentBytes(blobBytes);
        int at = (int)Math.Min(request.Offset, blobBytes);
        int end = at + Math.Min(request.Length ?? blobBytes, blobBytes - at);
        while (at < end)
        {
            ranges.Add(new FragmentRange(at / size, at % size, Math.Min(end - at, size - (at % size))));
            at += ranges[^1].Length;
        }

        return ranges;
    }
}
