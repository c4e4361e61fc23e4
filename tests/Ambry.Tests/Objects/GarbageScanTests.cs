using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.ObjectsWorld;

namespace Ambry.Tests.Objects;

public sealed class GarbageScanTests
{
    private static readonly byte[] Small = RouterWorld.Bytes(100, seed: 1);
    private static readonly byte[] Large = RouterWorld.Bytes((3 * RouterWorld.ChunkBytes) + 5, seed: 2);

    [Fact]
    public async Task What_a_name_holds_is_kept_with_all_its_chunks()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("small", Small);
        await world.PutWellAsync("large", Large);
        world.Age();

        var report = await world.ScanAsync();

        report.Of(GarbageScanResult.Held).Blobs.ShouldBe(6);
        report.Examined.ShouldBe(6);
        (report.Unreferenced.Blobs, report.Deleted.Blobs, report.IsComplete).ShouldBe((0, 0, true));
        (await world.ReadAsync("large")).ShouldBe(Large);
    }

    [Fact]
    public async Task What_a_put_left_that_never_got_its_name_goes()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("kept", Large);
        await LeakAsync(world, "leaked", Large);
        await LeakAsync(world, "kept", Small);
        world.Age();

        var dry = await world.ScanAsync(isDryRun: true);

        (dry.Unreferenced.Blobs, dry.Deleted.Blobs, dry.IsDryRun).ShouldBe((6, 0, true));
        dry.Unreferenced.Bytes.ShouldBeGreaterThan(Large.Length + Small.Length);
        dry.Listed.Count.ShouldBe(6);
        dry.Listed.ShouldAllBe(blob => blob.Result == GarbageScanResult.Orphan && blob.Bucket == ObjectsWorld.Bucket);
        world.LiveBlobs.Count.ShouldBe(11, "a dry run deletes nothing");

        var report = await world.ScanAsync();

        (report.Unreferenced, report.Deleted).ShouldBe((dry.Unreferenced, dry.Unreferenced));
        world.LiveBlobs.Count.ShouldBe(5);
        (await world.ReadAsync("kept")).ShouldBe(Large);
        (await world.ScanAsync()).Of(GarbageScanResult.Gone).Blobs.ShouldBe(6);
    }

    [Fact]
    public async Task A_blob_is_left_alone_until_its_writer_has_surely_given_up()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LeakAsync(world, "leaked", Small);
        var options = Unpaced();
        options.MinAge = TimeSpan.FromHours(1);
        options.ClockSkewMax = TimeSpan.FromHours(2);

        world.Routing.Time.Advance(TimeSpan.FromHours(14) - TimeSpan.FromSeconds(1));
        (await world.NewScan().RunAsync(options, new GarbageScanProgress(), default))
            .Of(GarbageScanResult.Young).Blobs.ShouldBe(1, "12 hours to be named, 2 for clocks");

        world.Routing.Time.Advance(TimeSpan.FromSeconds(1));
        (await world.NewScan().RunAsync(options, new GarbageScanProgress(), default)).Deleted.Blobs.ShouldBe(1);
    }

    [Fact]
    public async Task A_put_that_takes_longer_than_its_chunks_are_safe_is_not_named()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var content = new SlowEnd(Large, () => world.Routing.Time.Advance(TimeSpan.FromHours(12)));

        var put = await world.Store.PutObjectAsync(
            Path("slow"), Request(world.Content(content, Large.Length)), default);

        put.Error.ShouldBe(ObjectError.Unavailable);
        (await world.ReadAsync("slow")).ShouldBeNull();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task Chunks_of_a_put_under_way_are_kept_however_old()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        GarbageScanReport? during = null;
        var content = new SlowEnd(Large, () =>
        {
            world.Routing.Time.Advance(TimeSpan.FromHours(11));
            var options = Unpaced();
            options.MinAge = TimeSpan.FromHours(1);
            var scan = world.NewScan().RunAsync(options, new GarbageScanProgress(), default);
            scan.IsCompleted.ShouldBeTrue("nothing here waits");
            during = scan.AsTask().GetAwaiter().GetResult();
        });

        var put = await world.Store.PutObjectAsync(
            Path("slow"), Request(world.Content(content, Large.Length)), default);

        put.Error.ShouldBe(ObjectError.None);
        during!.Of(GarbageScanResult.Young).Blobs.ShouldBeGreaterThan(0);
        during.Deleted.Blobs.ShouldBe(0);
        (await world.ReadAsync("slow")).ShouldBe(Large);
    }

    [Fact]
    public async Task The_bytes_of_a_copy_are_held_after_their_first_name_and_its_bucket_are_gone()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        (await world.Store.CreateBucketAsync("first", "owner", "here", default)).Error.ShouldBe(ObjectError.None);
        await world.Store.PutObjectAsync(Path("large", "first"), Request(world.Content(Large)), default);
        await world.Store.CopyObjectAsync(
            Path("large", "first"),
            Path("copy"),
            seen =>
                new CopyObjectRequest(
                    "owner", seen.Version.Headers, seen.Version.UserMetadata, seen.Version.Checksum, default),
            default);
        (await world.CopyAsync("copy", "again")).Error.ShouldBe(ObjectError.None);
        await world.Store.DeleteObjectAsync(Path("large", "first"), ObjectsWorld.Deletion, default);
        await world.Store.DeleteObjectAsync(Path("copy"), ObjectsWorld.Deletion, default);
        (await world.Store.DeleteBucketAsync("first", default)).ShouldBe(ObjectError.None);
        await world.CollectGarbageAsync();
        world.Age();

        (await world.ScanAsync()).Of(GarbageScanResult.Held).Blobs.ShouldBe(5);
        (await world.ReadAsync("again")).ShouldBe(Large);

        await world.Store.DeleteObjectAsync(Path("again"), ObjectsWorld.Deletion, default);
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task Parts_wait_for_days_and_what_was_uploaded_again_goes()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        string upload = await world.BeginUploadAsync("movie");
        var first = await world.PutPartAsync("movie", upload, 1, Large);
        var third = await world.PutPartAsync("movie", upload, 3, Small);
        world.Metadata.Before = call => call == nameof(IMetadataStore.PutPartAsync)
            ? throw new IOException("The gateway dies.") : Task.CompletedTask;
        await Should.ThrowAsync<IOException>(() => world.PutPartAsync("movie", upload, 1, Large));
        world.Metadata.Before = null;
        world.Age();

        var report = await world.ScanAsync();

        report.Of(GarbageScanResult.Held).Blobs.ShouldBe(6);
        report.Deleted.Blobs.ShouldBe(5, "a part that was never recorded: four chunks and their list");
        (await world.CompleteAsync("movie", upload, [first, third])).Error.ShouldBe(ObjectError.None);
        world.Age();
        (await world.ScanAsync()).Of(GarbageScanResult.Held).Blobs.ShouldBe(7, "and now the list over the parts");
        (await world.ReadAsync("movie")).ShouldBe([.. Large, .. Small]);
    }

    [Fact]
    public async Task A_list_over_parts_that_belong_to_another_object_goes_alone()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        string upload = await world.BeginUploadAsync("movie");
        var part = await world.PutPartAsync("movie", upload, 1, Large);
        world.Metadata.Before = call => call == nameof(IMetadataStore.CompleteUploadAsync)
            ? throw new IOException("The gateway dies.") : Task.CompletedTask;
        await Should.ThrowAsync<IOException>(() => world.CompleteAsync("movie", upload, [part]));
        world.Metadata.Before = null;
        (await world.CompleteAsync("movie", upload, [part])).Error.ShouldBe(ObjectError.None);
        world.Age();

        (await world.ScanAsync()).Deleted.Blobs.ShouldBe(1);

        (await world.ReadAsync("movie")).ShouldBe(Large);
        (await world.ScanAsync()).Of(GarbageScanResult.Held).Blobs.ShouldBe(6);
    }

    [Fact]
    public async Task What_the_reclaim_queue_has_is_left_to_it()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("small", Small);
        await world.Store.DeleteObjectAsync(Path("small"), ObjectsWorld.Deletion, default);
        world.Age();

        (await world.ScanAsync()).Of(GarbageScanResult.Queued).Blobs.ShouldBe(1);
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task Nothing_is_decided_while_the_shard_does_not_answer()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LeakAsync(world, "leaked", Large);
        world.Age();
        world.Metadata.UseFault = () => MetadataError.NoLeader;

        var report = await world.ScanAsync();

        report.Of(GarbageScanResult.MappingUnavailable).Blobs.ShouldBe(5);
        report.Listed.Count.ShouldBe(5);
        report.Deleted.Blobs.ShouldBe(0);
    }

    [Fact]
    public async Task What_is_held_when_it_is_looked_at_once_more_stays()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LeakAsync(world, "leaked", Small);
        world.Age();
        int asked = 0;
        world.Metadata.UseFault = () => ++asked > 1 ? MetadataError.Unavailable : MetadataError.None;

        (await world.ScanAsync()).Of(GarbageScanResult.MappingUnavailable).Blobs.ShouldBe(1);

        asked.ShouldBe(2);
        world.LiveBlobs.Count.ShouldBe(1);
    }

    [Fact]
    public async Task Blobs_that_do_not_say_whose_they_are_are_kept()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("kept", Small);
        await world.Routing.PutAsync(Large, RouterWorld.Plain);
        await world.Routing.PutAsync(Large, new PutBlobOptions(1, 1, new byte[] { (byte)'H', 1 }));
        world.Age();

        var report = await world.ScanAsync();

        report.Of(GarbageScanResult.Foreign).Blobs.ShouldBe(5);
        report.Of(GarbageScanResult.Unannotated).Blobs.ShouldBe(5);
        report.Deleted.Blobs.ShouldBe(0);
    }

    [Fact]
    public async Task A_new_mapping_takes_nothing_of_the_one_that_was_lost()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("small", Small);
        await world.PutWellAsync("large", Large);
        world.LoseMetadata();
        await world.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default);
        world.Age();

        var report = await world.ScanAsync();

        report.Of(GarbageScanResult.OtherMapping).Blobs.ShouldBe(6);
        report.Deleted.Blobs.ShouldBe(0);
    }

    [Fact]
    public async Task A_mapping_put_back_to_before_the_names_takes_nothing_not_even_under_a_scan()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LeakAsync(world, "named since the backup", Large);
        world.Age();
        int asked = 0;
        world.Metadata.UseFault = () =>
        {
            if (++asked == 1)
            {
                world.ForgetIdentity();
            }

            return MetadataError.None;
        };

        var during = await world.ScanAsync();

        asked.ShouldBeGreaterThan(0);
        (during.Deleted.Blobs, during.Of(GarbageScanResult.OtherMapping).Blobs).ShouldBe((0, 5));
        (await world.ScanAsync()).Of(GarbageScanResult.OtherMapping).Blobs.ShouldBe(5);
        world.LiveBlobs.Count.ShouldBe(5);
    }

    [Fact]
    public async Task Nothing_is_deleted_while_the_mapping_cannot_say_that_it_is_the_same()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LeakAsync(world, "leaked", Small);
        world.Age();
        int before = world.Metadata.IdentitiesAsked;
        world.Metadata.IdentityFault = () => world.Metadata.IdentitiesAsked > before + 1;

        (await world.ScanAsync()).Of(GarbageScanResult.MappingUnavailable).Blobs.ShouldBe(1);

        world.LiveBlobs.Count.ShouldBe(1);
        world.Metadata.IdentityFault = null;
        (await world.ScanAsync()).Deleted.Blobs.ShouldBe(1);
    }

    [Fact]
    public async Task Versions_uploads_and_keys_that_begin_alike_hold_what_is_theirs()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var bucket = (await world.Metadata.FindBucketAsync(ObjectsWorld.Bucket, default))!;
        await world.Metadata.SetBucketSettingAsync(
            bucket, BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled), default);
        string[] keys = ["a", "a\0", "a\0\0", "a\0b", "aaaaaaaa", "aaaaaaaa\0", "aaaaaaaab"];
        foreach (string key in keys)
        {
            await world.PutWellAsync(key, Small);
            await world.PutWellAsync(key, Large);
            await world.Store.DeleteObjectAsync(Path(key), ObjectsWorld.Deletion, default);
            string upload = await world.BeginUploadAsync(key);
            await world.PutPartAsync(key, upload, 1, Large);
        }

        await LeakAsync(world, "a\0", Small);
        await world.CollectGarbageAsync();
        world.Age();

        var report = await world.ScanAsync();

        report.Deleted.Blobs.ShouldBe(1);
        report.Of(GarbageScanResult.Held).Blobs.ShouldBe(keys.Length * (1 + 5 + 5));
    }

    [Fact]
    public async Task A_composite_that_cannot_be_read_may_be_made_of_anything()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("large", Large);
        var list = world.LiveBlobs.Single(blob => blob.Kind == BlobKind.Composite);
        world.Age();
        world.Routing.Peers.FaultBefore = call =>
            call.Operation == Testing.Peers.PeerOperation.Get && call.Id == list
                ? PeerError.Unreachable : PeerError.None;

        var report = await world.ScanAsync();

        report.Of(GarbageScanResult.CompositeUnreadable).Blobs.ShouldBe(4);
        report.Of(GarbageScanResult.BlobUnreadable).Blobs.ShouldBe(1);
        report.Deleted.Blobs.ShouldBe(0);
    }

    [Fact]
    public async Task A_replica_that_lacks_a_blob_proves_nothing_and_one_that_is_down_is_passed_over()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LeakAsync(world, "leaked", Small);
        var blob = world.LiveBlobs.Single();
        world.Age();
        world.Nodes.Silent.Add(world.Listing.ReplicasOf(blob.Partition)[0]);

        (await world.ScanAsync()).Deleted.Blobs.ShouldBe(1);

        world.Nodes.Silent.UnionWith(world.Routing.Nodes);
        var silent = await world.ScanAsync();
        silent.IsComplete.ShouldBeFalse();
        silent.SkippedPartitions.Count.ShouldBe(world.Listing.Partitions.Count);
    }

    [Fact]
    public async Task A_scan_that_was_stopped_goes_on_where_it_was()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        for (int i = 0; i < 60; i++)
        {
            await LeakAsync(world, "leaked" + i, Small);
        }

        world.Age();
        using var stop = new CancellationTokenSource();
        var progress = new GarbageScanProgress();
        world.Nodes.BeforePage = () =>
        {
            if (world.Nodes.Requests == 4)
            {
                stop.Cancel();
            }
        };
        await Should.ThrowAsync<OperationCanceledException>(
            async () => await world.NewScan().RunAsync(Unpaced(), progress, stop.Token));
        long before = progress.ToReport().Deleted.Blobs;
        before.ShouldBeInRange(1, 59);
        progress.ToReport().IsComplete.ShouldBeFalse();

        var report = await world.NewScan().RunAsync(Unpaced(), progress, default);

        report.Deleted.Blobs.ShouldBe(60);
        (report.IsComplete, report.Examined).ShouldBe((true, 60L));
        world.LiveBlobs.ShouldBeEmpty();

        // Elsewhere, from the positions alone: nothing old is looked at again.
        var resumed = await world.NewScan().RunAsync(Unpaced(), new GarbageScanProgress(report.Positions), default);
        resumed.Examined.ShouldBe(0);
    }

    [Fact]
    public async Task The_pace_is_kept()
    {
        var world = new RouterWorld();
        world.Run(async () =>
        {
            var rate = new RateLimit(world.Time, perSecond: 100);
            var took = await world.TimeAsync(async () =>
            {
                for (int i = 0; i < 50; i++)
                {
                    await rate.SpendAsync(1, default);
                }
            });
            took.ShouldBeInRange(TimeSpan.FromMilliseconds(450), TimeSpan.FromMilliseconds(520));
        });
        await Task.CompletedTask;
    }

    [Fact]
    public void Options_out_of_range_are_refused()
    {
        foreach (var change in new Action<GarbageScanOptions>[]
        {
            options => options.MinAge = TimeSpan.FromMinutes(59),
            options => options.ClockSkewMax = TimeSpan.FromMinutes(9),
            options => options.BlobsPerSecond = -1,
            options => options.BytesPerSecond = -1,
            options => options.ListMax = -1,
            options => options.PageRecords = 0,
            options => options.PageRecords = PeerLimits.MaxEntriesPerResponse + 1,
        })
        {
            var options = new GarbageScanOptions();
            options.Validate();
            change(options);
            Should.Throw<ArgumentOutOfRangeException>(options.Validate);
        }
    }

    /// <summary>The bytes are durable, and the gateway dies before it can say their name.</summary>
    internal static async Task LeakAsync(ObjectsWorld world, string key, byte[] bytes)
    {
        world.Metadata.Before = call => call == nameof(IMetadataStore.CommitObjectAsync)
            ? throw new IOException("The gateway dies.") : Task.CompletedTask;
        await Should.ThrowAsync<IOException>(() => world.PutAsync(key, bytes));
        world.Metadata.Before = null;
    }

    /// <summary>A body that takes its time before its last bytes.</summary>
    private sealed class SlowEnd(byte[] bytes, Action beforeEnd) : Stream
    {
        private int _at;
        private bool _waited;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override int Read(Span<byte> buffer)
        {
            int left = bytes.Length - _at;
            if (left <= 5 && !_waited)
            {
                _waited = true;
                beforeEnd();
            }

            int read = Math.Min(buffer.Length, left > 5 ? left - 5 : left);
            bytes.AsSpan(_at, read).CopyTo(buffer);
            _at += read;
            return read;
        }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            ValueTask.FromResult(Read(buffer.Span));

        public override void Flush() => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
