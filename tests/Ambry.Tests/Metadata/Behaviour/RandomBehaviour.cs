using System.Globalization;
using System.Text;
using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Behaviour;

/// <summary>How every metadata store follows the model through random changes.</summary>
public abstract class RandomBehaviour(StoreSource source) : MetadataStoreBehaviour(source)
{
    private static readonly string[] RandomNames = ["a", "a/1", "a/2", "b", "b/x/1", "b/x/2"];

    /// <summary>
    /// The same random changes to the store and to the model: equal outcomes, and equal versions, listings, holds and
    /// deletions all along. Versions are told apart by their holders, so only their order counts.
    /// </summary>
    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    [InlineData(13)]
    public async Task Random_changes_come_to_the_same_as_in_the_model(int seed)
    {
        var random = new Random(seed);
        var model = new ModelMetadataStore(Store.ShardCount, 0);
        var made = await model.CreateBucketAsync("bucket", "owner", "region", 0, MetadataSamples.Time, Token);
        var real = new Side(Store, Bucket, Bucket);
        var plain = new Side(model, made.Bucket!, made.Bucket!);
        for (int step = 0; step < Source.RandomSteps; step++)
        {
            var change = RandomChange(random);
            string left = await change(real);
            string right = await change(plain);
            left.ShouldBe(right, $"seed {seed} step {step}");
            if (step % 8 == 0)
            {
                var look = RandomLook(random);
                (await look(real)).ShouldBe(await look(plain), $"seed {seed} look at step {step}");
            }
        }

        (await ReclaimedAsync(real)).ShouldBe(await ReclaimedAsync(plain), $"seed {seed}");
    }

    private Func<Side, Task<string>> RandomChange(Random random)
    {
        var key = MetadataSamples.Key(RandomNames[random.Next(RandomNames.Length)]);
        var version = Sample.Version($"e{random.Next(3)}");
        var condition = RandomCondition(random);
        var other = MetadataSamples.Key(RandomNames[random.Next(RandomNames.Length)]);
        bool isStale = random.Next(8) == 0;
        MarkerSeed? marker = isStale && random.Next(2) == 0 ? null : Marker();
        int pick = random.Next(8);
        int number = 1 + random.Next(3);
        var part = Sample.Part(number);
        var upload = Sample.Upload(key.ToString());
        switch (random.Next(14))
        {
            case 0:
                var mode = random.Next(2) == 0 ? VersioningMode.Enabled : VersioningMode.Suspended;
                return side => ModeAsync(side, mode);
            case 1 or 2 or 3:
                return async side => Show(await side.Store.CommitObjectAsync(
                    side.Seen(isStale), key, version, condition, Token));
            case 4 or 5:
                return async side => Show(await side.Store.DeleteObjectAsync(
                    side.Seen(isStale), key, condition, marker, Token));
            case 6 or 7 or 8:
                return async side => Show(await side.Store.DeleteVersionAsync(
                    side.Bucket, key, await side.PickAsync(key, pick), condition, Token));
            case 9:
                KeyValuePair<string, string>[] tags = [new($"t{pick}", "v")];
                return async side => Show(await side.Store.SetTagsAsync(
                    side.Bucket, key, pick == 0 ? null : await side.PickAsync(key, pick), tags, Token));
            case 10:
                return async side => await CopyAsync(side, key, other, pick, version);
            case 11:
                return async side => $"{await side.Store.CreateUploadAsync(side.Bucket, upload, Token)}";
            case 12:
                return async side => await side.UploadAsync(pick) is { } present
                    ? $"{await side.Store.PutPartAsync(side.Bucket, present.Key, present.Id, part, Token)}"
                    : "none";
            default:
                return async side => await EndUploadAsync(side, pick, version, condition);
        }
    }

    private static WriteCondition RandomCondition(Random random) => random.Next(10) switch
    {
        0 => new WriteCondition(IfMatch: "*"),
        1 => new WriteCondition(IfMatch: "e1"),
        2 => new WriteCondition(IfNoneMatch: "*"),
        3 => new WriteCondition(IfNoneMatch: "e2"),
        4 => new WriteCondition(IfSizeBytes: 5),
        _ => default,
    };

    private static Func<Side, Task<string>> RandomLook(Random random)
    {
        byte[] prefix = RandomPart(random);
        byte[] delimiter = random.Next(2) == 0 ? [] : "/"u8.ToArray();
        byte[] after = RandomPart(random);
        int max = random.Next(1, 8);
        int pick = random.Next(8);
        bool hasVersion = after.Length > 0 && random.Next(2) == 0;
        return async side =>
        {
            var objects = await side.Store.ListObjectsAsync(
                side.Bucket, new ListQuery(prefix, delimiter, after, max), Token);
            VersionRef? marker = hasVersion ? await side.PickAsync(new ObjectKey(after), pick) : null;
            var versions = await side.Store.ListVersionsAsync(
                side.Bucket, new VersionListQuery(prefix, delimiter, after, marker, max), Token);
            var all = await side.Store.ListVersionsAsync(
                side.Bucket, new VersionListQuery(default, default, default, null, 10_000), Token);
            var text = new StringBuilder();
            foreach (var item in objects.Items)
            {
                text.AppendLine(
                    CultureInfo.InvariantCulture, $"{Encoding.UTF8.GetString(item.Key.Span)} {Show(item.Version)}");
            }

            foreach (var item in versions.Items.Concat(all.Items))
            {
                text.AppendLine(
                    CultureInfo.InvariantCulture,
                    $"{Encoding.UTF8.GetString(item.Key.Span)} {Show(item.Version)} {item.IsLatest}");
            }

            foreach (string name in RandomNames)
            {
                var held = await side.Store.ListReferencesAsync(side.Bucket.Id, MetadataSamples.Key(name), Token);
                text.AppendJoin(' ', held.Blobs.Select(blob => $"{blob}").Order(StringComparer.Ordinal)).AppendLine();
            }

            return text.Append(objects.IsTruncated).Append(versions.IsTruncated).ToString();
        };
    }

    private static byte[] RandomPart(Random random) => random.Next(2) == 0
        ? []
        : Encoding.UTF8.GetBytes(RandomNames[random.Next(RandomNames.Length)][..^random.Next(2)]);

    private static async Task<string> ModeAsync(Side side, VersioningMode mode)
    {
        var set = await side.Store.SetBucketSettingAsync(
            side.Bucket, BucketSettings.Versioning, BucketSettings.ToBytes(mode), Token);
        side.Bucket = set.Bucket!;
        return $"{set.Error} {side.Bucket.Versioning}";
    }

    /// <summary>As a copy is made: the reference first, then the key.</summary>
    private static async Task<string> CopyAsync(
        Side side, ObjectKey from, ObjectKey to, int pick, ObjectVersion version)
    {
        var found = await side.Store.FindVersionAsync(side.Bucket, from, await side.PickAsync(from, pick), Token);
        if (found.Version is not { Kind: VersionKind.Object } source)
        {
            return $"no source {found.Error}";
        }

        var owningKey = source.Blob.OwningKey ?? new OwningKey(side.Bucket, from, source.ReferenceId);
        var copy = version with { Blob = new BlobReference(source.Blob.Id, owningKey) };
        var added = await side.Store.AddReferenceAsync(side.Bucket, from, source, copy.ReferenceId, Token);
        return $"{added} {Show(await side.Store.CommitObjectAsync(side.Bucket, to, copy, default, Token))}";
    }

    private static async Task<string> EndUploadAsync(
        Side side, int pick, ObjectVersion version, WriteCondition condition)
    {
        if (await side.UploadAsync(pick) is not { } upload)
        {
            return "none";
        }

        if (pick % 3 == 0)
        {
            return $"{await side.Store.AbortUploadAsync(side.Bucket, upload.Key, upload.Id, Token)}";
        }

        var parts = await side.Store.ListPartsAsync(side.Bucket, upload.Key, upload.Id, pick % 2, 10, Token);
        return Show(await side.Store.CompleteUploadAsync(
            side.Bucket, upload.Key, upload.Id, parts.Parts, version, condition, Token));
    }

    /// <summary>Every blob that the queues give up, in order of its id.</summary>
    private static async Task<string> ReclaimedAsync(Side side)
    {
        var deleted = new List<string>();
        bool isAny = true;
        while (isAny)
        {
            isAny = false;
            for (int shard = 0; shard < side.Store.ShardCount; shard++)
            {
                foreach (var item in await side.Store.ReadGarbageQueueAsync(shard, 0, 10_000, Token))
                {
                    isAny = true;
                    if (item.DeleteBlob is { } blob)
                    {
                        deleted.Add($"{blob}");
                    }
                    else
                    {
                        await side.Store.ReleaseReferenceAsync(item.ReleaseReference!, Token);
                    }

                    await side.Store.AcknowledgeGarbageAsync(shard, [item.Sequence], Token);
                }
            }
        }

        return string.Join('\n', deleted.Order(StringComparer.Ordinal));
    }

    private static string Show(ObjectResult result) => $"{result.Error} {Show(result.Version)}";

    private static string Show(ObjectVersion? version) => version is null
        ? "-"
        : $"{version.Kind} {version.IsNull} {version.ReferenceId} {version.Blob.Id} {version.ETag} {version.UploadId} "
            + string.Join(',', version.Tags.Select(tag => tag.Key));

    /// <summary>One of the two that are compared.</summary>
    private sealed class Side(IMetadataStore store, BucketRecord bucket, BucketRecord stale)
    {
        public IMetadataStore Store { get; } = store;

        public BucketRecord Bucket { get; set; } = bucket;

        /// <summary>As it was before it had versioning.</summary>
        public BucketRecord Stale { get; } = stale;

        public BucketRecord Seen(bool isStale) => isStale ? Stale : Bucket;

        /// <summary>The n-th version of a name; the null version, or one that is not there, when there are fewer.
        /// </summary>
        public async Task<VersionRef> PickAsync(ObjectKey key, int pick)
        {
            var query = new VersionListQuery(key.Bytes, default, default, null, 1000);
            var page = await Store.ListVersionsAsync(Bucket, query, Token);
            var versions = page.Items.Where(item => new ObjectKey(item.Key) == key).ToList();
            return pick < versions.Count ? VersionRef.Of(versions[pick].Version!)
                : pick % 2 == 0 ? VersionRef.Null
                : new VersionRef(ulong.MaxValue / 2);
        }

        public async Task<UploadRecord?> UploadAsync(int pick)
        {
            var page = await Store.ListUploadsAsync(
                Bucket, new UploadListQuery(default, default, default, null, 100), Token);
            return pick < page.Items.Count ? page.Items[pick].Upload : null;
        }
    }
}
