using Ambry.Coding;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>The fragments of a chunk, with the memory that they need beside the chunk's own. Immutable.</summary>
internal sealed record ChunkFragments(EncodedBlob Blob, ChunkBuffer Scratch)
{
    /// <summary>Null when the budget has no room in time. The caller disposes <see cref="Scratch"/>.</summary>
    public static async ValueTask<ChunkFragments?> EncodeAsync(
        RouterServices services, ErasureCode code, ChunkBuffer chunk)
    {
        int bytes = EncodedBlob.ScratchBytes(code, chunk.Length);
        return await ChunkBuffer.RentAsync(services.CodingBudget, services.Pool, bytes, default) is { } scratch
            ? new ChunkFragments(new EncodedBlob(code, chunk.Memory[..chunk.Length], scratch.Memory), scratch)
            : null;
    }
}
