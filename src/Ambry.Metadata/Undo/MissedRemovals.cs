namespace Ambry.Metadata.Undo;

/// <summary>Stores each bucket's <see cref="MissedRemoval"/>s. A fault is an IOException. Stateless.</summary>
public static class MissedRemovals
{
    /// <summary>Returns those that concern a range and are within the retention, oldest first.</summary>
    /// <param name="since">Null for all.</param>
    public static async Task<List<MissedRemoval>> ListAsync(
        ShardedMetadataStore store, TrashRange range, DateTimeOffset? since, CancellationToken token)
    {
        var all = MissedRemoval.Decode(await store.Settings.FindAsync(SettingOf(range.Bucket.Id), token));
        var oldest = store.Trash.FindRetentionStart(range.Bucket);
        return all.FindAll(one => one.Concerns(range) && !(one.At < since) && one.At > oldest);
    }

    /// <summary>A full disk must not stop a deletion. It pauses undo, which moves the horizon.</summary>
    public static async Task AddAsync(
        ISystemSettings settings, BucketId bucket, IReadOnlyList<MissedRemoval> removals, CancellationToken token)
    {
        var error = await settings.UpdateAsync(
            SettingOf(bucket), stored => MissedRemoval.Encode([.. MissedRemoval.Decode(stored), .. removals]), token);
        if (error is not (MetadataError.None or MetadataError.Full))
        {
            throw new IOException($"The system shard of the metadata store takes no change: {error}.");
        }
    }

    internal static string SettingOf(BucketId bucket) => $"undo-missed/{bucket.Value}";
}
