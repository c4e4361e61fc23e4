using Ambry.Protocol;

namespace Ambry.Handles;

/// <summary>A change that is durable and not yet acknowledged.</summary>
/// <param name="SizeBytes">0 unless the blob is new.</param>
internal sealed record BlobChange(
    HandleOperation Operation, BlobId Id, long SizeBytes, string Address, string RequestId);
