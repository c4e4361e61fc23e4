using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>One reference to a blob that several keys may share.</summary>
public readonly record struct ReferenceKey(BlobId Blob, Guid ReferenceId);

/// <summary>One page of a shard scan.</summary>
/// <param name="References">Undefined on an error.</param>
/// <param name="Next">The cursor of the next page; empty at the end.</param>
public sealed record ReferencePage(
    MetadataError Error, IReadOnlyList<ReferenceKey> References, ReadOnlyMemory<byte> Next);
