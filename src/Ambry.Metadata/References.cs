using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>A holder of a blob that several names may share.</summary>
public readonly record struct ReferenceKey(BlobId Blob, Guid ReferenceId);

/// <summary>A part of a walk over a shard.</summary>
/// <param name="References">Without meaning on an error.</param>
/// <param name="Next">Where the walk goes on; empty at its end.</param>
public sealed record ReferencePage(
    MetadataError Error, IReadOnlyList<ReferenceKey> References, ReadOnlyMemory<byte> Next);
