using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;

namespace Ambry.Import;

/// <summary>This store refused a step of an import. A client of a fall-back gets 503 for it.</summary>
internal sealed class StoreException(ObjectError error) : IOException(Describe(error), ToShown(error))
{
    public ObjectError Error { get; } = error;

    /// <summary>Whether other keys may succeed, although a repetition for this one would not.</summary>
    public bool ConcernsOneKey => !IsTransient(this)
        && Error is not (ObjectError.InsufficientCapacity or ObjectError.NotUpgraded or ObjectError.NoSuchBucket);

    /// <summary>Whether a fault of this store, and not of the source, may pass by itself.</summary>
    public static bool IsTransient(Exception fault) => fault switch
    {
        StoreException refusal => refusal.Error is ObjectError.Busy or ObjectError.Unavailable,
        _ => fault is IOException and not Sources.SourceException,
    };

    private static S3Exception? ToShown(ObjectError error) => error == ObjectError.InsufficientCapacity
        ? new(S3Errors.ServiceUnavailable, "The store is full, and this request must import the object first.")
        : null;

    private static string Describe(ObjectError error) => error switch
    {
        ObjectError.InsufficientCapacity => "the disks here are full",
        ObjectError.NotUpgraded => "a metadata replica is down, or runs an earlier release",
        ObjectError.NoSuchBucket => "the bucket here was deleted",
        _ => $"this store answers {error}",
    };
}

/// <summary>Turns the failures of this store into <see cref="StoreException"/>.</summary>
internal static class StoreOutcomes
{
    public static T Require<T>(this Outcome<T> outcome)
        where T : class => outcome.Error == ObjectError.None ? outcome.Value! : throw new StoreException(outcome.Error);

    public static void Require(this MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new StoreException(error switch
            {
                MetadataError.NotUpgraded => ObjectError.NotUpgraded,
                MetadataError.Full => ObjectError.InsufficientCapacity,
                MetadataError.NoSuchBucket => ObjectError.NoSuchBucket,
                _ => ObjectError.Unavailable,
            });
        }
    }
}
