namespace Ambry.Metadata;

/// <summary>
/// A precondition on the current or specified version, evaluated inside the shard. A delete marker counts as absent.
/// ETags have no quotes.
/// </summary>
/// <param name="IfMatch">Null for no condition, "*" for any version. An absent key gives NoSuchKey.</param>
/// <param name="IfNoneMatch">Null for no condition, "*" for no version at all.</param>
/// <param name="IfLastModified">The required modification time, to the second. An absent key gives NoSuchKey.</param>
/// <param name="IfSizeBytes">The required size. An absent key gives NoSuchKey.</param>
public readonly record struct WriteCondition(
    string? IfMatch = null,
    string? IfNoneMatch = null,
    DateTimeOffset? IfLastModified = null,
    long? IfSizeBytes = null)
{
    /// <summary>Whether only an existing object can meet the condition.</summary>
    public bool RequiresOne => IfMatch is not null || IfLastModified is not null || IfSizeBytes is not null;

    /// <summary>
    /// None when the condition holds. The shard calls this as it applies a command; other callers get a forecast.
    /// </summary>
    public MetadataError Check(ObjectVersion? version, MetadataError whenAbsent = MetadataError.NoSuchKey)
    {
        if (version is not { Kind: VersionKind.Object })
        {
            return RequiresOne ? whenAbsent : MetadataError.None;
        }

        bool holds = (IfMatch is not { } wanted || wanted == "*" || wanted == version.ETag)
            && (IfNoneMatch is not { } unwanted || (unwanted != "*" && unwanted != version.ETag))
            && (IfLastModified is not { } modified
                || modified.ToUnixTimeSeconds() == version.LastModified.ToUnixTimeSeconds())
            && (IfSizeBytes is not { } size || size == version.SizeBytes);
        return holds ? MetadataError.None : MetadataError.PreconditionFailed;
    }
}
