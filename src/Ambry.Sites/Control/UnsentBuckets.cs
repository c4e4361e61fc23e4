using System.Globalization;
using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Control;

/// <summary>
/// Knows the peers that have never received a bucket, and so have no version in it to destroy. The primary creates a
/// bucket with a mark for each peer, and removes the mark before it reads the state that it sends. Stateless.
/// </summary>
internal static class UnsentBuckets
{
    public static BucketSeed Mark(GroupView view, BucketSeed seed) => seed with
    {
        Settings = seed.Settings.SetItems(
            view.Peers.Select(peer => KeyValuePair.Create(NameOf(peer.Member), EpochOf(view)))),
    };

    /// <summary>The peers that may have the bucket. In another epoch, another primary may have sent it.</summary>
    public static SiteClient[] ListInformed(GroupView view, BucketRecord bucket) =>
    [
        .. view.Peers.Where(
            peer => !bucket.Settings.GetValueOrDefault(NameOf(peer.Member)).Span.SequenceEqual(EpochOf(view).Span)),
    ];

    /// <summary>Reads a bucket for a peer. A change that has counted on the mark is in the result.</summary>
    public static async ValueTask<BucketRecord?> ReadForAsync(
        SiteServices services, SiteMember? peer, string name, CancellationToken token)
    {
        var bucket = await services.Metadata.Control.ReadBucketAsync(name, token);
        if (peer is null || bucket?.HasSetting(NameOf(peer)) != true)
        {
            return bucket;
        }

        var error = (await services.Local.SetBucketSettingAsync(bucket, NameOf(peer), null, token)).Error;
        if (error == MetadataError.NoSuchBucket)
        {
            // It is being deleted. If that fails, the journal has it again.
            return null;
        }

        SiteServices.Require(error, $"the bucket {name}");
        return await ReadForAsync(services, peer, name, token);
    }

    private static string NameOf(SiteMember peer) =>
        SharedNames.UnsentPrefix + peer.Number.ToString(CultureInfo.InvariantCulture);

    private static ReadOnlyMemory<byte> EpochOf(GroupView view) =>
        Encoding.ASCII.GetBytes(view.Group.Epoch.ToString(CultureInfo.InvariantCulture));
}
