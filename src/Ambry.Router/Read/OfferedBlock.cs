namespace Ambry.Router;

/// <summary>
/// The block being sent to a client, and the client's progress. Its memory can be reclaimed between two pieces. A slow
/// client then gets the rest in smaller blocks, sized for a second or two at its rate. One caller at a time.
/// </summary>
internal sealed class OfferedBlock(FetchedBlock block, TimeProvider time)
{
    /// <summary>The smallest refetch. A request costs as much as copying this many bytes.</summary>
    private const int StepBytesMin = 64 * 1024;

    /// <summary>A client that reads this much per second is not slow.</summary>
    public const int StepBytesMax = 256 * 1024;

    /// <summary>The fewest bytes from which a client's rate is estimated.</summary>
    private const int RateBytesMin = 16 * 1024;

    private readonly long _begunAt = time.GetTimestamp();
    private bool _isOffered;

    /// <summary>The bytes that the client has consumed.</summary>
    public int ConsumedBytes => block.ConsumedBytes;

    /// <summary>The fetch size for the rest of a reclaimed block.</summary>
    public int NextStepBytes => ConsumedBytes < RateBytesMin
        ? StepBytesMax
        : (int)Math.Clamp(
            ConsumedBytes / Math.Max(0.001, time.GetElapsedTime(_begunAt).TotalSeconds), StepBytesMin, StepBytesMax);

    public bool IsOver => ConsumedBytes == block.Length;

    /// <summary>Adds consumed bytes and offers the memory for reclaiming.</summary>
    public void Offer(int consumedBytes)
    {
        block.Consume(consumedBytes);
        if (IsOver)
        {
            block.Dispose();
            return;
        }

        _isOffered = true;
        block.Offer();
    }

    /// <summary>Returns false if the block was reclaimed and its rest must be fetched again.</summary>
    /// <param name="rest">Empty if the client has consumed the whole block.</param>
    public bool TryTakeRest(out ReadOnlyMemory<byte> rest)
    {
        bool isKept = !_isOffered || block.TryTakeBack();
        _isOffered = false;
        rest = isKept ? block.Read() : default;
        return isKept;
    }
}
