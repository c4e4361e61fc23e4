using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Listing;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Operations;

/// <summary>One page of a listing, for both API versions.</summary>
/// <param name="LastItem">The key or common prefix after which the next page starts; empty on an empty page.</param>
internal sealed record ListingPage(
    IReadOnlyList<XmlObject> Contents,
    IReadOnlyList<ReadOnlyMemory<byte>> CommonPrefixes,
    ReadOnlyMemory<byte> LastItem,
    bool IsTruncated)
{
    public static async Task<ListingPage> ReadAsync(
        IObjectStore store, S3Call call, ListObjectsQuery query)
    {
        var request = new ListQuery(query.Prefix, query.Delimiter, query.After, query.MaxKeys);
        var listing = (await store.ListObjectsAsync(call.Bucket, request, call.Aborted)).Require(call);
        var owner = query.FetchOwner ? call.Owners.Show(call.BucketOwner) : null;
        var contents = new List<XmlObject>(listing.Items.Count);
        var prefixes = new List<ReadOnlyMemory<byte>>();
        foreach (var item in listing.Items)
        {
            if (item.Version is { } found)
            {
                contents.Add(Show(item.Key, found, owner is null ? null : ObjectAcls.ShowOwner(call, found, owner)));
            }
            else
            {
                prefixes.Add(item.Key);
            }
        }

        var last = listing.Items.Count > 0 ? listing.Items[^1].Key : default;

        // An empty page is never truncated: the client would loop forever.
        return new ListingPage(contents, prefixes, last, listing.IsTruncated && listing.Items.Count > 0);
    }

    private static XmlObject Show(ReadOnlyMemory<byte> key, ObjectVersion found, XmlOwner? owner) => new(
        key,
        found.LastModified,
        found.ETag,
        found.SizeBytes,
        found.Checksum?.Algorithm,
        Checksums.TypeName(found.Checksum),
        owner)
    {
        StorageClass = StoredClass.Of(found.Headers),
    };
}
