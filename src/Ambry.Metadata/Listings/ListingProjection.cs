using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Listings;

/// <summary>Reduces the object table to the rows and fields that a listing shows. Thread safe.</summary>
internal sealed class ListingProjection : IScanProjection
{
    /// <summary>Longer values are cut to the listed fields; most have a few hundred bytes.</summary>
    private const int UncutBytesMax = IShardState.PackedBytesMax;

    public static readonly ListingProjection Objects = new(withVersions: false);
    private static readonly ListingProjection Versions = new(withVersions: true);

    private readonly bool _withVersions;

    // Cutting walks over all parts. Leaves keep summaries; this table does the same for the long values of a
    // memtable, each of which has its own array, for as long as they live.
    private readonly ConditionalWeakTable<byte[], byte[]> _cuts = [];

    private ListingProjection(bool withVersions) => _withVersions = withVersions;

    /// <summary>Null for the other tables, which are listed as they are stored.</summary>
    public static ListingProjection? Of(KeysQuery query) =>
        query.Table != StateKeys.ObjectTable ? null : query.WithVersions ? Versions : Objects;

    public ShardItem? Project(ShardItem item)
    {
        // A leaf can span tables. A malformed key stays, so that the listing reports it.
        var key = item.Key.Span;
        if (key is not [StateKeys.ObjectTable, ..]
            || !StateKeys.TryFindSuffix(key, out int suffix)
            || suffix == key.Length)
        {
            return item;
        }

        bool isLive = key[suffix] == StateKeys.CurrentVersion && !VersionCodec.IsDeleteMarker(item.Value.Span);
        return isLive || _withVersions ? Cut(item) : null;
    }

    /// <summary>Drops the parts of a large object version.</summary>
    public ShardItem Cut(ShardItem item) => item.Value.Length > UncutBytesMax
        ? item with { Value = Cut(item.Value) }
        : item;

    private ReadOnlyMemory<byte> Cut(ReadOnlyMemory<byte> value) =>
        MemoryMarshal.TryGetArray(value, out var segment) && segment.Array!.Length == value.Length
            ? _cuts.GetOrAdd(
                segment.Array,
                static (whole, withVersions) => VersionCodec.ForListing(whole, withVersions).ToArray(),
                _withVersions)
            : VersionCodec.ForListing(value, _withVersions);
}
