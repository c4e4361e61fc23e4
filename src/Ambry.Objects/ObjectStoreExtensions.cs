using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>Convenience overloads for the object store.</summary>
public static class ObjectStoreExtensions
{
    /// <summary>Creates a bucket without settings.</summary>
    public static ValueTask<Outcome<BucketRecord>> CreateBucketAsync(
        this IObjectStore store, string name, string owner, string region, CancellationToken token) =>
        store.CreateBucketAsync(new CreateBucketRequest(name, owner, region), token);

    /// <summary>The outcome of a commit against this version, or against none, by the shard's own rule.</summary>
    public static ObjectError Preview(this WriteCondition condition, StoredObject? current) =>
        ObjectErrorMap.From(condition.Check(current?.Version));

    /// <summary>The current version.</summary>
    public static ValueTask<Outcome<StoredObject>> FindObjectAsync(
        this IObjectStore store, ObjectPath path, CancellationToken token) =>
        store.FindObjectAsync(path, versionId: null, token);

    /// <summary>Copies the current version.</summary>
    public static ValueTask<Outcome<StoredObject>> CopyObjectAsync(
        this IObjectStore store,
        ObjectPath source,
        ObjectPath target,
        Func<StoredObject, CopyObjectRequest> decide,
        CancellationToken token) =>
        store.CopyObjectAsync(source, sourceVersionId: null, target, decide, token);
}
