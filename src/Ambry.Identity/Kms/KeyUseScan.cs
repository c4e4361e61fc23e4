using Ambry.Gateway.Encryption;
using Ambry.Metadata;
using Ambry.S3.Xml;

namespace Ambry.Identity.Kms;

/// <summary>
/// Searches all bucket defaults, uploads and versions, and all that undo keeps, for a use of one master key. Read-only.
/// </summary>
internal sealed class KeyUseScan(IMetadataStore metadata, string keyName)
{
    private const int PageItems = 1000;

    /// <summary>Describes the first use; null if there is none.</summary>
    /// <exception cref="IOException">Some metadata could not be read.</exception>
    public async ValueTask<string?> FindFirstAsync(CancellationToken token)
    {
        foreach (BucketRecord bucket in await metadata.ListBucketsAsync(token))
        {
            // Uploads come before versions, because an upload can become a version during the scan.
            string? use = await IsDefaultAsync(bucket, token) ? "the default encryption"
                : await FindUploadAsync(bucket, token) ?? await FindVersionAsync(bucket, token);
            if (use is not null)
            {
                return $"{use} of bucket {bucket.Name}";
            }
        }

        // Undo comes last, because a version or a bucket can be deleted during the scan.
        return metadata is ShardedMetadataStore store ? await FindKeptAsync(store, token) : null;
    }

    private static string Describe(string use, string bucket) =>
        $"{use}, which undo keeps; 'ambryctl undo erase {bucket} --yes' gives up all that it keeps there";

    private static void Require(MetadataError error)
    {
        if (error is not (MetadataError.None or MetadataError.NoSuchBucket))
        {
            throw new IOException($"The metadata store cannot be searched now ({error}); try again.");
        }
    }

    private bool Uses(IReadOnlyList<VersionField>? fields) => Envelope.Of(fields ?? [])?.KeyName == keyName;

    private async ValueTask<bool> IsDefaultAsync(BucketRecord bucket, CancellationToken token) =>
        await metadata.FindBucketSettingAsync(bucket, BucketSettings.Encryption, token) is { } document
        && KeyNames.Parse(EncryptionConfiguration.Parse(document).KeyId) == keyName;

    private async ValueTask<string?> FindKeptAsync(ShardedMetadataStore store, CancellationToken token)
    {
        HashSet<BucketId> withRows = [];
        for (int shard = 0; shard < store.ShardCount; shard++)
        {
            withRows.UnionWith((await store.Trash.ListTalliesAsync(shard, token)).Select(one => one.Bucket));
        }

        var deleted = (await store.Trash.ListBucketsAsync(token)).Select(one => one.Record.Id).ToHashSet();
        foreach (BucketId id in withRows.Union(deleted))
        {
            var whole = deleted.Contains(id) ? (await store.Trash.FindDeletedAsync(id, token))?.Record : null;
            if ((whole ?? await store.Trash.FindBucketAsync(id, token)) is not { } bucket)
            {
                continue;
            }

            string name = whole is null ? bucket.Name : $"{bucket.Name}@{id.Value}";
            if (whole is not null && await IsDefaultAsync(whole, token))
            {
                return Describe($"the default encryption of the deleted bucket {bucket.Name}", name);
            }

            if (await store.Trash.WalkAsync(new(bucket, default), token).AnyAsync(r => Uses(r.Version.Fields), token))
            {
                return Describe($"a deleted or overwritten object of bucket {bucket.Name}", name);
            }
        }

        return null;
    }

    private async ValueTask<string?> FindUploadAsync(BucketRecord bucket, CancellationToken token)
    {
        var query = new UploadListQuery(default, default, default, null, PageItems);
        while (true)
        {
            var page = await metadata.ListUploadsAsync(bucket, query, token);
            Require(page.Error);
            bool isUsed = page.Items.Any(item => Uses(item.Upload?.Fields));
            if (isUsed || !page.IsTruncated)
            {
                return isUsed ? "an unfinished upload" : null;
            }

            query = query with { KeyMarker = page.Items[^1].Key, UploadIdMarker = page.Items[^1].Upload?.Id };
        }
    }

    private async ValueTask<string?> FindVersionAsync(BucketRecord bucket, CancellationToken token) =>
        await metadata.WalkVersionsAsync(bucket, VersionWalk.All, token).AnyAsync(
            item => Uses(item.Version?.Fields), token)
            ? "an object version"
            : null;
}
