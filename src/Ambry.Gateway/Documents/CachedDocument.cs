using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Documents;

/// <summary>
/// A document that requests for objects consult. Keeps its parsed form for as long as the metadata store caches its
/// bytes. Thread safe.
/// </summary>
internal abstract class CachedDocument<T>(IBucketStore store, string selector, string name, S3Error absence)
    : BucketDocument(store, selector, name, absence)
    where T : class
{
    private readonly ConditionalWeakTable<byte[], T> _parsed = [];

    /// <summary>Returns null, without a look-up, if the bucket has no such document.</summary>
    public async ValueTask<T?> FindAsync(BucketRecord bucket, CancellationToken token) =>
        !IsSet(bucket) || await FindStoredAsync(bucket, token) is not { } stored ? null
        : MemoryMarshal.TryGetArray(stored, out var part) && part.Array is { } array && array.Length == stored.Length
            ? _parsed.GetOrAdd(array, static (bytes, document) => document.Parse(bytes), this)
        : Parse(stored);

    protected abstract T Parse(ReadOnlyMemory<byte> stored);
}
