using System.Runtime.CompilerServices;
using Ambry.Disks;
using Ambry.Import.Sources;
using Ambry.Metadata;

namespace Ambry.Import.Drives;

/// <summary>
/// The drives of a stopped MinIO as a source. It is unavailable for good once a MinIO has written to them, because a
/// walk may have passed the change. Thread safe.
/// </summary>
internal sealed class DriveSource : IImportSource
{
    private const int BatchVersions = 64;

    private readonly MinioWatch? _watch;
    private readonly Lazy<(DriveLayout Layout, DriveWalk Walk)> _opened;

    /// <summary>Blocks. Unusable drives fail only the calls that need them, so arrived keys stay readable.</summary>
    /// <param name="watch">Null for a plan, which may be outdated.</param>
    public DriveSource(IReadOnlyList<string> paths, MinioWatch? watch)
    {
        (_watch, Stamp) = (watch, watch?.Look().Stamp ?? 0);
        _opened = new(() => OpenLayout(paths), LazyThreadSafetyMode.PublicationOnly);
    }

    public DriveLayout Layout => _opened.Value.Layout;

    /// <inheritdoc cref="MinioSighting.Stamp"/>
    public long Stamp { get; }

    public OwnDrives? Own { get; init; }

    /// <summary>This store's root keys, which stand for MinIO's. Those are not on the drives.</summary>
    public (string? AccessKey, string? SecretKey) Root { get; init; }

    /// <summary>The contents that a whole read has proved wrong, by their folders and times.</summary>
    public BoundedSet<(string?, long)> Contradicted { get; init; } = new();

    private DriveWalk Walk => _opened.Value.Walk;

    private DriveBuckets Buckets => new(Layout);

    /// <summary>Throws now if the drives are unusable. Blocks.</summary>
    public DriveSource Checked()
    {
        RequireStopped();
        _ = Layout;
        return this;
    }

    public Task<IReadOnlyDictionary<string, DateTimeOffset?>> ListBucketsAsync(CancellationToken token) =>
        RunAsync(() => Buckets.List(), token);

    public Task<SourceSettings> ReadSettingsAsync(string bucket, CancellationToken token) =>
        RunAsync(() => Buckets.ReadSettings(bucket, Own?.Marks.TakesRules == true), token);

    /// <inheritdoc cref="DriveBuckets.FindRules"/>
    public Task<DriveRules?> FindRulesAsync(string bucket, CancellationToken token) =>
        RunAsync(() => Buckets.FindRules(bucket), token);

    /// <inheritdoc cref="DriveBuckets.FindQuota"/>
    public Task<string?> FindQuotaAsync(string bucket, CancellationToken token) =>
        RunAsync(() => Buckets.FindQuota(bucket), token);

    /// <summary>Reads MinIO's own objects below a prefix, each with the rest of its key.</summary>
    public Task<Dictionary<string, byte[]>> ReadSystemAsync(string prefix, CancellationToken token) => RunAsync(
        () => Walk.List(Drive.System, "", new(DriveLayout.ToKey(prefix), IsCurrentOnly: true), token).ToDictionary(
            one => $"{one.Key}"[prefix.Length..],
            one => KmsFiles.Open(Layout.ReadSystem($"{one.Key}"), $"{one.Key}", Own?.KmsSecret?.Invoke()) ?? []),
        token);

    public IAsyncEnumerable<SourceVersion> ListAsync(SourceBucket bucket, SourceQuery query, CancellationToken token) =>
        query.Delimiter.Span.IsEmpty
            ? WalkAsync(bucket, query, token)
            : FolderSource.RollUpAsync(WalkAsync(bucket, query, token), query);

    public Task<IReadOnlyList<SourceVersion>> ListKeyAsync(
        SourceBucket bucket, ObjectKey key, CancellationToken token) =>
        RunAsync(() => Layout.ListKey(bucket.Name, $"{key}"), token);

    public async Task<SourceObject> OpenAsync(
        SourceBucket bucket, SourceVersion version, bool withContent, CancellationToken token)
    {
        StoredVersion stored = await FindReadableAsync(bucket, version, token);
        return stored.Record.ToObject(bucket, withContent ? new FragmentReader(stored, offset: 0) : Stream.Null) with
        {
            OnContradicted = () => Contradicted.Add(ContentOf(stored)),
        };
    }

    public async Task<SourceLabels> ReadLabelsAsync(
        SourceBucket bucket, SourceVersion version, CancellationToken token) =>
        version.Stored?.Record is { Obstacle: not null } opaque
            ? opaque.ToLabels(bucket)
            : (await FindReadableAsync(bucket, version, token)).Record.ToLabels(bucket);

    public async Task<Stream> OpenRangeAsync(
        SourceBucket bucket, SourceVersion version, long offset, long length, CancellationToken token)
    {
        // No digest covers a range, and clients download large objects in ranges.
        StoredVersion stored = await FindReadableAsync(bucket, version, token);
        return Contradicted.Contains(ContentOf(stored))
            ? throw SourceException.Shown(SourceFault.Damaged, "its content differs from its ETag or checksum")
            : new FragmentReader(stored, offset);
    }

    /// <summary>Blocks.</summary>
    public void RequireStopped(bool isFresh = false)
    {
        if (_watch?.Look(isFresh) is { } seen && (seen.Running is not null || seen.Stamp > Stamp))
        {
            throw new SourceException(
                SourceFault.Unavailable, seen.Running ?? "a MinIO has written to these drives since the import began");
        }
    }

    /// <summary>Returns once a MinIO that this process cannot see would have shown by a write.</summary>
    public async Task AwaitQuietAsync(TimeProvider time, CancellationToken token)
    {
        while (!await RunAsync(() => _watch!.Look().IsQuiet, token))
        {
            await Task.Delay(TimeSpan.FromSeconds(1), time, token);
        }

        RequireStopped();
    }

    public void Dispose()
    {
    }

    private static (string?, long) ContentOf(StoredVersion stored) =>
        (stored.Record.DataFolder, stored.Record.Entry.Nanoseconds);

    /// <summary>A stray MinIO formats emptied drives anew. Following it would remove every imported user.</summary>
    private (DriveLayout, DriveWalk) OpenLayout(IReadOnlyList<string> paths)
    {
        var layout = new DriveLayout(paths);
        return Own?.Marks is { } marks && marks.Has(DriveMarks.Served) && !marks.Has(DriveMarks.Of(layout))
            ? throw new SourceException(
                SourceFault.Changed,
                $"another MinIO than the imported one has formatted them; remove its {Drive.System}")
            : (layout, new DriveWalk(layout));
    }

    private async Task<StoredVersion> FindReadableAsync(
        SourceBucket bucket, SourceVersion version, CancellationToken token)
    {
        SourceVersion listed = version is not { Stored: null, Obstacle: null } ? version
            : (await ListKeyAsync(bucket, version.Key, token))
                .FirstOrDefault(one => one.Id == version.Id && one.LastModified == version.LastModified)
                ?? throw SourceException.Changed();
        return listed.Obstacle is { } cause ? throw SourceException.Unreadable(cause) : listed.Stored!;
    }

    private async IAsyncEnumerable<SourceVersion> WalkAsync(
        SourceBucket bucket, SourceQuery query, [EnumeratorCancellation] CancellationToken token)
    {
        DriveWalk walk = await RunAsync(() => Walk, token);
        using IEnumerator<SourceVersion[]> batches = walk.List(bucket.Name, "", query, token)
            .Chunk(Math.Clamp(query.FirstPage, 1, BatchVersions)).GetEnumerator();
        while (await RunAsync(batches.MoveNext, token))
        {
            foreach (SourceVersion version in batches.Current)
            {
                yield return version;
            }
        }
    }

    private Task<T> RunAsync<T>(Func<T> read, CancellationToken token) => Task.Run(
        () =>
        {
            try
            {
                RequireStopped();
                return read();
            }
            catch (IOException fault) when (DiskException.IsProcessLimit(fault))
            {
                throw new SourceException(SourceFault.Unavailable, fault.Message);
            }
        },
        token);
}
