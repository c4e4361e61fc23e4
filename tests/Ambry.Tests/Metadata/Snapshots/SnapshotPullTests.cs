using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Snapshots;

public sealed class SnapshotPullTests(ITestOutputHelper output)
{
    private static readonly DataNodeId Leader = new("leader", 1);

    private static CancellationToken None => CancellationToken.None;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public async Task A_pull_over_a_bad_line_from_a_member_that_forgets_brings_the_whole_shard(int seed)
    {
        output.WriteLine($"seed {seed}");
        var random = new Random(seed);
        var items = ShardImportTests.RandomState(random, 1500);
        var from = await SwappableShardStateTests.OpenAsync(new SimDisk(), 1);
        await SwappableShardStateTests.FillAsync(from, items);
        var to = await SwappableShardStateTests.OpenAsync(new SimDisk(), 1);
        await using var line = new BadLine(from, random) { LossOneIn = 6, ForgetOneIn = 40 };
        var pull = new SnapshotPull(line.Reading(new SnapshotPullOptions
        {
            PageBytes = 6000,
            Pause = TimeSpan.Zero,
            FailuresMax = 1000,
            RestartsMax = 1000,
        }));
        var progress = new PullProgress();

        var outcome = await pull.RunAsync(
            0, [Leader], async token => await to.BeginImportAsync(token), progress, None);

        outcome.ShouldBe(new PullOutcome(SnapshotError.None, new InstalledSnapshot(1, 7)));
        line.Calls.ShouldBeGreaterThan(20);
        progress.Items.ShouldBe(items.Count);
        (await to.TrySwapAsync(outcome.At, None)).ShouldBeTrue();
        (await to.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(items);
        await from.DisposeAsync();
        await to.DisposeAsync();
    }

    [Fact]
    public async Task A_member_that_never_answers_is_given_up_and_nothing_is_staged()
    {
        var disk = new SimDisk();
        var to = await SwappableShardStateTests.OpenAsync(disk, 1);
        await using var line = new BadLine(to, new Random(1)) { LossOneIn = 1 };
        var pull = new SnapshotPull(line.Reading(new SnapshotPullOptions
        {
            Pause = TimeSpan.Zero,
            FailuresMax = 3,
            RestartsMax = 2,
        }));

        var outcome = await pull.RunAsync(
            0, [Leader], async token => await to.BeginImportAsync(token), new PullProgress(), None);

        outcome.Error.ShouldBe(SnapshotError.Unavailable);
        line.Calls.ShouldBe(4);
        await to.DisposeAsync();
    }

    [Fact]
    public async Task A_shard_that_a_member_has_not_is_told()
    {
        var to = await SwappableShardStateTests.OpenAsync(new SimDisk(), 1);
        await using var line = new BadLine(to, new Random(1));
        var reading = line.Reading(new SnapshotPullOptions { Pause = TimeSpan.Zero, FailuresMax = 1 });

        var (error, snapshot) = await RemoteSnapshot.TryOpenAsync(
            reading, new OpenSnapshot(5, MustBeCurrent: false), [Leader], 0, None);

        (error, snapshot).ShouldBe((SnapshotError.NotHere, null));
        await Should.ThrowAsync<SnapshotLostException>(
            async () => await RemoteSnapshot.OpenAsync(reading, 5, [Leader], None));
        await to.DisposeAsync();
    }

    [Fact]
    public async Task A_member_that_may_be_behind_gives_no_snapshot_to_whoever_needs_all_that_was_answered()
    {
        var state = await SwappableShardStateTests.OpenAsync(new SimDisk(), 1);
        await using var line = new BadLine(state, new Random(1)) { IsCurrent = false };
        var reading = line.Reading(new SnapshotPullOptions { Pause = TimeSpan.Zero, FailuresMax = 3 });

        var (error, _) = await RemoteSnapshot.TryOpenAsync(
            reading, new OpenSnapshot(0, MustBeCurrent: true), [Leader], 0, None);
        error.ShouldBe(SnapshotError.NotCurrent);
        line.Calls.ShouldBe(4);

        line.IsCurrent = true;
        await using var snapshot = await RemoteSnapshot.OpenAsync(reading, 0, [Leader], None);
        (await snapshot.ReadAsync(default, 1000, None)).ShouldBeEmpty();
        await state.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_backup_and_a_new_member_wait_for_two_flushes_of_two_minutes(bool isBackup)
    {
        var (time, disk, ids) = (new FakeTimeProvider(), new SimDisk(), new RandomIdSource());
        var flush = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var state = await SwappableShardStateTests.OpenAsync(disk, 1);
        await using var source = new SnapshotSource(
            _ => new(state, _ => 7, _ => new(true)), ids, time, NullLogger<SnapshotSource>.Instance);
        disk.SyncBarrier = flush.Task;
        state.Apply(1, [new("key"u8.ToArray(), "value"u8.ToArray())]);
        var reading = new SnapshotReading(
            new SnapshotTransport(CallAsync, time), new() { FailuresMax = 0 }, ids, time, NullLogger.Instance);

        var (error, snapshot) = await RemoteSnapshot.TryOpenAsync(reading, new(0, isBackup), [Leader], 0, None);

        flush.TrySetResult().ShouldBeFalse();
        error.ShouldBe(SnapshotError.None);
        (await snapshot!.ReadAsync(default, 1000, None)).Count.ShouldBe(1);
        source.SessionCount.ShouldBe(1);

        async ValueTask<MetadataAnswer> CallAsync(DataNodeId _, ReadOnlyMemory<byte> request, CancellationToken token)
        {
            var answering = source.AnswerAsync(request, token);
            if (time.GetUtcNow() - time.Start < TimeSpan.FromMinutes(4))
            {
                time.Advance(TimeSpan.FromSeconds(30));
            }
            else
            {
                flush.TrySetResult();
            }

            return new MetadataAnswer(PeerError.None, await answering);
        }
    }

    /// <summary>Between a puller and the source: loses and spoils questions and answers, and has the source
    /// forget.</summary>
    private sealed class BadLine(SwappableShardState state, Random random) : IAsyncDisposable
    {
        private SnapshotSource? _opened;

        /// <summary>0 for never.</summary>
        public int LossOneIn { get; init; }

        public int ForgetOneIn { get; init; }

        public bool IsCurrent { get; set; } = true;

        public int Calls { get; private set; }

        private SnapshotSource Source => _opened ??= Open();

        public SnapshotReading Reading(SnapshotPullOptions options) => new(
            new SnapshotTransport(CallAsync, TimeProvider.System),
            options,
            new RandomIdSource(),
            TimeProvider.System,
            NullLogger.Instance);

        public ValueTask DisposeAsync() => Source.DisposeAsync();

        private SnapshotSource Open() => new(
            shard => shard == 0 ? new SnapshotSubject(state, _ => 7, _ => new(IsCurrent)) : null,
            new RandomIdSource(),
            TimeProvider.System,
            NullLogger<SnapshotSource>.Instance);

        private async ValueTask<MetadataAnswer> CallAsync(
            DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
        {
            Calls++;
            if (Happens(ForgetOneIn))
            {
                await Source.DisposeAsync();
                _opened = Open();
            }

            if (Happens(LossOneIn))
            {
                return new MetadataAnswer(PeerError.ReplicaUnavailable, default);
            }

            byte[] answer = (await Source.AnswerAsync(request, token)).ToArray();
            if (Happens(LossOneIn))
            {
                return new MetadataAnswer(PeerError.ReplicaUnavailable, default);
            }

            if (Happens(LossOneIn))
            {
                answer[random.Next(answer.Length)] ^= 4;
            }

            return new MetadataAnswer(PeerError.None, answer);
        }

        private bool Happens(int oneIn) => oneIn > 0 && random.Next(oneIn) == 0;
    }
}
