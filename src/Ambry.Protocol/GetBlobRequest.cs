namespace Ambry.Protocol;

/// <summary>Asks one replica for a blob, or for a range of its content.</summary>
/// <param name="Offset">First byte of content wanted, from 0.</param>
/// <param name="Length">Bytes wanted; the response is clipped at the end of the content. Null means to the end; 0 asks
/// for properties and user metadata alone.</param>
/// <param name="IncludeDeleted">Also returns a deleted blob within the retention period.</param>
/// <param name="IncludeExpired">Also returns an expired blob whose bytes still exist.</param>
public sealed record GetBlobRequest(
    BlobId Id, long Offset = 0, int? Length = null, bool IncludeDeleted = false, bool IncludeExpired = false)
{
    /// <summary>
    /// Whether the read continues a download, which overload should delay but not end. It is not sent to other
    /// processes.
    /// </summary>
    public bool IsUnderWay { get; init; }

    /// <summary>The fragment that the replica must hold and the range refers to; null for a full replica.</summary>
    public FragmentId? Fragment { get; init; }
}
