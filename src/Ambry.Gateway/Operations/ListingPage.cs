using Ambry.Gateway.Minio;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Listing;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Operations;

/// <summary>One page of a listing, for both API versions.</summary>
/// <param name="LastItem">The key or common prefix after which the next page starts; empty on an empty page.</param>
internal sealed record ListingPage(
    IXmlObjects Contents,
    IReadOnlyList<ReadOnlyMemory<byte>> CommonPrefixes,
    ReadOnlyMemory<byte> LastItem,
    bool IsTruncated)
{
    public static async Task<ListingPage> ReadAsync(
        IObjectStore store, S3Call call, ListObjectsQuery query)
    {
        var request = new ListQuery(query.Prefix, query.Delimiter, query.After, query.MaxKeys);
        var listing = (await store.ListObjectsAsync(call.Bucket, request, call.Aborted)).Require(call);
        var (items, covered) = (listing.Items, listing.Items.Count);
        XmlDetails[]? details = null;
        if (ListedDetails.AreAsked(call))
        {
            (var entries, covered) = await new ListedDetails(store, call)
                .ReadAsync(items.Select(item => new VersionListItem(item.Key, item.Version, IsLatest: true)));
            items = [.. entries.Select(entry => new ListItem(entry.Item.Key, entry.Item.Version))];
            details = [.. entries.Select(entry => entry.Details).OfType<XmlDetails>()];
        }

        var objects = items;
        IReadOnlyList<ReadOnlyMemory<byte>> prefixes = [];
        if (!query.Delimiter.IsEmpty)
        {
            objects = [.. items.Where(item => !item.IsCommonPrefix)];
            prefixes = [.. items.Where(item => item.IsCommonPrefix).Select(item => item.Key)];
        }

        var owner = query.FetchOwner ? call.Owners.Show(call.BucketOwner) : null;
        var last = covered > 0 ? listing.Items[covered - 1].Key : default;

        // A page that covers nothing is never truncated: the client would loop forever.
        bool isTruncated = covered > 0 && (listing.IsTruncated || covered < listing.Items.Count);
        return new ListingPage(new Objects(call, objects, owner, details), prefixes, last, isTruncated);
    }

    /// <param name="bucketOwner">Null if owners are not shown.</param>
    private sealed class Objects(
        S3Call call, IReadOnlyList<ListItem> items, XmlOwner? bucketOwner, XmlDetails[]? details) : IXmlObjects
    {
        public int Count { get; } = items.Count;

        public XmlObject this[int index]
        {
            get
            {
                var item = items[index];
                var fields = item.ReadFields();
                return new XmlObject
                {
                    Key = item.Key.Span,
                    LastModified = fields.LastModified,
                    ETag = fields.ETag,
                    SizeBytes = fields.SizeBytes,
                    ChecksumAlgorithm = fields.ChecksumAlgorithm,
                    IsChecksumComposite = fields.IsChecksumComposite,
                    StorageClass = StoredClass.Of(fields),
                    Details = details?[index],
                    Owner = bucketOwner is not null && call.Access.HasAcls
                        ? ObjectAcls.ShowOwner(call, item.Version!, bucketOwner)
                        : bucketOwner,
                };
            }
        }
    }
}
