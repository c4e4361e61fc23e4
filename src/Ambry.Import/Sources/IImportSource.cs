using Ambry.Gateway.Documents;
using Ambry.Import.Drives;
using Ambry.Metadata;

namespace Ambry.Import.Sources;

/// <summary>
/// A store that an import reads, and never changes. Every fault is a <see cref="SourceException"/>. Thread safe.
/// </summary>
internal interface IImportSource : IDisposable
{
    /// <summary>Null unless it shares its disks with this store.</summary>
    OwnDrives? Own => null;

    /// <summary>The names, each with its time of creation.</summary>
    Task<IReadOnlyDictionary<string, DateTimeOffset?>> ListBucketsAsync(CancellationToken token);

    Task<SourceSettings> ReadSettingsAsync(string bucket, CancellationToken token);

    /// <summary>Lists by key, and the versions of a key newest first. Not every store sorts keys as bytes.</summary>
    IAsyncEnumerable<SourceVersion> ListAsync(SourceBucket bucket, SourceQuery query, CancellationToken token);

    /// <summary>All versions of one key, newest first.</summary>
    Task<IReadOnlyList<SourceVersion>> ListKeyAsync(SourceBucket bucket, ObjectKey key, CancellationToken token);

    /// <param name="withContent">False leaves out the content and the parts.</param>
    Task<SourceObject> OpenAsync(SourceBucket bucket, SourceVersion version, bool withContent, CancellationToken token);

    /// <summary>Reads the attributes that can change without a new version.</summary>
    Task<SourceLabels> ReadLabelsAsync(SourceBucket bucket, SourceVersion version, CancellationToken token);

    Task<Stream> OpenRangeAsync(
        SourceBucket bucket, SourceVersion version, long offset, long length, CancellationToken token);
}

/// <param name="HasVersions">Whether it must be listed by versions.</param>
internal sealed record SourceBucket(string Name, bool HasVersions, bool HasLock, bool HasDefaultEncryption)
{
    /// <summary>Whether the source is SeaweedFS; see <see cref="SeaweedVersions"/>.</summary>
    public bool IsSeaweed { get; init; }

    /// <summary>Whether its settings on MinIO's drives could be read, and have no object lock.</summary>
    public bool IsKnownUnlocked { get; init; }

    /// <summary>Whether the source is known to count an object's tags in the response to a GET.</summary>
    public bool CountsTags { get; init; }

    public bool IsMinio { get; init; }

    /// <summary>Whether its replication goes on here, so that its versions keep the state of their copies.</summary>
    public bool IsReplicated { get; init; }

    /// <summary>Whether the source is Google Cloud Storage; see <see cref="GoogleVersions"/>.</summary>
    public bool IsGoogle { get; init; }

    /// <summary>Whether <see cref="MinioDrives"/> can be read.</summary>
    public bool ShowsDrives { get; init; }

    /// <summary>Whether it may have versions, of which the keys can read only the current ones.</summary>
    public bool DeniesVersions { get; init; }

    /// <summary>Whether an object arrives although the keys may not read its tags.</summary>
    public bool DeniesTags { get; init; }
}

/// <summary>The settings of a bucket, as this store takes them.</summary>
internal sealed record SourceSettings(SourceBucket Bucket)
{
    /// <summary>Whether the source is a folder that MinIO has served.</summary>
    public bool IsMinioFolder { get; set; }

    /// <summary>In the order in which they are set.</summary>
    public List<(BucketDocumentKind Kind, string Text)> Documents { get; } = [];

    /// <summary>The kinds that the source may have although they are not among the documents.</summary>
    public HashSet<BucketDocumentKind> Unknown { get; } = [];

    public List<string> Notes { get; } = [];

    public List<string> LeftOut { get; } = [];

    public List<(string Waiver, string Line)> Differences { get; } = [];

    /// <summary>The names of the configurations among <see cref="LeftOut"/>.</summary>
    public List<string> LeftOutKinds { get; } = [];

    public void LeaveOut(string kind)
    {
        LeftOutKinds.Add(kind);
        LeftOut.Add($"its {kind} configuration is not imported");
    }
}

/// <param name="After">Lists the keys after this one.</param>
/// <param name="IsCurrentOnly">Lists only the current objects, without their ids.</param>
/// <param name="FirstPage">The entries that the caller expects to read.</param>
internal sealed record SourceQuery(
    ObjectKey Prefix = default,
    ObjectKey Delimiter = default,
    ObjectKey After = default,
    bool IsCurrentOnly = false,
    int FirstPage = 1000)
{
    /// <summary>For a walk over a whole bucket: also searches for <see cref="HiddenKeys"/>.</summary>
    public bool FindsHidden { get; init; }

    /// <summary>Receives what the listing skips or cannot search.</summary>
    public IImportReport? Report { get; init; }
}

/// <param name="Tags">Null if the source has no tags at all, or does not show them.</param>
internal sealed record SourceLabels(IReadOnlyList<KeyValuePair<string, string>>? Tags, ObjectLock Lock);

/// <summary>An opened version. Must be disposed.</summary>
/// <param name="Headers">As S3's response to a GET has them, by names of any case.</param>
internal sealed record SourceObject(IReadOnlyDictionary<string, string> Headers, SourceLabels Labels, Stream Content)
    : IAsyncDisposable
{
    public IReadOnlyList<PartSummary> Parts { get; init; } = [];

    /// <summary>The first one is stored.</summary>
    public IReadOnlyList<ObjectChecksum> Checksums { get; init; } = [];

    /// <summary>Whether this process assembles the content, so that a second equal read proves nothing.</summary>
    public bool IsDecoded { get; init; }

    /// <summary>Called if a digest proves the content wrong.</summary>
    public Action? OnContradicted { get; init; }

    /// <summary>For a version that is listed without one; null if the source has none.</summary>
    public string? ETag { get; init; }

    public ValueTask DisposeAsync() => Content.DisposeAsync();
}
