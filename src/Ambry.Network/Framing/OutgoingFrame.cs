namespace Ambry.Network;

/// <summary>A frame on its way out, with the content that follows it.</summary>
internal abstract class OutgoingFrame
{
    /// <summary>Sealed. Released by the output.</summary>
    public EncodedFrame Head { get; protected set; }

    /// <summary>Whether the content is so large that small frames should overtake it.</summary>
    public virtual bool IsBulk => false;

    /// <summary>Called just before writing. If it returns true, the frame and all its content are written.</summary>
    public virtual bool TryBeginWrite() => true;

    /// <summary>Writes the content that follows the frame.</summary>
    public virtual ValueTask WriteContentAsync(FrameSink sink) => ValueTask.CompletedTask;

    /// <summary>Called once for each frame that was handed to an output, written or not.</summary>
    public abstract void EndWrite();

    public void ReleaseHead()
    {
        EncodedFrame head = Head;
        Head = default;
        head.Release();
    }
}
