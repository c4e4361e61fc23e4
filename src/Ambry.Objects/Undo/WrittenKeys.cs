using System.Text;
using Ambry.Router;

namespace Ambry.Objects.Undo;

/// <summary>Recognises the blobs, chunks and fragments that were uploaded for a range of keys. Immutable.</summary>
/// <param name="isKey">Whether the prefix is a whole key.</param>
public sealed class WrittenKeys(string bucket, string prefix, bool isKey)
{
    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(prefix);

    public bool Covers(ReadOnlyMemory<byte> storedMetadata, bool isFragment) =>
        ObjectBlobMetadata.TryDecode(isFragment ? FragmentMetadata.Unwrap(storedMetadata) : storedMetadata, out var of)
        && of!.BucketName == bucket && of.Key.Span.StartsWith(_prefix) && (!isKey || of.Key.Length == _prefix.Length);
}
