using System.Runtime.CompilerServices;
using System.Text;
using Ambry.Backup.Format;
using Ambry.Backup.Settings;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Backup.Restore;

/// <summary>
/// One backup as the source of a restore and of its fall-back. Its versions have <see cref="SourceVersion.Saved"/>, and
/// their content is the stored bytes. It owns the target. Every fault is a <see cref="SourceException"/>. Thread safe.
/// </summary>
internal sealed class BackupSource(BackupRepository repository, BackupReader reader, SavedState state)
    : IImportSource, IAsyncDisposable
{
    public BackupManifest Manifest => reader.Manifest;

    public BackupReader Reader => reader;

    public SavedState State => state;

    /// <summary>Only a lost file concerns single versions. Any other fault stops the work on all of them.</summary>
    public static SourceException Translate(BackupException fault) => new(
        fault.IsLoss ? SourceFault.Damaged : SourceFault.Unavailable,
        char.ToLowerInvariant(fault.Message[0]) + fault.Message[1..].TrimEnd('.'));

    /// <summary>
    /// Returns a row's version as it is stored here. Its number follows its time as far as the order of its key allows,
    /// so that the job and a fall-back choose the same.
    /// </summary>
    /// <param name="newer">The preceding version of the listing, if any.</param>
    public static SourceVersion ToVersion(BackupRow row, SourceVersion? newer)
    {
        ObjectVersion version = row.Version;
        bool isLatest = newer?.Key != row.Key;
        string? id = version.IsNull ? null : row.VersionId;
        ulong byTime = VersionOrder.ImportedAt(version.LastModified);
        var fields = version.Fields.With(VersionFields.Stamps, null).With(VersionFields.Rename, null)
            .With(VersionFields.SourceId, Encoding.UTF8.GetBytes(id ?? ""));
        return new SourceVersion(row.Key, id, version.SizeBytes, version.ETag, version.LastModified)
        {
            IsMarker = version.IsDeleteMarker,
            IsLatest = isLatest,
            Saved = version with
            {
                Number = isLatest ? byTime : Math.Min(byTime, newer!.Saved!.Number - 1),
                ReferenceId = Guid.Empty,
                Fields = fields,
            },
        };
    }

    public async IAsyncEnumerable<SourceVersion> ListAsync(
        SourceBucket bucket, SourceQuery query, [EnumeratorCancellation] CancellationToken token)
    {
        // A marker within a common prefix has already shown that prefix.
        ObjectKey? from = query.After.Span.IsEmpty ? default(ObjectKey)
            : CommonPrefixOf(query.After, query) is { } shown ? AfterAllOf(shown)
            : new ObjectKey((byte[])[.. query.After.Span, 0]);
        while (from is { } start)
        {
            from = null;
            IAsyncEnumerable<BackupRow> rows = reader.ListAsync(bucket.Name, query.Prefix, start, token);
            await foreach (SourceVersion one in ToVersionsAsync(rows))
            {
                if (query.IsCurrentOnly && one is not { IsLatest: true, IsMarker: false })
                {
                    continue;
                }

                if (CommonPrefixOf(one.Key, query) is { } prefix)
                {
                    yield return SourceVersion.OfPrefix(prefix);
                    from = AfterAllOf(prefix);
                    break;
                }

                yield return one;
            }
        }
    }

    public async Task<IReadOnlyList<SourceVersion>> ListKeyAsync(
        SourceBucket bucket, ObjectKey key, CancellationToken token) =>
        await ToVersionsAsync(reader.FindAsync(bucket.Name, key, token)).ToListAsync(token);

    public async Task<Stream> OpenRangeAsync(
        SourceBucket bucket, SourceVersion version, long offset, long length, CancellationToken token)
    {
        try
        {
            string id = version.Id ?? VersionIds.Null;
            BackupRow row = await reader.FindAsync(bucket.Name, version.Key, token)
                .FirstOrDefaultAsync(one => one.VersionId == id, token) ?? throw SourceException.Changed();
            return Open(row, offset, length);
        }
        catch (BackupException fault)
        {
            throw Translate(fault);
        }
    }

    public Task<PackSurvey> SurveyAsync(TimeSpan limit, TimeProvider time, CancellationToken token) =>
        PackSurvey.TakeAsync(repository, Manifest, limit, time, token);

    /// <summary>An unmounted target shows no manifest, and so no damage.</summary>
    public async Task<bool> HasManifestAsync(CancellationToken token)
    {
        try
        {
            await repository.Target.ReadAsync(BackupNames.OfManifest(Manifest.Backup.Id), 0, new byte[1], token);
            return true;
        }
        catch (BackupException fault)
        {
            return fault.Fault == BackupFault.Unavailable ? throw Translate(fault) : false;
        }
    }

    /// <summary>The last read fails unless all bytes match the row's hash.</summary>
    public Stream Open(BackupRow row) => new Content(reader.Open(row));

    public Stream Open(BackupRow row, long offset, long length) => new Content(reader.Open(row, offset, length));

    public Task<IReadOnlyDictionary<string, DateTimeOffset?>> ListBucketsAsync(CancellationToken token) =>
        throw NoImport();

    public Task<SourceSettings> ReadSettingsAsync(string bucket, CancellationToken token) => throw NoImport();

    public Task<SourceObject> OpenAsync(
        SourceBucket bucket, SourceVersion version, bool withContent, CancellationToken token) => throw NoImport();

    public Task<SourceLabels> ReadLabelsAsync(SourceBucket bucket, SourceVersion version, CancellationToken token) =>
        throw NoImport();

    /// <summary>A fall-back ends with its process, which need not wait for the reads ahead.</summary>
    public void Dispose() => _ = DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await reader.DisposeAsync();
        repository.Target.Dispose();
    }

    /// <summary>S3's view of a version would lose its owner, its ACL and its envelope.</summary>
    private static SourceException NoImport() => SourceException.Refused("only a restore reads a backup");

    private static async IAsyncEnumerable<SourceVersion> ToVersionsAsync(IAsyncEnumerable<BackupRow> rows)
    {
        await using IAsyncEnumerator<BackupRow> next = rows.GetAsyncEnumerator();
        for (SourceVersion? version = null; await MoveAsync();)
        {
            yield return version = ToVersion(next.Current, version);
        }

        async ValueTask<bool> MoveAsync()
        {
            try
            {
                return await next.MoveNextAsync();
            }
            catch (BackupException fault)
            {
                throw Translate(fault);
            }
        }
    }

    private static ObjectKey? CommonPrefixOf(ObjectKey key, SourceQuery query)
    {
        int start = query.Prefix.Span.Length;
        return !query.Delimiter.Span.IsEmpty && key.Span.StartsWith(query.Prefix.Span)
            && key.Span[start..].IndexOf(query.Delimiter.Span) is >= 0 and var at
            ? new ObjectKey(key.Bytes[..(start + at + query.Delimiter.Span.Length)])
            : null;
    }

    /// <summary>The first key above all with a prefix; null if there is none.</summary>
    private static ObjectKey? AfterAllOf(ObjectKey prefix) =>
        prefix.Span.TrimEnd(byte.MaxValue) is [.. var head, var last]
            ? new ObjectKey((byte[])[.. head, (byte)(last + 1)])
            : null;

    private sealed class Content(IBlobReader blocks) : ForwardStream
    {
        private ReadOnlyMemory<byte> _block;

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                _block = _block.IsEmpty ? await blocks.ReadAsync(cancellationToken) : _block;
            }
            catch (BackupException fault)
            {
                throw Translate(fault);
            }

            int count = Math.Min(buffer.Length, _block.Length);
            _block[..count].CopyTo(buffer);
            _block = _block[count..];
            return count;
        }

        public override async ValueTask DisposeAsync()
        {
            await blocks.DisposeAsync();
            await base.DisposeAsync();
        }
    }
}
