using Ambry.Metadata;

namespace Ambry.Objects.Replay;

/// <summary>The metadata store has refused a step. It is partly written, and must be discarded.</summary>
internal sealed class ReplayRefusedException(MetadataError error)
    : IOException($"The metadata store does not take the objects that were found on the disks: {error}.")
{
    public static void ThrowIfAny(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new ReplayRefusedException(error);
        }
    }
}
