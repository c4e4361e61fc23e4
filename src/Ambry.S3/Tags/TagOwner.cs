namespace Ambry.S3.Tags;

/// <summary>The kind of tagged resource. AWS's error messages depend on it.</summary>
public enum TagOwner
{
    Object,
    Bucket,

    /// <summary>A bucket that is just being created.</summary>
    NewBucket,
}
