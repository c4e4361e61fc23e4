using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Raft.Recovery;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>The replicas' logs are written directly, so no entry is applied or known to be committed.</summary>
public sealed class SurvivingReplicasTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly DataNodeId[] Members = [.. Enumerable.Range(0, 3).Select(MetadataCluster.Name)];
    private static readonly ObjectKey Key = MetadataSamples.Key("key");

    private readonly MetadataCluster _cluster = new(output.WriteLine, shards: 2);
    private readonly List<string> _lines = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_shard_comes_from_the_newest_voter_with_its_whole_log(bool isRunning)
    {
        Command[] pages = [.. Enumerable.Repeat(Put(new string('x', 60_000)), 20)];
        await AppendAsync(0, shard: 0, term: 1, [Put("a"), Put("b"), Put("longer")]);
        await AppendAsync(1, shard: 0, term: 2, [Put("later term")]);
        await AppendAsync(2, shard: 0, term: 3, [Put("learner")], isVoter: false);
        await AppendAsync(0, shard: 1, term: 1, [.. pages, Put("longer")]);
        await AppendAsync(1, shard: 1, term: 1, pages);
        await using var replicas = await OpenAsync(isRunning ? [1, 2] : [0, 1, 2]);
        if (isRunning)
        {
            await _cluster.OpenAsync(Members[0], Members);
            await replicas.AddAsync(_cluster.Network.ClientOf(MetadataCluster.Name(9)), Members, default);
        }

        await using var store = await RestoreAsync(replicas);

        (await ValuesAsync(store)).ShouldBe(["later term", "longer"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_majority_needs_voters_in_every_shard(bool isVoter)
    {
        await FillAsync(0, "a");
        await AppendAsync(1, shard: 0, term: 1, [Put("a")]);
        await AppendAsync(1, shard: 1, term: 1, [Put("a")], isVoter);

        await using var replicas = await OpenAsync(0, 1);

        replicas.HasMajority(Members).ShouldBe(isVoter);
    }

    [Fact]
    public async Task A_restore_is_complete_only_as_far_as_its_oldest_shard()
    {
        DateTimeOffset later = MetadataSamples.Time.AddMinutes(1);
        ObjectVersion version = new MetadataSamples(seed: 1).Version();
        await AppendAsync(0, shard: 0, term: 1, [Commit(version)]);
        await AppendAsync(0, shard: 1, term: 1, [Commit(version with { LastModified = later })]);
        await using var replicas = await OpenAsync(0);

        RestoreSummary done = await replicas.RestoreAsync(
            new SimDisk(), BackupTesting.Folder, null, new() { LogSegmentBytes = 1 << 20 }, default);

        (done.CompleteUntil, done.CreatedAt).ShouldBe((MetadataSamples.Time, later));

        static CommitObjectCommand Commit(ObjectVersion one) => new(new BucketId(1), Key, one, default);
    }

    [Fact]
    public async Task A_copy_with_a_damaged_entry_is_passed_over()
    {
        await FillAsync(0, "intact");
        await FillAsync(1, "newer", term: 2);
        await AppendAsync(1, shard: 1, term: 2, [null]);
        await using var replicas = await OpenAsync(0, 1);

        await using var store = await RestoreAsync(replicas);

        (await ValuesAsync(store)).ShouldBe(["newer", "intact"]);
        _lines.ShouldContain(line => line.Contains("is passed over"));
    }

    [Theory]
    [InlineData(true, "backup")]
    [InlineData(false, "replica")]
    public async Task A_backup_replaces_only_older_shards_of_its_own_store(bool isOwn, string expected)
    {
        await using var single = await BackupTesting.OpenAsync(new SimDisk(), shards: 2);
        var identity = await single.GetIdentityAsync(default);
        for (int i = 0; i < 5; i++)
        {
            await single.Settings.PutAsync("name", "backup"u8.ToArray(), null, default);
        }

        byte[] backup = await BackupTesting.BackupAsync(single);
        byte[] ids = MetadataIdentityRecord.Encode(new(identity.BornAt, [isOwn ? identity.Id : Guid.Empty]));
        await FillAsync(0, "replica");
        await AppendAsync(0, shard: 0, term: 1, [new PutSettingCommand(MetadataIdentityRecord.Setting, ids, null)]);
        await using var replicas = await OpenAsync(0);

        await using var store = await RestoreAsync(
            replicas, await IndexedBackup.ReadAsync(() => new(new MemoryStream(backup)), default));

        (await ValuesAsync(store)).ShouldBe([expected, "replica"]);
    }

    [Fact]
    public async Task A_shard_without_a_copy_fails_the_restore_and_leaves_the_replica_usable()
    {
        await AppendAsync(0, shard: 0, term: 1, [Put("kept")]);
        await using (var incomplete = await OpenAsync(0))
        {
            (await Should.ThrowAsync<MetadataRestoreException>(() => RestoreAsync(incomplete)))
                .Message.ShouldStartWith("Shard 1 has no intact replica");
        }

        await AppendAsync(1, shard: 1, term: 1, [Put("found")]);
        await using var replicas = await OpenAsync(0, 1);
        await using var store = await RestoreAsync(replicas);

        (await ValuesAsync(store)).ShouldBe(["kept", "found"]);
    }

    [Fact]
    public async Task A_new_bucket_does_not_inherit_the_keys_of_one_that_the_system_shard_lacks()
    {
        await FillAsync(0, "a");
        var commit = new CommitObjectCommand(new BucketId(2), Key, new MetadataSamples(1).Version(), default, default);
        await AppendAsync(0, shard: 1, term: 1, [commit]);
        await using var replicas = await OpenAsync(0);

        await using var store = await RestoreAsync(replicas);

        (await BackupTesting.BucketAsync(store, "new")).Id.ShouldBe(new BucketId(3));
    }

    private static PutSettingCommand Put(string value) => new("name", Encoding.UTF8.GetBytes(value), null);

    private static Task<string[]> ValuesAsync(LocalMetadataStore store) => Task.WhenAll(store.Shards.Select(
        async shard => Encoding.UTF8.GetString(StoredValues.Setting(
            "name", (await shard.State.GetAsync(StateKeys.Setting("name"), default))!.Value).Value.Span)));

    private static async Task<LocalMetadataStore> RestoreAsync(SurvivingReplicas replicas, IndexedBackup? backup = null)
    {
        var disk = new SimDisk();
        await replicas.RestoreAsync(disk, BackupTesting.Folder, backup, new() { LogSegmentBytes = 1 << 20 }, default);
        return await BackupTesting.OpenAsync(disk.Crash(1));
    }

    private async Task<SurvivingReplicas> OpenAsync(params int[] numbers)
    {
        var replicas = new SurvivingReplicas(_cluster.Options, new RandomIdSource(), TimeProvider.System, line =>
        {
            _lines.Add(line);
            return Task.CompletedTask;
        });
        foreach (int number in numbers)
        {
            await replicas.AddAsync(_cluster.DiskOf(Members[number]), "mapping", Members[number], default);
        }

        return replicas;
    }

    private async Task FillAsync(int number, string value, long term = 1)
    {
        await AppendAsync(number, shard: 0, term, [Put(value)]);
        await AppendAsync(number, shard: 1, term, [Put(value)]);
    }

    /// <param name="commands">Null stands for an entry that does not decode.</param>
    private async Task AppendAsync(int number, int shard, long term, Command?[] commands, bool isVoter = true)
    {
        var setup = new MetadataNodeSetup
        {
            Disk = _cluster.DiskOf(Members[number]),
            Folder = "mapping",
            Options = _cluster.Options,
            Self = Members[number],
            FirstMembers = Members,
            Client = _cluster.Network.ClientOf(Members[number]),
            Ids = new RandomIdSource(),
            Time = TimeProvider.System,
            Logs = NullLoggerFactory.Instance,
        };
        await using var member = new MemberComponents(setup, NullLogger.Instance);
        await member.OpenAsync(default);
        if (isVoter)
        {
            await member.Members[shard].BecomeVoterAsync();
        }

        var log = member.Logs.For(shard);
        await log.SetTermAsync(term, default, default);
        foreach (var command in commands)
        {
            byte[] entry = command is null
                ? [0]
                : BatchEnvelope.Encode(default, BatchCodec.Encode([CommandCodec.Encode(command)]));
            long index = log.LastIndex + 1;
            await log.AppendAsync(index, [new(index, term, RaftLogKinds.Batch, entry)], default);
        }
    }
}
