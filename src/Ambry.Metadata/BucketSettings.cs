using System.Collections.Immutable;
using System.Text;

namespace Ambry.Metadata;

/// <summary>Names and bounds of the settings of a bucket.</summary>
public static class BucketSettings
{
    /// <summary>Absent for a bucket that never had versioning; else the text Enabled or Suspended.</summary>
    public const string Versioning = "versioning";

    /// <summary>The bucket's owner in UTF-8; absent while the creator owns it.</summary>
    public const string Owner = "owner";

    /// <summary>A <see cref="BucketLock"/>; absent for a bucket without object lock.</summary>
    public const string ObjectLock = "object-lock";

    /// <summary>The default encryption, as the XML document that S3 returns.</summary>
    public const string Encryption = "encryption";

    /// <summary>The notification rules, as S3's XML document with the range of the feed that each one covers.</summary>
    public const string Notification = "notification";

    /// <summary>Present if the bucket may have imported versions.</summary>
    public const string Imported = "imported";

    public const int MaxCount = 64;

    public const int MaxNameBytes = 64;

    public const int MaxValueBytes = 256 * 1024;

    /// <summary>Bounds all settings of a bucket, because its record is stored and sent as one value.</summary>
    public const int MaxTotalBytes = 2 * 1024 * 1024;

    /// <summary>Settings up to this length are kept in memory with their bucket, as are those above.</summary>
    internal const int ShortBytesMax = 64;

    private static readonly byte[] Enabled = "Enabled"u8.ToArray();
    private static readonly byte[] Suspended = "Suspended"u8.ToArray();

    internal static ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> None { get; } =
        ImmutableSortedDictionary.Create<string, ReadOnlyMemory<byte>>(StringComparer.Ordinal);

    internal static ImmutableSortedDictionary<string, DocumentId> NoDocuments { get; } =
        ImmutableSortedDictionary.Create<string, DocumentId>(StringComparer.Ordinal);

    /// <summary>The value of <see cref="Versioning"/>; null, which removes it, for Off.</summary>
    public static ReadOnlyMemory<byte>? ToBytes(VersioningMode mode) => mode switch
    {
        VersioningMode.Enabled => Enabled,
        VersioningMode.Suspended => Suspended,
        _ => (ReadOnlyMemory<byte>?)null,
    };

    /// <summary>An unknown value enables versioning, so that no data is lost.</summary>
    internal static VersioningMode ModeOf(ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> settings)
    {
        if (settings.IsEmpty || !settings.TryGetValue(Versioning, out var value))
        {
            return VersioningMode.Off;
        }

        return value.Span.SequenceEqual(Suspended) ? VersioningMode.Suspended : VersioningMode.Enabled;
    }

    internal static string OwnerOf(BucketRecord bucket) =>
        !bucket.Settings.IsEmpty && bucket.Settings.TryGetValue(Owner, out var owner)
            ? Encoding.UTF8.GetString(owner.Span)
            : bucket.Creator;

    /// <summary>Whether a name and a value may be set at all.</summary>
    internal static bool IsInBounds(string name, ReadOnlyMemory<byte>? value) =>
        name.Length > 0
        && Encoding.UTF8.GetByteCount(name) <= MaxNameBytes
        && (value is not { } bytes || bytes.Length <= MaxValueBytes);

    /// <summary>Whether the settings together are within a bucket's bounds.</summary>
    internal static bool IsInBounds(ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> settings) =>
        settings.Count <= MaxCount && settings.Sum(setting => setting.Value.Length) <= MaxTotalBytes;

    /// <summary>Whether a setting is a document, which is not kept in memory with its bucket.</summary>
    internal static bool IsDocument(string name, int length) =>
        length > ShortBytesMax && name is not (Versioning or Owner);

    /// <summary>Returns the record in its cached form. Every process caches all buckets.</summary>
    internal static BucketRecord WithoutDocuments(BucketRecord bucket)
    {
        if (!bucket.Settings.Any(setting => IsDocument(setting.Key, setting.Value.Length)))
        {
            return bucket;
        }

        var (settings, documents) = (bucket.Settings.ToBuilder(), bucket.Documents.ToBuilder());
        foreach (var (name, value) in bucket.Settings)
        {
            if (IsDocument(name, value.Length))
            {
                settings.Remove(name);
                documents[name] = DocumentId.Of(value.Span);
            }
        }

        return bucket with { Settings = settings.ToImmutable(), Documents = documents.ToImmutable() };
    }

    internal static bool AreEqual(
        ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> left,
        ImmutableSortedDictionary<string, ReadOnlyMemory<byte>> right) =>
        ReferenceEquals(left, right)
        || (left.Count == right.Count
            && left.Zip(right).All(pair => pair.First.Key == pair.Second.Key
                && pair.First.Value.Span.SequenceEqual(pair.Second.Value.Span)));
}
