namespace Ambry.Router;

/// <summary>
/// The block that a client is getting, and how far it has come. Between two pieces others may have its memory: a slow
/// client then gets the rest in smaller blocks, as much as it takes in a second or two. One caller at a time.
/// </summary>
internal sealed class LentBlock(FetchedBlock block, TimeProvider time)
{
    /// <summary>The least that is fetched again: a request costs as much as copying that.</summary>
    private const int StepBytesMin = 64 * 1024;

    /// <summary>Who takes as much in a second is not slow.</summary>
    public const int StepBytesMax = 256 * 1024;

    /// <summary>Fewer tell nothing of a client's pace.</summary>
    private const int RateBytesMin = 16 * 1024;

    private readonly long _begunAt = time.GetTimestamp();
    private bool _isLent;

    /// <summary>What the client has of it.</summary>
    public int ConsumedBytes { get; private set; }

    /// <summary>For the rest of a block that was taken by others.</summary>
    public int NextStepBytes => ConsumedBytes < RateBytesMin
        ? StepBytesMax
        : (int)Math.Clamp(
            ConsumedBytes / Math.Max(0.001, time.GetElapsedTime(_begunAt).TotalSeconds), StepBytesMin, StepBytesMax);

    public bool IsOver => ConsumedBytes == block.Length;

    /// <summary>The client has so much more; the memory is others' if they need it.</summary>
    public void Lend(int consumedBytes)
    {
        ConsumedBytes += consumedBytes;
        if (IsOver)
        {
            block.Dispose();
            return;
        }

        _isLent = true;
        block.Lend();
    }

    /// <summary>False when others took it, and what is left has to be fetched again.</summary>
    /// <param name="rest">Empty when the client has all of it.</param>
    public bool TryTakeRest(out ReadOnlyMemory<byte> rest)
    {
        rest = default;
        if (!_isLent)
        {
            return true;
        }

        _isLent = false;
        if (!block.TryTakeBack())
        {
            return false;
        }

        rest = block.Content[ConsumedBytes..];
        return true;
    }
}
