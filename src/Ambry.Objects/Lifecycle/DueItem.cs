using Ambry.Metadata;

namespace Ambry.Objects.Lifecycle;

/// <summary>A version or an upload that a rule removes. It has either an expiry or an upload id.</summary>
public sealed record DueItem(string RuleId, ObjectKey Key, long SizeBytes, Expiry? Expiry, Guid? UploadId)
{
    /// <summary>Null for an upload and for a null version.</summary>
    public string? VersionId { get; init; }

    /// <summary>As it was listed; null for an upload.</summary>
    public ObjectVersion? Version { get; init; }

    /// <summary>The kind of item, as reports and metrics name it.</summary>
    public string Kind => Expiry?.Kind switch
    {
        ExpiryKind.Current => "objects",
        ExpiryKind.Noncurrent => "noncurrent versions",
        ExpiryKind.LoneMarker => "delete markers",
        _ => "uploads",
    };
}
