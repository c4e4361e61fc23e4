using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>The version or part that incoming content will become.</summary>
/// <param name="Part">Null for a version.</param>
/// <param name="KeptBytes">The size of the content that an append continues.</param>
internal readonly record struct QuotaClaim(
    BucketRecord Bucket, ObjectKey Key, PartName? Part = null, long KeptBytes = 0);
