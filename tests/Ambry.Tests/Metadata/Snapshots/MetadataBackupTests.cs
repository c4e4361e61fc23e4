using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Snapshots;

[Trait("Speed", "Slow")]
public sealed class MetadataBackupTests(ITestOutputHelper output)
{
    private static CancellationToken None => CancellationToken.None;

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 40)]
    [InlineData(3, 2000)]
    public async Task What_was_restored_is_what_was_backed_up_but_for_deletions_and_versions_go_on_rising(
        int seed, int steps)
    {
        output.WriteLine($"seed {seed}");
        await using var first = await BackupTesting.OpenAsync(new SimDisk());
        var bucket = await BackupTesting.FillAsync(first, first.Settings, seed, steps);
        var last = await BackupTesting.CommitAsync(
            first, bucket, MetadataSamples.Key("last"), new MetadataSamples(seed).Version());
        byte[] backup = await BackupTesting.BackupAsync(first);
        var expected = await BackupTesting.RowsAsync(first, withDeletions: false);
        int deletions = (await BackupTesting.RowsAsync(first)).Count - expected.Count;
        var disk = new SimDisk();

        var summary = await BackupTesting.RestoreAsync(disk, backup);

        (summary.Name, summary.Shards).ShouldBe(("the name", 4));
        summary.Items.ShouldBe(expected.Count + deletions);
        summary.DeletionsDropped.ShouldBe(deletions);
        await using var second = await BackupTesting.OpenAsync(disk.Crash(seed));
        (await BackupTesting.RowsAsync(second)).ShouldBe(expected);
        (await second.FindBucketAsync("bucket", None))!.Id.ShouldBe(bucket.Id);
        (await BackupTesting.BucketAsync(second, "next")).Id.Value.ShouldBeGreaterThan(bucket.Id.Value);
        for (int i = 0; i < 20; i++)
        {
            var version = await BackupTesting.CommitAsync(
                second, bucket, MetadataSamples.Key($"new{i}"), new MetadataSamples(i).Version());
            version.Number.ShouldBeGreaterThan(last.Number);
        }
    }

    [Fact]
    public async Task Backups_can_be_made_of_what_was_restored_and_opened_again()
    {
        var disk = new SimDisk();
        await using (var first = await BackupTesting.OpenAsync(disk))
        {
            await BackupTesting.FillAsync(first, first.Settings, 5, 100);
        }

        for (int round = 0; round < 3; round++)
        {
            byte[] backup;
            List<string> rows;
            await using (var store = await BackupTesting.OpenAsync(disk))
            {
                var bucket = (await store.FindBucketAsync("bucket", None))!;
                await BackupTesting.CommitAsync(
                    store, bucket, MetadataSamples.Key($"round{round}"), new MetadataSamples(round).Version());
                backup = await BackupTesting.BackupAsync(store);
                rows = await BackupTesting.RowsAsync(store, withDeletions: false);
            }

            disk = new SimDisk();
            await BackupTesting.RestoreAsync(disk, backup);
            await using var restored = await BackupTesting.OpenAsync(disk);
            (await BackupTesting.RowsAsync(restored)).ShouldBe(rows);
        }
    }

    [Fact]
    public async Task What_was_answered_before_a_backup_is_in_it_and_what_is_written_beside_it_is_whole_or_not_there()
    {
        await using var first = await BackupTesting.OpenAsync(new SimDisk());
        var bucket = await BackupTesting.FillAsync(first, first.Settings, 7, 1500);
        var before = await FindAllAsync(first, bucket);
        using var stop = new CancellationTokenSource();
        var written = new List<ObjectVersion>();
        var writer = Task.Run(async () =>
        {
            var samples = new MetadataSamples(99);
            while (!stop.IsCancellationRequested)
            {
                written.Add(await BackupTesting.CommitAsync(
                    first, bucket, MetadataSamples.Key($"beside{written.Count}"), samples.Version()));
            }
        });
        byte[] backup = await BackupTesting.BackupAsync(first);
        await stop.CancelAsync();
        await writer;
        var disk = new SimDisk();
        await BackupTesting.RestoreAsync(disk, backup);
        await using var second = await BackupTesting.OpenAsync(disk);

        var after = await FindAllAsync(second, bucket);

        foreach (var (key, version) in before)
        {
            after[key].ReferenceId.ShouldBe(version.ReferenceId);
            after[key].Number.ShouldBe(version.Number);
        }

        var known = written.Select(version => version.ReferenceId).ToHashSet();
        after.Where(one => !before.ContainsKey(one.Key)).ShouldAllBe(one => known.Contains(one.Value.ReferenceId));
    }

    [Fact]
    public async Task A_target_that_fails_is_told_and_the_mapping_goes_on()
    {
        await using var store = await BackupTesting.OpenAsync(new SimDisk());
        var bucket = await BackupTesting.FillAsync(store, store.Settings, 8, 200);
        byte[] room = new byte[2000];
        using var target = new MemoryStream(room);

        await Should.ThrowAsync<NotSupportedException>(async () => await store.BackupAsync(target, null, None));

        await BackupTesting.CommitAsync(store, bucket, MetadataSamples.Key("after"), new MetadataSamples(1).Version());
        (await BackupTesting.BackupAsync(store)).Length.ShouldBeGreaterThan(2000);
    }

    [Fact]
    public async Task A_snapshot_that_is_lost_on_the_way_is_taken_again_and_counts_once()
    {
        int takes = 0;
        using var target = new MemoryStream();
        var header = new BackupHeader(MetadataSamples.Time, 2, null, null);
        await MetadataBackup.WriteAsync(
            target,
            header,
            (shard, _) => ValueTask.FromResult<IShardSnapshot>(new ShortLived(shard, isLost: takes++ == 1)),
            Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance,
            None);
        var disk = new SimDisk();

        var summary = await BackupTesting.RestoreAsync(disk, target.ToArray());

        takes.ShouldBe(4, "both shards, one of them twice, and the holders of the first");
        summary.Items.ShouldBe(6);
        summary.NewestIndex.ShouldBe(11);
    }

    private static async Task<Dictionary<ObjectKey, ObjectVersion>> FindAllAsync(
        LocalMetadataStore store, BucketRecord bucket)
    {
        var all = new Dictionary<ObjectKey, ObjectVersion>();
        foreach (string prefix in (string[])["k", "beside"])
        {
            int misses = 0;
            for (int i = 0; misses < 1500; i++)
            {
                var found = await store.FindObjectAsync(bucket, MetadataSamples.Key($"{prefix}{i}"), None);
                misses = found.Version is null ? misses + 1 : 0;
                if (found.Version is { } version)
                {
                    all.Add(MetadataSamples.Key($"{prefix}{i}"), version);
                }
            }
        }

        return all;
    }

    /// <summary>Three items, of which a lost one gives two.</summary>
    private sealed class ShortLived(int shard, bool isLost) : IShardSnapshot
    {
        public long Index => 10 + shard;

        public ValueTask<IReadOnlyList<ShardItem>> ReadAsync(
            ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token)
        {
            byte next = after.Length < 2 ? (byte)1 : (byte)(after.Span[1] + 1);
            return isLost && next == 3 ? throw new SnapshotLostException("gone")
                : ValueTask.FromResult<IReadOnlyList<ShardItem>>(
                    next > 3 ? [] : [new ShardItem(new byte[] { 0x70, next }, new byte[] { (byte)shard })]);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
