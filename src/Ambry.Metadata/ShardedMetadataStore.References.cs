using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata;

/// <summary>Shard-wide scans of references, used to find references that belong to no key.</summary>
public abstract partial class ShardedMetadataStore
{
    private const int ReferencesOfPage = 1000;

    public async ValueTask<ReferencePage> ListSharedAsync(int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        var page = await ScanTableAsync(shard, StateKeys.ReferenceTable, from, token);
        return page.Error != MetadataError.None
            ? new ReferencePage(page.Error, [], default)
            : new ReferencePage(
                MetadataError.None,
                [.. page.Rows.Select(row => StateKeys.ReadReference(row.Key.Span))],
                page.IsTruncated ? (byte[])[.. page.Rows[^1].Key.Span, 0] : default);
    }

    /// <remarks>
    /// An older version may become current and so move before the cursor. A page that ends within a key is therefore
    /// followed by all versions of that key.
    /// </remarks>
    public async ValueTask<ReferencePage> ListVersionReferencesAsync(
        int shard, ReadOnlyMemory<byte> from, CancellationToken token)
    {
        var page = await ScanTableAsync(shard, StateKeys.ObjectTable, from, token);
        if (page.Error != MetadataError.None)
        {
            return new ReferencePage(page.Error, [], default);
        }

        ReadOnlyMemory<byte> next = default;
        if (page.IsTruncated)
        {
            var last = page.Rows[^1].Key;
            next = StateKeys.CurrentOf(last.Span) is { } name && name.AsSpan().SequenceCompareTo(from.Span) > 0
                ? name
                : (byte[])[.. last.Span, 0];
        }

        return new ReferencePage(
            MetadataError.None,
            [
                .. page.Rows.Select(row => StoredValues.Version(row.Value!.Value))
                    .Where(version => version.Kind == VersionKind.Object)
                    .Select(version => new ReferenceKey(version.Blob.Id, version.ReferenceId)),
            ],
            next);
    }

    public ValueTask<MetadataError> ReleaseSharedAsync(int shard, ReferenceKey reference, CancellationToken token) =>
        ChangeAsync(_shards[shard], new ReleaseReferenceCommand(reference.Blob, reference.ReferenceId), token);

    private async ValueTask<ShardPage> ScanTableAsync(
        int shard, byte table, ReadOnlyMemory<byte> from, CancellationToken token) => await _shards[shard].ReadAsync(
        new ScanQuery(
            null,
            from.IsEmpty ? StateKeys.Table(table) : from,
            StateKeys.Table((byte)(table + 1)),
            ReferencesOfPage),
        token);
}
