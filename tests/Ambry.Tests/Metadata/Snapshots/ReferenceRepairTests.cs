using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Snapshots;

/// <summary>Objects that come to share their blobs between the readings of two shards.</summary>
public sealed class ReferenceRepairTests
{
    private const int Count = 12;

    private readonly MetadataSamples _samples = new(40);

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task What_was_copied_during_a_backup_lives_until_its_last_name_is_gone()
    {
        await using var first = await BackupTesting.OpenAsync(new SimDisk(), shards: 2);
        var (bucket, sources) = await FillAsync(first);

        var (second, summary) = await RestoreAsync(first, async () =>
        {
            for (int i = 0; i < Count; i++)
            {
                await CopyAsync(first, bucket, i, sources[i]);
            }
        });

        await using var restored = second;
        summary.ReferencesAdded.ShouldBeInRange(1, Count - 1);
        int there = 0;
        for (int i = 0; i < Count; i++)
        {
            var blob = sources[i].Blob.Id;
            await second.DeleteObjectAsync(bucket, Source(i), default, null, None);
            if ((await second.FindObjectAsync(bucket, Copy(i), None)).Version is null)
            {
                continue;
            }

            there++;
            (await CollectGarbageAsync(second)).ShouldNotContain(blob);
            await second.DeleteObjectAsync(bucket, Copy(i), default, null, None);
            (await CollectGarbageAsync(second)).ShouldBe([blob]);
        }

        there.ShouldBeGreaterThan(0);
    }

    [Fact]
    public async Task What_was_lent_during_a_backup_lives_until_it_is_given_back()
    {
        await using var first = await BackupTesting.OpenAsync(new SimDisk(), shards: 2);
        var (bucket, sources) = await FillAsync(first);
        var sharedParts = sources.ConvertAll(_ => _samples.Id());

        // Only the list that is shared says whose holder it is: no name of the backup does.
        var (second, _) = await RestoreAsync(first, async () =>
        {
            for (int i = 0; i < Count; i++)
            {
                (await first.AddReferenceAsync(bucket, Source(i), sources[i], sharedParts[i], None))
                    .ShouldBe(MetadataError.None);
            }
        });

        await using var restored = second;
        for (int i = 0; i < Count; i++)
        {
            var blob = sources[i].Blob.Id;
            await second.DeleteObjectAsync(bucket, Source(i), default, null, None);
            (await CollectGarbageAsync(second)).ShouldBeEmpty();
            var owningKey = new OwningKey(bucket, Source(i), sources[i].ReferenceId);
            await second.ReleaseReferenceAsync(new ReferenceRelease(blob, owningKey, sharedParts[i]), None);
            (await CollectGarbageAsync(second)).ShouldBe([blob]);
        }
    }

    [Fact]
    public async Task What_an_object_was_made_of_that_was_copied_during_a_backup_is_not_deleted_for_itself()
    {
        await using var first = await BackupTesting.OpenAsync(new SimDisk(), shards: 2);
        var (bucket, sources) = await FillAsync(first);
        var uploads = new List<(UploadRecord Upload, PartRecord Part)>();
        for (int i = 0; i < Count; i++)
        {
            var (upload, part) = (_samples.Upload($"upload-{i}"), _samples.Part(1));
            uploads.Add((upload, part));
            await first.CreateUploadAsync(bucket, upload, None);
            await first.PutPartAsync(bucket, upload.Key, upload.Id, part, None);
        }

        // Appended to, or completed, and then copied.
        var (second, _) = await RestoreAsync(first, async () =>
        {
            for (int i = 0; i < Count; i++)
            {
                var appended = await first.ExchangeObjectAsync(
                    bucket, Source(i), sources[i].ReferenceId, Composite(), absorbs: true, keepsTags: true, None);
                await CopyAsync(first, bucket, i, appended.Version!);
                var (upload, part) = uploads[i];
                var completed = await first.CompleteUploadAsync(
                    bucket, upload.Key, upload.Id, [part], Composite(), default, None);
                (await first.AddReferenceAsync(bucket, upload.Key, completed.Version!, _samples.Id(), None))
                    .ShouldBe(MetadataError.None);
            }
        });

        await using var restored = second;
        for (int i = 0; i < Count; i++)
        {
            await second.DeleteObjectAsync(bucket, Copy(i), default, null, None);
        }

        (await CollectGarbageAsync(second)).ShouldBeEmpty("the old object may be a piece of what was copied");
        for (int i = 0; i < Count; i++)
        {
            await second.DeleteObjectAsync(bucket, Source(i), default, null, None);
            await second.AbortUploadAsync(bucket, uploads[i].Upload.Key, uploads[i].Upload.Id, None);
        }

        var deleted = await CollectGarbageAsync(second);
        deleted.Intersect(sources.Select(source => source.Blob.Id)).ShouldBeEmpty();
        deleted.Intersect(uploads.Select(upload => upload.Part.Blob)).ShouldBeEmpty();

        ObjectVersion Composite()
        {
            var blob = _samples.Blob();
            return _samples.Version("composite", new BlobReference(new BlobId(
                blob.Origin, blob.Account, blob.Container, blob.Partition, BlobKind.Composite, blob.Uuid)));
        }
    }

    private static ObjectKey Source(int i) => MetadataSamples.Key($"source-{i}");

    private static ObjectKey Copy(int i) => MetadataSamples.Key($"copy-{i}");

    private async Task<(BucketRecord Bucket, List<ObjectVersion> Sources)> FillAsync(LocalMetadataStore store)
    {
        var bucket = await BackupTesting.BucketAsync(store, "bucket");
        var sources = new List<ObjectVersion>();
        for (int i = 0; i < Count; i++)
        {
            sources.Add(await BackupTesting.CommitAsync(store, bucket, Source(i), _samples.Version()));
        }

        return (bucket, sources);
    }

    /// <summary>A mapping out of a backup of another one, in which something happens between the readings of its two
    /// shards.</summary>
    private static async Task<(LocalMetadataStore Restored, RestoreSummary Summary)> RestoreAsync(
        LocalMetadataStore store, Func<Task> between)
    {
        using var backup = new MemoryStream();
        var header = new BackupHeader(MetadataSamples.Time, 2, null, null);
        await MetadataBackup.WriteAsync(backup, header, OpenAsync, NullLogger.Instance, None);
        var disk = new SimDisk();
        var summary = await BackupTesting.RestoreAsync(disk, backup.ToArray());
        return (await BackupTesting.OpenAsync(disk, shards: 2), summary);

        async ValueTask<IShardSnapshot> OpenAsync(int shard, CancellationToken token)
        {
            // The last one that is read as a whole.
            await (shard == 0 ? between() : Task.CompletedTask);
            return await ((IShardSnapshots)store.Shards[shard].State).TakeAsync(token);
        }
    }

    private async Task CopyAsync(LocalMetadataStore store, BucketRecord bucket, int i, ObjectVersion source)
    {
        var owningKey = new OwningKey(bucket, Source(i), source.ReferenceId);
        var copy = _samples.Version("copy", new BlobReference(source.Blob.Id, owningKey));
        (await store.AddReferenceAsync(bucket, Source(i), source, copy.ReferenceId, None)).ShouldBe(MetadataError.None);
        await BackupTesting.CommitAsync(store, bucket, Copy(i), copy);
    }

    /// <summary>Does what the queues ask, and answers which blobs they give up.</summary>
    private static async Task<List<BlobId>> CollectGarbageAsync(LocalMetadataStore store)
    {
        var deleted = new List<BlobId>();
        int done;
        do
        {
            done = 0;
            for (int shard = 0; shard < store.ShardCount; shard++)
            {
                foreach (var item in await store.ReadGarbageQueueAsync(shard, 0, 1000, None))
                {
                    done++;
                    if (item.DeleteBlob is { } blob)
                    {
                        deleted.Add(blob);
                    }
                    else
                    {
                        await store.ReleaseReferenceAsync(item.ReleaseReference!, None);
                    }

                    await store.AcknowledgeGarbageAsync(shard, [item.Sequence], None);
                }
            }
        }
        while (done > 0);

        return deleted;
    }
}
