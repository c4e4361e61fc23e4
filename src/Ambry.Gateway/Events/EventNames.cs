using System.Collections.Frozen;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata.Feed;

namespace Ambry.Gateway.Events;

/// <summary>The names of events at AWS and at MinIO, with the prefix "s3:". Pure.</summary>
public static class EventNames
{
    private const string Occurring = """
        ObjectCreated:Put ObjectCreated:Post ObjectCreated:Copy ObjectCreated:CompleteMultipartUpload
        ObjectRemoved:Delete ObjectRemoved:DeleteMarkerCreated ObjectTagging:Put ObjectTagging:Delete ObjectAcl:Put
        LifecycleExpiration:Delete LifecycleExpiration:DeleteMarkerCreated
        """;

    /// <summary>This store has one tier, so these never occur.</summary>
    private const string OfTiers = """
        ObjectRestore:Post ObjectRestore:Completed ObjectRestore:Delete LifecycleTransition IntelligentTiering
        ReducedRedundancyLostObject
        """;

    /// <summary>Only the first four occur. mc asks for reads by default, and for more when it watches.</summary>
    private const string OfMinio = """
        ObjectCreated:PutTagging ObjectCreated:DeleteTagging ObjectCreated:PutRetention ObjectCreated:PutLegalHold
        ObjectAccessed:Get ObjectAccessed:Head ObjectAccessed:Attributes ObjectAccessed:GetRetention
        ObjectAccessed:GetLegalHold ObjectRemoved:NoOP ObjectRemoved:DeleteAllVersions ObjectTransition:Failed
        ObjectTransition:Complete Scanner:ManyVersions Scanner:LargeVersions Scanner:BigPrefix BucketCreated:*
        BucketRemoved:*
        """;

    private static readonly FrozenSet<string> AtAws = WithFamilies($"{Occurring} {OfTiers}");
    private static readonly FrozenSet<string> AtMinio = WithFamilies($"{Occurring} {OfTiers} {OfMinio}");

    public static bool IsKnown(string pattern, bool isMinio) => (isMinio ? AtMinio : AtAws).Contains(pattern);

    /// <summary>Whether the name is of something that happens here without an event.</summary>
    public static bool IsUnreported(string pattern) => pattern.Split(':')
        is [_, "ObjectAccessed" or "Scanner" or "Replication", _] or [_, _, "NoOP" or "DeleteAllVersions"];

    /// <summary>Whether no target ever gets an event of this name or family.</summary>
    public static bool IsUnsent(string pattern) => IsUnreported(pattern) || pattern.Split(':') is not
        [_, "ObjectCreated" or "ObjectRemoved" or "ObjectTagging" or "ObjectAcl" or "LifecycleExpiration", _];

    /// <summary>Returns the name of a record's event if one of the patterns asks for it, and else null.</summary>
    public static string? Match(IReadOnlyList<string> patterns, FeedRecord record, bool isMinio)
    {
        var (aws, minio) = Of(record, ChangeOrigins.EventCauseOf(record.Origin));
        string? name = isMinio ? minio ?? aws : aws;
        return name is not null && patterns.Any(pattern => Covers(pattern, name) || Covers(pattern, aws)) ? name : null;
    }

    /// <summary>Whether a name, or a family such as s3:ObjectCreated:*, includes another.</summary>
    public static bool Covers(string pattern, string? name) => pattern is [.., '*']
        ? name.AsSpan().StartsWith(pattern.AsSpan(..^1))
        : pattern == name;

    /// <returns>MinIO's name is null where it equals that of AWS.</returns>
    private static (string? Aws, string? Minio) Of(FeedRecord record, ChangeCause cause) => (record.Kind, cause) switch
    {
        (_, ChangeCause.Replication or ChangeCause.DeadLetter or ChangeCause.Import or ChangeCause.Site) => default,
        (_, ChangeCause.Loss) => default,
        (RecordKind.Added, ChangeCause.Other) when record.Origin is { IsOfUndo: true } => default,
        (RecordKind.Added, ChangeCause.Lifecycle) =>
            ("s3:LifecycleExpiration:DeleteMarkerCreated", "s3:ObjectRemoved:DeleteMarkerCreated"),
        (RecordKind.Added, _) when record.IsDeleteMarker => ("s3:ObjectRemoved:DeleteMarkerCreated", null),
        (RecordKind.Added, ChangeCause.Post) => ("s3:ObjectCreated:Post", null),
        (RecordKind.Added, ChangeCause.Copy or ChangeCause.Rename) => ("s3:ObjectCreated:Copy", null),
        (RecordKind.Added, ChangeCause.CompleteUpload) => ("s3:ObjectCreated:CompleteMultipartUpload", null),
        (RecordKind.Added, _) => ("s3:ObjectCreated:Put", null),
        (RecordKind.Removed, ChangeCause.Lifecycle) => ("s3:LifecycleExpiration:Delete", "s3:ObjectRemoved:Delete"),
        (RecordKind.Removed, _) => ("s3:ObjectRemoved:Delete", null),
        (RecordKind.Updated, ChangeCause.PutTags) => ("s3:ObjectTagging:Put", "s3:ObjectCreated:PutTagging"),
        (RecordKind.Updated, ChangeCause.DeleteTags) => ("s3:ObjectTagging:Delete", "s3:ObjectCreated:DeleteTagging"),
        (RecordKind.Updated, ChangeCause.PutAcl) => ("s3:ObjectAcl:Put", null),
        (RecordKind.Updated, ChangeCause.PutRetention) => (null, "s3:ObjectCreated:PutRetention"),
        (RecordKind.Updated, ChangeCause.PutLegalHold) => (null, "s3:ObjectCreated:PutLegalHold"),
        (RecordKind.Bucket, ChangeCause.Put) => (null, "s3:BucketCreated:*"),
        (RecordKind.Bucket, ChangeCause.Delete) => (null, "s3:BucketRemoved:*"),
        _ => default,
    };

    private static FrozenSet<string> WithFamilies(string names) => names.Split()
        .Where(name => name.Length > 0)
        .SelectMany(
            name => name.Split(':') is [var family, _] ? [$"s3:{name}", $"s3:{family}:*"] : new[] { $"s3:{name}" })
        .ToFrozenSet();
}
