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
        var objects = listing.Items;
        IReadOnlyList<ReadOnlyMemory<byte>> prefixes = [];
        if (!query.Delimiter.IsEmpty)
        {
            objects = [.. listing.Items.Where(item => !item.IsCommonPrefix)];
            prefixes = [.. listing.Items.Where(item => item.IsCommonPrefix).Select(item => item.Key)];
        }

        var contents = new Objects(call, objects, query.FetchOwner ? call.Owners.Show(call.BucketOwner) : null);
        var last = listing.Items.Count > 0 ? listing.Items[^1].Key : default;

        // An empty page is never truncated: the client would loop forever.
        return new ListingPage(contents, prefixes, last, listing.IsTruncated && listing.Items.Count > 0);
    }

    /// <param name="bucketOwner">Null if owners are not shown.</param>
    private sealed class Objects(S3Call call, IReadOnlyList<ListItem> items, XmlOwner? bucketOwner) : IXmlObjects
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
                    Owner = bucketOwner is not null && call.Access.HasAcls
                        ? ObjectAcls.ShowOwner(call, item.Version!, bucketOwner)
                        : bucketOwner,
                };
            }
        }
    }
}
