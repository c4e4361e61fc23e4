using System.Reflection;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata;
using Microsoft.Extensions.Logging;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class GarbageCollectorProgressTests : IAsyncLifetime
{
    private const int Shards = 3;

    private readonly MetadataSamples _samples = new(seed: 5);
    private readonly DeletingRouter _router = new();
    private readonly RecordingLogger _log = new();
    private InMemoryMetadataStore _store = null!;
    private BucketRecord _bucket = null!;
    private GarbageCollector _garbageCollector = null!;

    public async Task InitializeAsync()
    {
        _store = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = Shards });
        var made = await _store.CreateBucketAsync("bucket", "owner", "region", Shards, MetadataSamples.Time, default);
        _bucket = made.Bucket!;
        _garbageCollector = new GarbageCollector(_store, _router, _log.CreateLogger<GarbageCollector>());
    }

    public async Task DisposeAsync() => await _store.DisposeAsync();

    [Fact]
    public async Task Done_items_leave_their_queue_and_an_empty_queue_is_no_work()
    {
        var displaced = await DisplaceAsync("a", 3);

        (await _garbageCollector.RunOnceAsync(default)).ShouldBe(3);

        _router.Deleted.ShouldBe(displaced);
        (await _garbageCollector.RunOnceAsync(default)).ShouldBe(0);
        (await QueuedAsync()).ShouldBe(0);
        _log.Lines.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_item_that_fails_marks_the_run_of_the_worker(bool throws)
    {
        _router.Refused.UnionWith(await DisplaceAsync("a", 2));
        _router.Throws = throws;
        var status = new WorkerStatus("reclaim", TimeProvider.System, () => _garbageCollector.QueueLengths.Sum());

        using (status.BeginRun())
        {
            await _garbageCollector.RunOnceAsync(default);
        }

        WorkerReport report = status.ToReport();
        (report.IsFailing, report.Failures, report.Backlog).ShouldBe((true, 1, 2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Items_that_keep_failing_do_not_block_those_behind_them(bool throws)
    {
        var bad = await DisplaceAsync("a", 1_500);
        var good = await DisplaceAsync("a", 300);
        _router.Refused.UnionWith(bad);
        _router.Throws = throws;

        int runs = 0;
        while (_router.Deleted.Count < good.Count && runs++ < 10)
        {
            await _garbageCollector.RunOnceAsync(default);
        }

        _router.Deleted.ShouldBe(good);
        (await QueuedAsync()).ShouldBe(bad.Count);
        _log.Lines.Count(line => line.Level == LogLevel.Error).ShouldBe(throws ? 1 : 0);

        _router.Refused.Clear();
        for (runs = 0; await QueuedAsync() > 0 && runs < 10; runs++)
        {
            await _garbageCollector.RunOnceAsync(default);
        }

        (await QueuedAsync()).ShouldBe(0);
        _router.Deleted.Count.ShouldBe(bad.Count + good.Count);
    }

    [Fact]
    public async Task One_run_takes_a_bounded_share_of_a_long_queue()
    {
        await DisplaceAsync("a", 1_500);

        (await _garbageCollector.RunOnceAsync(default)).ShouldBe(1_024);
        (await _garbageCollector.RunOnceAsync(default)).ShouldBe(476);
    }

    [Theory]
    [InlineData(false, BlobKind.Simple, 32)]
    [InlineData(true, BlobKind.Simple, 256)]
    [InlineData(true, BlobKind.Composite, 32)]
    public async Task Blobs_are_deleted_side_by_side_so_that_they_share_a_sync(bool isLocal, BlobKind kind, int atOnce)
    {
        _router.HasLocalOnlyCopies = isLocal;
        await DisplaceAsync("a", 300, kind);
        var sync = new TaskCompletionSource();
        _router.Sync = sync.Task;

        var run = _garbageCollector.RunOnceAsync(default).AsTask();

        _router.Deleted.Count.ShouldBe(atOnce);
        sync.SetResult();
        (await run).ShouldBe(300);
    }

    [Fact]
    public async Task Blobs_that_the_router_does_not_delete_together_are_deleted_one_by_one()
    {
        var blobs = await DisplaceAsync("a", 6);
        _router.Together = ids => [.. ids.Select((_, at) => at % 2 == 0)];
        _router.Refused.UnionWith([blobs[0], blobs[1]]);

        (await _garbageCollector.RunOnceAsync(default)).ShouldBe(5);

        _router.Deleted.ShouldBe([blobs[3], blobs[5]]);
        _garbageCollector.QueueLengths.Sum().ShouldBe(1);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(GarbageCollector.PageItems)]
    public async Task A_page_that_failed_as_a_whole_comes_again_although_new_items_never_stop(int items)
    {
        await DisplaceAsync("a", 1);
        (await _garbageCollector.RunOnceAsync(default)).ShouldBe(1);
        var failed = await DisplaceAsync("a", items);
        _router.Together = _ => throw new InvalidOperationException("A defect.");
        (await _garbageCollector.RunOnceAsync(default)).ShouldBe(0);
        _router.Together = null;

        for (int run = 0; run < 2; run++)
        {
            await DisplaceAsync("a", 1);
            await _garbageCollector.RunOnceAsync(default);
        }

        failed.Except(_router.Deleted).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_shard_that_has_stopped_does_not_stop_the_others_and_is_told_once()
    {
        var keys = await OneKeyOfEachShardAsync();
        var displaced = new List<BlobId>();
        foreach (var key in keys)
        {
            displaced.AddRange(await DisplaceAsync(key, 2));
        }

        var garbageCollector =
            new GarbageCollector(StoppedShard.Wrap(_store, number: 0), _router, _log.CreateLogger<GarbageCollector>());
        (await garbageCollector.RunOnceAsync(default)).ShouldBe(2 * (Shards - 1));
        (await garbageCollector.RunOnceAsync(default)).ShouldBe(0);

        _router.Deleted.ShouldBe(displaced.Skip(2));
        _log.Lines.Count(line => line.Level == LogLevel.Error).ShouldBe(1);
        _log.Lines.First(line => line.Level == LogLevel.Error).Text.ShouldContain("shard 0");
    }

    [Fact]
    public async Task A_run_that_is_cancelled_ends_without_a_word()
    {
        await DisplaceAsync("a", 1);
        using var source = new CancellationTokenSource();
        _router.BeforeDelete = () =>
        {
            source.Cancel();
            source.Token.ThrowIfCancellationRequested();
        };

        await Should.ThrowAsync<OperationCanceledException>(
            async () => await _garbageCollector.RunOnceAsync(source.Token));

        _log.Lines.ShouldBeEmpty();
    }

    /// <summary>Writes the key until so many blobs were displaced from it; returns them in order.</summary>
    private async Task<List<BlobId>> DisplaceAsync(string key, int count, BlobKind kind = BlobKind.Simple)
    {
        var displaced = new List<BlobId>(count);
        var found = await _store.FindObjectAsync(_bucket, MetadataSamples.Key(key), default);
        var before = found.Version;
        while (displaced.Count < count)
        {
            if (before is not null)
            {
                displaced.Add(before.Blob.Id);
            }

            var version = _samples.Version();
            BlobId id = version.Blob.Id;
            id = new BlobId(id.Origin, id.Account, id.Container, id.Partition, kind, id.Uuid);
            version = version with { Blob = new BlobReference(id) };
            var result = await _store.CommitObjectAsync(_bucket, MetadataSamples.Key(key), version, default, default);
            result.Error.ShouldBe(MetadataError.None);
            before = result.Version;
        }

        return displaced;
    }

    /// <summary>Keys whose queues are those of the shards 0, 1 and 2.</summary>
    private async Task<string[]> OneKeyOfEachShardAsync()
    {
        var keys = new string?[Shards];
        for (int number = 0; keys.Contains(null); number++)
        {
            string key = $"probe-{number}";
            await DisplaceAsync(key, 1);
            for (int shard = 0; shard < Shards; shard++)
            {
                if ((await _store.ReadGarbageQueueAsync(shard, 0, 1, default)).Count > 0)
                {
                    keys[shard] ??= key;
                }
            }

            await _garbageCollector.RunOnceAsync(default);
        }

        _router.Deleted.Clear();
        return keys!;
    }

    private async Task<int> QueuedAsync()
    {
        int queued = 0;
        for (int shard = 0; shard < Shards; shard++)
        {
            queued += (await _store.ReadGarbageQueueAsync(shard, 0, 10_000, default)).Count;
        }

        return queued;
    }

    /// <summary>The store with one shard whose queue cannot be read.</summary>
    public class StoppedShard : DispatchProxy
    {
        private IMetadataStore _inner = null!;
        private int _number;

        public static IMetadataStore Wrap(IMetadataStore inner, int number)
        {
            var wrapped = Create<IMetadataStore, StoppedShard>();
            ((StoppedShard)wrapped)._inner = inner;
            ((StoppedShard)wrapped)._number = number;
            return wrapped;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name == nameof(IMetadataStore.ReadGarbageQueueAsync) && (int)args![0]! == _number
                ? throw new IOException("The shard has stopped.")
                : targetMethod.Invoke(_inner, args);
    }

    /// <summary>Deletes, or refuses to, and knows nothing else.</summary>
    private sealed class DeletingRouter : IBlobRouter
    {
        public List<BlobId> Deleted { get; } = [];

        public HashSet<BlobId> Refused { get; } = [];

        public bool Throws { get; set; }

        public Action? BeforeDelete { get; set; }

        /// <summary>What a delete waits for before it answers.</summary>
        public Task Sync { get; set; } = Task.CompletedTask;

        /// <summary>Decides which blobs of a batch count as deleted; null for none.</summary>
        public Func<IReadOnlyList<BlobId>, bool[]>? Together { get; set; }

        public bool HasLocalOnlyCopies { get; set; }

        public bool CanDeleteTogether(BlobId id) => HasLocalOnlyCopies && id.Kind == BlobKind.Simple;

        public ValueTask<bool[]> DeleteTogetherAsync(IReadOnlyList<BlobId> ids, DeleteScope scope) =>
            new(Together?.Invoke(ids) ?? new bool[ids.Count]);

        public async ValueTask<RouterError> DeleteAsync(BlobId id, DeleteScope scope, CancellationToken token)
        {
            BeforeDelete?.Invoke();
            scope.ShouldBe(DeleteScope.Whole);
            if (Refused.Contains(id))
            {
                return Throws
                    ? throw new InvalidOperationException("A list of parts that makes no sense.")
                    : RouterError.Unavailable;
            }

            Deleted.Add(id);
            await Sync;
            return RouterError.None;
        }

        public ValueTask<PutBlobResult> PutAsync(PutBlobOptions options, Stream content, CancellationToken token) =>
            throw new NotSupportedException();

        public ValueTask<PutBlobResult> StitchAsync(
            PutBlobOptions options, IReadOnlyList<BlobPart> parts, CancellationToken token) =>
            throw new NotSupportedException();

        public ValueTask<OpenBlobResult> OpenReadAsync(
            BlobId id, long offset, long length, ReadScope scope, CancellationToken token) =>
            throw new NotSupportedException();

        public ValueTask<BlobPropertiesResult> GetPropertiesAsync(BlobId id, CancellationToken token) =>
            throw new NotSupportedException();

        public ValueTask<BlobPropertiesResult> GetPropertiesAsync(
            BlobId id, ReadScope scope, CancellationToken token) =>
            throw new NotSupportedException();

        public ValueTask<FragmentSurvey?> SurveyFragmentsAsync(BlobId id, CancellationToken token) => default;

        public ValueTask<BlobPartsResult> GetPartsAsync(BlobId id, ReadScope scope, CancellationToken token) =>
            new(new BlobPartsResult(RouterError.None, []));

        public ValueTask<RouterError> UpdateTtlAsync(
            BlobId id, DateTimeOffset? expiresAt, CancellationToken token) =>
            throw new NotSupportedException();

        public ValueTask<RouterError> UndeleteAsync(BlobId id, CancellationToken token) =>
            throw new NotSupportedException();
    }
}
