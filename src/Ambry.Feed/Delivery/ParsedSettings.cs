using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Ambry.Metadata;

namespace Ambry.Feed.Delivery;

/// <summary>Keeps the parsed form of a bucket setting for as long as the store caches its bytes. Thread safe.</summary>
internal sealed class ParsedSettings<T>(string name, Func<ReadOnlyMemory<byte>, T> parse)
    where T : class
{
    private readonly ConditionalWeakTable<byte[], T> _parsed = [];

    public async ValueTask<T?> FindAsync(IMetadataStore store, BucketRecord bucket, CancellationToken token) =>
        await store.FindBucketSettingAsync(bucket, name, token) is not { } stored ? null
        : MemoryMarshal.TryGetArray(stored, out var part) && part.Array is { } array && array.Length == stored.Length
            ? _parsed.GetOrAdd(array, static (bytes, parse) => parse(bytes), parse)
        : parse(stored);
}
