using Ambry.Metadata;
using Ambry.Node;

namespace Ambry.Host.Minio;

/// <summary>
/// Marks a store that begins in MinIO's place, so that all its policies check forwarded addresses. Each gateway reads
/// or writes the mark before it serves, and so before the first bucket. It never changes afterwards.
/// </summary>
internal static class ForwardingMark
{
    private const string SettingName = "check-forwarded";

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns whether the store has the mark. Waits for the metadata store.</summary>
    public static async Task<bool> PrepareAsync(NodeContext node, ShardedMetadataStore store, CancellationToken token)
    {
        bool? isMarked;
        while ((isMarked = await TryPrepareAsync(store, node.Options.S3!.Gateway.IsLenient, token)) is null)
        {
            await Task.Delay(RetryPause, node.Time, token);
        }

        return isMarked.Value;
    }

    private static async Task<bool?> TryPrepareAsync(ShardedMetadataStore store, bool isMinio, CancellationToken token)
    {
        try
        {
            // In this order, because another gateway may write the mark and create a bucket between the two reads.
            bool isWanted = isMinio && await store.Trash.IsStoreNewAsync(token);
            bool isMarked = await store.Settings.FindAsync(SettingName, token) is not null;
            if (isMarked || !isWanted)
            {
                return isMarked;
            }

            SettingResult stored = await store.Settings.PutAsync(SettingName, "1"u8.ToArray(), null, token);
            return stored.Error == MetadataError.None ? true : null;
        }
        catch (IOException)
        {
            // The metadata store reports its own outages.
            return null;
        }
    }
}
