namespace Ambry.S3.Embedded;

/// <summary>One committed change of an object. Immutable.</summary>
public sealed class StoreChange
{
    private readonly Func<string> _cursor;

    internal StoreChange(Func<string> cursor) => _cursor = cursor;

    /// <summary>What happened.</summary>
    public ChangeKind Kind { get; internal init; }

    /// <summary>The name of the bucket.</summary>
    public string Bucket { get; internal init; } = "";

    /// <summary>The key of the object.</summary>
    public string Key { get; internal init; } = "";

    /// <summary>Null in a bucket that never had versioning.</summary>
    public string? VersionId { get; internal init; }

    /// <summary>Whether the version is a delete marker.</summary>
    public bool IsDeleteMarker { get; internal init; }

    /// <summary>The size of the version in bytes.</summary>
    public long Size { get; internal init; }

    /// <summary>Without quotes; empty for a delete marker.</summary>
    public string ETag { get; internal init; } = "";

    /// <summary>When the change was made.</summary>
    public DateTimeOffset Time { get; internal init; }

    /// <summary>Continues with the change after this one, also after a restart of the server.</summary>
    public string Cursor => _cursor();
}
