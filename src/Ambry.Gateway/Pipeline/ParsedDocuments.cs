using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Keeps the parsed form of a bucket's document for as long as the metadata store caches its bytes. Thread safe.
/// </summary>
internal sealed class ParsedDocuments<T>(Func<ReadOnlyMemory<byte>, T> parse)
    where T : class
{
    private readonly ConditionalWeakTable<byte[], T> _parsed = [];

    public T Get(ReadOnlyMemory<byte> document) =>
        MemoryMarshal.TryGetArray(document, out var part) && part.Array is { } array && array.Length == document.Length
            ? _parsed.GetOrAdd(array, static (bytes, read) => read(bytes), parse)
            : parse(document);
}
