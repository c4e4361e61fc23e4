using Ambry.Metadata;

namespace Ambry.Feed.Delivery;

internal static class ObjectResults
{
    /// <summary>Returns null if the version, its key or its bucket is gone.</summary>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static ObjectVersion? OrAbsent(this ObjectResult result) => result.Error
        is MetadataError.None or MetadataError.NoSuchKey or MetadataError.NoSuchVersion or MetadataError.NoSuchBucket
        ? result.Version
        : throw new IOException($"the metadata store cannot answer: {result.Error}");
}
