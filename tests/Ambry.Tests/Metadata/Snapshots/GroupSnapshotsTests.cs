using Ambry.Metadata;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Simulation;
using Ambry.Tests.Metadata.Engine;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Snapshots;

public sealed class GroupSnapshotsTests
{
    private static readonly DataNodeId Leader = new("leader", 1);
    private static readonly DataNodeId Silent = new("silent", 1);
    private static readonly DataNodeId Self = new("self", 1);

    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task A_state_is_staged_in_the_background_and_swapped_when_asked_for_again()
    {
        await using var pair = await Pair.OpenAsync();
        await pair.FillAsync(1, 300);

        (await pair.Groups.TryInstallAsync(Reference(1), None)).ShouldBeNull();
        var installed = await pair.InstallAsync(Reference(1));

        installed.ShouldBe(new InstalledSnapshot(1, 7));
        pair.To.AppliedIndex.ShouldBe(1);
        (await pair.To.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(pair.Items);
        (await pair.Groups.FindInstalledAsync(0, None)).ShouldBe(installed);
        (await pair.Groups.FindInstalledAsync(1, None)).ShouldBeNull();
        pair.Groups.Progress.ShouldBeEmpty();
    }

    [Fact]
    public async Task The_log_behind_a_state_is_kept_for_who_fetches_it_and_a_while_longer()
    {
        await using var pair = await Pair.OpenAsync();
        pair.Source.NeededFrom(0).ShouldBe(long.MaxValue);
        await pair.FillAsync(5, 50);
        await pair.InstallAsync(Reference(5));
        await pair.FillAsync(9, 60);

        pair.Source.NeededFrom(0).ShouldBe(5);
        pair.Source.NeededFrom(1).ShouldBe(long.MaxValue);
        pair.Time.Leap(SnapshotSource.IdleMax);
        pair.Source.NeededFrom(0).ShouldBe(long.MaxValue);
    }

    [Fact]
    public async Task A_leader_that_is_silent_is_made_up_for_by_another_member()
    {
        await using var pair = await Pair.OpenAsync();
        await pair.FillAsync(1, 50);
        var reference = Reference(1) with { Source = Silent, Members = [Self, Silent, Leader] };

        (await pair.InstallAsync(reference)).ShouldBe(new InstalledSnapshot(1, 7));
    }

    [Fact]
    public async Task A_state_newer_than_the_reference_waits_for_a_newer_one()
    {
        await using var pair = await Pair.OpenAsync();
        await pair.FillAsync(5, 50);
        await pair.StageAsync(Reference(4));

        (await pair.Groups.TryInstallAsync(Reference(4), None)).ShouldBeNull();
        pair.To.AppliedIndex.ShouldBe(0);
        (await pair.Groups.TryInstallAsync(Reference(5), None)).ShouldBe(new InstalledSnapshot(5, 7));
    }

    [Fact]
    public async Task A_state_that_the_shard_has_got_beyond_is_dropped_and_another_one_pulled()
    {
        await using var pair = await Pair.OpenAsync();
        await pair.FillAsync(5, 50);
        await pair.StageAsync(Reference(5));
        pair.To.Apply(6, [new ShardChange(EngineModel.Bytes("own"), EngineModel.Bytes("1"))]);

        (await pair.Groups.TryInstallAsync(Reference(9), None)).ShouldBeNull();
        pair.To.AppliedIndex.ShouldBe(6);
        await pair.FillAsync(9, 60);
        (await pair.InstallAsync(Reference(9))).ShouldBe(new InstalledSnapshot(9, 7));
        (await pair.To.ScanAsync(default, default, int.MaxValue, None)).ShouldBe(pair.Items);
    }

    [Fact]
    public async Task A_shard_that_is_not_here_is_never_installed()
    {
        await using var pair = await Pair.OpenAsync();
        (await pair.Groups.TryInstallAsync(Reference(1) with { Shard = 3 }, None)).ShouldBeNull();
        pair.Groups.Progress.ShouldBeEmpty();
    }

    private static SnapshotReference Reference(long index) => new(0, index, 7, Leader, [Leader, Self]);

    /// <summary>A member that has a shard, and one that lacks it.</summary>
    private sealed class Pair : IAsyncDisposable
    {
        private readonly SwappableShardState _from;

        private Pair(SwappableShardState from, SwappableShardState to)
        {
            (_from, To) = (from, to);
            Source = new SnapshotSource(
                shard => shard == 0 ? new SnapshotSubject(from, _ => 7, _ => new(false)) : null,
                new RandomIdSource(),
                Time,
                NullLogger<SnapshotSource>.Instance);
            var options = new SnapshotPullOptions { PageBytes = 3000, Pause = TimeSpan.Zero };
            var reading = new SnapshotReading(
                new SnapshotTransport(CallAsync, TimeProvider.System),
                options,
                new RandomIdSource(),
                TimeProvider.System,
                NullLogger.Instance);
            Groups = new GroupSnapshots(
                shard => shard == 0 ? to : null,
                new SnapshotPull(reading),
                Self,
                NullLogger<GroupSnapshots>.Instance);
        }

        /// <summary>Of the member that has the shard.</summary>
        public SimTime Time { get; } = new(DateTimeOffset.UnixEpoch);

        public SnapshotSource Source { get; }

        public SwappableShardState To { get; }

        public GroupSnapshots Groups { get; }

        public SortedDictionary<byte[], byte[]> Items { get; private set; } = [];

        public static async ValueTask<Pair> OpenAsync() => new(
            await SwappableShardStateTests.OpenAsync(new SimDisk(), 1),
            await SwappableShardStateTests.OpenAsync(new SimDisk(), 1));

        public async ValueTask FillAsync(long index, int count)
        {
            Items = ShardImportTests.RandomState(new Random(1), count);
            _from.Apply(index, [.. Items.Select(item => new ShardChange(item.Key, item.Value))]);
            await _from.FlushAsync(None);
        }

        /// <summary>Asks as a leader does, until the state is there.</summary>
        public async ValueTask<InstalledSnapshot> InstallAsync(SnapshotReference reference)
        {
            using var late = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            while (true)
            {
                late.Token.ThrowIfCancellationRequested();
                if (await Groups.TryInstallAsync(reference, None) is { } installed)
                {
                    return installed;
                }

                await Task.Yield();
            }
        }

        public async ValueTask StageAsync(SnapshotReference reference)
        {
            using var late = new CancellationTokenSource(TimeSpan.FromSeconds(30));
            (await Groups.TryInstallAsync(reference, None)).ShouldBeNull();
            while (!Groups.Progress.Any(one => one.IsStaged))
            {
                late.Token.ThrowIfCancellationRequested();
                await Task.Yield();
            }
        }

        public async ValueTask DisposeAsync()
        {
            await Groups.DisposeAsync();
            await Source.DisposeAsync();
            await _from.DisposeAsync();
            await To.DisposeAsync();
        }

        private async ValueTask<MetadataAnswer> CallAsync(
            DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token) =>
            node == Leader
                ? new MetadataAnswer(PeerError.None, await Source.AnswerAsync(request, token))
                : new MetadataAnswer(PeerError.ReplicaUnavailable, default);
    }
}
