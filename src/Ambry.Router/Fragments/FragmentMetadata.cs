using Ambry.Coding;

namespace Ambry.Router;

/// <summary>Reads the metadata that a replica stores with a fragment. Pure.</summary>
public static class FragmentMetadata
{
    /// <summary>Returns the blob's own user metadata; empty if the fragment's header is damaged.</summary>
    public static ReadOnlyMemory<byte> Unwrap(ReadOnlyMemory<byte> stored) =>
        FragmentHeader.TryRead(stored.Span, out FragmentHeader? header) ? stored[header.Length..] : default;
}
