using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.State;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

/// <summary>Several processes that delete, or end the deletion of, one bucket at once.</summary>
public sealed class DeletionCommandsTests
{
    private const int Shards = 3;

    [Fact]
    public async Task An_older_attempt_can_neither_open_nor_remove()
    {
        var world = await World.CreateAsync(1);
        ulong old = await world.BeginAsync();
        (await world.CloseAsync(0, old)).ShouldBe(MetadataError.None);
        ulong newer = await world.BeginAsync();
        (await world.CloseAsync(0, newer)).ShouldBe(MetadataError.None);

        (await world.ReopenAsync(0, old)).ShouldBe(MetadataError.PreconditionFailed);
        (await world.CloseAsync(0, old)).ShouldBe(MetadataError.PreconditionFailed);
        (await world.EndAsync(CommandKind.AbandonDeletion, old)).ShouldBe(MetadataError.PreconditionFailed);
        (await world.EndAsync(CommandKind.RemoveDeleted, old)).ShouldBe(MetadataError.PreconditionFailed);

        (await world.EndAsync(CommandKind.RemoveDeleted, newer)).ShouldBe(MetadataError.None);
        (await world.EndAsync(CommandKind.RemoveDeleted, newer)).ShouldBe(MetadataError.NoSuchBucket);
    }

    [Fact]
    public async Task Only_a_deletion_that_was_begun_and_not_ended_is_taken_over()
    {
        var world = await World.CreateAsync(1);
        (await world.TakeOverAsync()).Error.ShouldBe(MetadataError.NoSuchBucket);
        ulong attempt = await world.BeginAsync();
        (await world.TakeOverAsync()).Error.ShouldBe(MetadataError.None);
        (await world.EndAsync(CommandKind.AbandonDeletion, attempt)).ShouldBe(MetadataError.PreconditionFailed);
    }

    [Fact]
    public async Task No_object_is_ever_in_a_bucket_that_is_gone_and_no_shard_stays_closed_in_one_that_is_not()
    {
        int seed = TestSeed.Value;
        var random = new Random(seed);
        int removed = 0;
        for (int round = 0; round < 300; round++)
        {
            var world = await World.CreateAsync(seed + round);
            var deleters = Enumerable.Range(0, 3).Select(number => new Deleter(world, number > 0)).ToList();
            while (deleters.Exists(deleter => !deleter.IsDone))
            {
                // Any of them takes a step, or stops for good; and between the steps clients write and delete.
                var deleter = deleters[random.Next(deleters.Count)];
                if (random.Next(20) == 0)
                {
                    deleter.Stop();
                }

                await deleter.StepAsync();
                await world.ClientAsync(random);
            }

            var last = new Deleter(world, onlyIfBegun: true);
            while (!last.IsDone)
            {
                await last.StepAsync();
            }

            bool isGone = await world.IsGoneAsync();
            removed += isGone ? 1 : 0;
            (await world.CountAsync()).ShouldBe(isGone ? 0 : world.Written, $"seed {seed} + {round}");
            if (!isGone)
            {
                for (int shard = 0; shard < Shards; shard++)
                {
                    (await world.WriteAsync(shard, "last")).ShouldBe(MetadataError.None, $"seed {seed} + {round}");
                }
            }
        }

        removed.ShouldBeInRange(1, 299, $"seed {seed}: both ends occur");
    }

    /// <summary>A process at its deletion, a step at a time.</summary>
    private sealed class Deleter(World world, bool onlyIfBegun)
    {
        private ulong _attempt;
        private int _shard = -1;
        private bool _isReopening;

        public bool IsDone { get; private set; }

        public void Stop() => IsDone = true;

        public async Task StepAsync()
        {
            if (IsDone)
            {
                return;
            }

            if (_shard < 0)
            {
                var begun = onlyIfBegun
                    ? await world.TakeOverAsync()
                    : await world.SubmitAsync(0, new BeginDeletionCommand(World.Bucket.Id, "bucket", false));
                (_attempt, IsDone, _shard) = (begun.Number, begun.Error != MetadataError.None, 0);
            }
            else if (_shard == Shards)
            {
                await world.EndAsync(
                    _isReopening ? CommandKind.AbandonDeletion : CommandKind.RemoveDeleted, _attempt);
                IsDone = true;
            }
            else
            {
                var error = _isReopening
                    ? await world.ReopenAsync(_shard, _attempt)
                    : await world.CloseAsync(_shard, _attempt);
                IsDone = error == MetadataError.PreconditionFailed;
                _isReopening |= error == MetadataError.BucketNotEmpty;
                _shard = error == MetadataError.BucketNotEmpty ? 0 : _shard + 1;
            }
        }
    }

    /// <summary>Three shards with one bucket. Used by one test.</summary>
    private sealed class World(int seed)
    {
        public static readonly BucketRecord Bucket =
            new(new BucketId(1), "bucket", MetadataSamples.Time, "owner", "region", Shards);

        private readonly MetadataSamples _samples = new(seed);
        private readonly MemoryShardState[] _states =
            [.. Enumerable.Range(0, Shards).Select(_ => new MemoryShardState(isDurable: true))];

        private readonly long[] _indexes = new long[Shards];
        private readonly HashSet<(int Shard, string Key)> _written = [];
        private ShardMachine[] _machines = [];

        /// <summary>Objects that were answered and not deleted.</summary>
        public int Written => _written.Count;

        public static async Task<World> CreateAsync(int seed)
        {
            var world = new World(seed);
            var bucketCache = new BucketCache();
            world._machines = [.. world._states.Select(state => new ShardMachine(state, bucketCache))];
            var create = new CreateBucketCommand("bucket", "owner", "region", Shards, MetadataSamples.Time);
            (await world.SubmitAsync(0, create)).Bucket!.Id.ShouldBe(Bucket.Id);
            return world;
        }

        public async Task<CommandOutcome> SubmitAsync(int shard, Command command)
        {
            byte[] batch = BatchCodec.Encode([CommandCodec.Encode(command)]);
            return (await _machines[shard].ApplyAsync(++_indexes[shard], batch, CancellationToken.None))[0];
        }

        public async Task<ulong> BeginAsync() =>
            (await SubmitAsync(0, new BeginDeletionCommand(Bucket.Id, "bucket", OnlyIfBegun: false))).Number;

        public Task<CommandOutcome> TakeOverAsync() =>
            SubmitAsync(0, new BeginDeletionCommand(Bucket.Id, "bucket", OnlyIfBegun: true));

        public Task<MetadataError> CloseAsync(int shard, ulong attempt) =>
            ChangeAsync(shard, new CloseForDeletionCommand(CommandKind.CloseForDeletion, Bucket.Id, attempt));

        public Task<MetadataError> ReopenAsync(int shard, ulong attempt) =>
            ChangeAsync(shard, new CloseForDeletionCommand(CommandKind.ReopenAfterDeletion, Bucket.Id, attempt));

        public Task<MetadataError> EndAsync(CommandKind kind, ulong attempt) =>
            ChangeAsync(0, new EndDeletionCommand(kind, Bucket.Id, "bucket", attempt));

        public async Task<MetadataError> WriteAsync(int shard, string name)
        {
            var error = await ChangeAsync(shard, new CommitObjectCommand(
                Bucket.Id, MetadataSamples.Key(name), _samples.Version(), default));
            if (error == MetadataError.None)
            {
                _written.Add((shard, name));
            }

            return error;
        }

        public async Task ClientAsync(Random random)
        {
            int shard = random.Next(Shards);
            if (random.Next(3) == 0)
            {
                await WriteAsync(shard, "k");
            }
            else if (await ChangeAsync(
                shard, new DeleteObjectCommand(Bucket.Id, MetadataSamples.Key("k"), default)) == MetadataError.None)
            {
                _written.Remove((shard, "k"));
            }
        }

        public async Task<bool> IsGoneAsync() =>
            await _states[0].GetAsync(StateKeys.Bucket("bucket"), CancellationToken.None) is null;

        public async Task<int> CountAsync()
        {
            byte[] prefix = StateKeys.BucketPrefix(StateKeys.ObjectTable, Bucket.Id);
            int count = 0;
            foreach (var state in _states)
            {
                count += (await state.ScanAsync(
                    prefix, StateKeys.Successor(prefix), 100, CancellationToken.None)).Count;
            }

            return count;
        }

        private async Task<MetadataError> ChangeAsync(int shard, Command command) =>
            (await SubmitAsync(shard, command)).Error;
    }
}
