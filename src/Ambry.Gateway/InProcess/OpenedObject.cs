namespace Ambry.Gateway.InProcess;

/// <summary>A version, as far as its reader may see it. Must be disposed. Not thread safe.</summary>
public sealed class OpenedObject : IAsyncDisposable
{
    /// <summary>Null if the bucket never had versioning.</summary>
    public required string? VersionId { get; init; }

    /// <summary>Without quotes.</summary>
    public required string ETag { get; init; }

    /// <summary>Of the whole object, also if a range is read.</summary>
    public required long SizeBytes { get; init; }

    public required DateTimeOffset LastModified { get; init; }

    /// <summary>The stored headers, the encryption, and the parts of the lock that the caller may read.</summary>
    public required IReadOnlyDictionary<string, string> Headers { get; init; }

    public required IReadOnlyList<KeyValuePair<string, string>> UserMetadata { get; init; }

    /// <summary>Null if the caller may not read them.</summary>
    public required IReadOnlyList<KeyValuePair<string, string>>? Tags { get; init; }

    /// <summary>
    /// The requested bytes in plaintext, with their length. Forward only and asynchronous only. A read throws an
    /// <see cref="IOException"/> if the rest is unreadable.
    /// </summary>
    public required Stream Content { get; init; }

    public ValueTask DisposeAsync() => Content.DisposeAsync();
}
