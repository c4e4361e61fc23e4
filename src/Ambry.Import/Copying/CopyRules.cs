using Ambry.Gateway.InProcess;
using Ambry.Import.Drives;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;

namespace Ambry.Import.Copying;

/// <summary>The refusals of a copy that need no content. The copy and its plan both apply them. Stateless.</summary>
internal static class CopyRules
{
    private static readonly ObjectContent NoContent = new(Stream.Null, 0, () => new ContentDigest("", []));

    /// <summary>Returns the key and why none of its versions can be copied; null if they can.</summary>
    public static string? FindRefusal(ObjectKey key, IReadOnlyList<SourceVersion> listed) =>
        listed is [var newest, ..] && listed.Count > KeyGroups.LimitOf(newest)
            ? $"{key}: it has more than {KeyGroups.VersionsMax} versions"
            : null;

    /// <summary>Only MinIO's drives show a version's attributes and files without a request. Blocks for them.</summary>
    public static string? FindRefusal(SourceBucket bucket, SourceVersion version, bool canLock)
    {
        try
        {
            RequireLimits(version);
            if (version.Obstacle is { } cause)
            {
                return SourceException.Unreadable(cause).Message;
            }

            if (version is { IsMarker: false, Stored: { } stored })
            {
                ToRequest("", stored.Record.ToObject(bucket, Stream.Null), NoContent, canLock);
                using var reader = new FragmentReader(stored, offset: 0);
                reader.RequireFiles();
            }

            return null;
        }
        catch (SourceException refusal)
        {
            return refusal.Message;
        }
    }

    public static void RequireLimits(SourceVersion version)
    {
        if (version.Key.Span.Length is 0 or > ObjectKey.MaxBytes || version.SizeBytes > VersionCopier.SizeBytesMax
            || version.Id?.Length > ObjectKey.MaxBytes)
        {
            throw SourceException.Refused("its key or version id exceeds 1,024 bytes, or its size 390 GiB");
        }
    }

    /// <exception cref="SourceException">This store cannot hold the version's attributes.</exception>
    public static PutObjectRequest ToRequest(string owner, SourceObject opened, ObjectContent content, bool canLock)
    {
        if (!canLock && opened.Labels.Lock != default)
        {
            throw SourceException.Refused("it is locked, and the bucket here has no object lock");
        }

        if (!TagLimits.AreInBounds(opened.Labels.Tags ?? []))
        {
            throw SourceException.Refused("its tags exceed S3's limits");
        }

        try
        {
            return ForeignObjects.ToRequest(owner, content, opened.Headers) with
            {
                Tags = opened.Labels.Tags ?? [],
                Fields = canLock ? opened.Labels.Lock.AddTo([]) : [],
            };
        }
        catch (S3Exception refusal)
        {
            throw ToRefusal(refusal);
        }
    }

    public static SourceException ToRefusal(S3Exception refusal) =>
        SourceException.Refused($"this store refuses it: {refusal.Message.TrimEnd('.')}");
}
