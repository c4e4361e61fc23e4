using Ambry.Metadata;
using Ambry.Metadata.Placement;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Linearizability;
using Ambry.Testing.Metadata;
using Shouldly;
using static Ambry.Testing.Metadata.MetadataCluster;

namespace Ambry.Tests.Metadata.Placement;

/// <summary>Real members on simulated disks, of which three form the store. The test drives the moves.</summary>
internal sealed class PlacedCluster(Action<string> print, int shards) : IAsyncDisposable
{
    public static readonly int KeyCount = TestForm.Count(900, 3600);

    private static readonly DataNodeId[] First = [Name(1), Name(2), Name(3)];

    private readonly long[] _committed = new long[shards];
    private readonly HashSet<DataNodeId> _wiped = [];

    /// <summary>Its logs are short, so that some newcomers need a snapshot.</summary>
    public MetadataCluster Members { get; } = new(print, shards)
    {
        Timing = RaftTiming.For(TimeSpan.FromSeconds(1)) with { SupervisionPeriod = TimeSpan.FromMilliseconds(200) },
        Options = new() { ShardCount = shards, LogSegmentBytes = 128 * 1024 },
        LogOptions = new() { RetainBytes = 0 },
        Engine = new() { FlushAgeMax = TimeSpan.FromSeconds(2), JournalPreallocateBytes = 64 * 1024 },
    };

    public ClusterMetadataStore Store { get; private set; } = null!;

    public BucketRecord Bucket { get; private set; } = null!;

    public KeyRegisters Keys { get; private set; } = null!;

    public ShardPlacement Placement => Store.Placements.Current!;

    /// <summary>The replicas that have joined a group since the start.</summary>
    public int Copies { get; private set; }

    public TimeSpan LostAfter { get; set; } = TimeSpan.MaxValue;

    public static IEnumerable<string> Names => Enumerable.Range(0, KeyCount).Select(number => $"kept/{number}");

    public async Task StartAsync(int nodes)
    {
        foreach (int number in Enumerable.Range(1, nodes))
        {
            await OpenAsync(Name(number));
        }

        Store = await ConnectAsync(Name(1));
        Members.Placement = Store.PlacementView;
        await UntilAsync(async () =>
        {
            await Store.CreateBucketAsync("bucket", "owner", "here", 0, MetadataSamples.Time, default);
            return (Bucket = (await Store.FindBucketAsync("bucket", default))!) is not null;
        });
        Keys = new KeyRegisters(Store, Bucket);
        await Task.WhenAll(Names.Select(name => UntilAsync(() => TryWriteAsync(name))));
        DataNodeId[] all = [.. Members.Nodes.Keys];
        await UntilAsync(async () => await Store.Placements.PlaceAsync(replicas: 3, all, default) is null);
    }

    public async Task<bool> TryWriteAsync(string name) =>
        (await Keys.WriteAsync(name, name, null, ifAbsent: false)).Outcome == RegisterOutcome.Done;

    public ValueTask<ClusterMetadataStore> ConnectAsync(DataNodeId seed, bool follows = true) =>
        ClusterMetadataStore.OpenAsync(
            new ClusterMetadataSetup
            {
                Seeds = [seed],
                Client = Members.Network.ClientOf(Name(99)),
                Ids = new RandomIdSource(),
                Time = RunningTime.Instance,
                Logs = Members.Log.Of(Name(99)),
                FollowsPlacement = follows,
            },
            default);

    public ValueTask<MetadataNode> OpenAsync(DataNodeId node) =>
        Members.OpenAsync(node, First.Contains(node) ? First : []);

    public ValueTask WipeAsync(DataNodeId node)
    {
        _wiped.Add(node);
        return Members.WipeAsync(node);
    }

    /// <summary>Plans for these nodes, and takes one step of each move.</summary>
    public async Task<bool> StepAsync(params int[] staying)
    {
        ShardPlacement before = Placement;
        await Store.Placements.MoveAsync(
            now => new([.. now.Nodes.Select(HostOf)], 3, 3) { LostAfter = LostAfter }, default);
        Copies += Placement.Members.Zip(before.Members, (now, old) => now.Except(old).Count()).Sum();
        await CheckAsync();
        return Placement.IsSettled && Placement.Holders.All(node => HostOf(node).Stays);

        ShardHost HostOf(DataNodeId node) => new(node) { IsListed = true, Stays = staying.Select(Name).Contains(node) };
    }

    /// <summary>Returns once each running node has exactly the folders of its shards.</summary>
    public Task SettleAsync(params int[] staying) => UntilAsync(async () => await StepAsync(staying)
        && Members.Nodes.Keys.All(node => Members.DiskOf(node).ListDirectories("mapping").Count(name => name[0] == 's')
            == Placement.Members.Count(members => members.Contains(node))));

    /// <summary>Fails if a member has deleted its copy, or a leader lacks an entry that was committed.</summary>
    public async Task CheckAsync()
    {
        foreach (var leader in Members.Nodes.Values.SelectMany(node => node.Shards).Where(shard => shard.IsLeader))
        {
            DataNodeId[] vacant = [.. leader.Members.Except(_wiped).Where(HasDeleted)];
            if (await leader.Group.Reads.CanReadAsync(default))
            {
                vacant.Intersect(leader.Members).Where(HasDeleted).ShouldBeEmpty("a member has deleted its copy");
                leader.Status().LastIndex
                    .ShouldBeGreaterThanOrEqualTo(_committed[leader.Number], "an empty group has formed");
                _committed[leader.Number] = Math.Max(_committed[leader.Number], leader.Status().CommittedIndex);
            }

            bool HasDeleted(DataNodeId node) =>
                !Members.DiskOf(node).ListDirectories("mapping").Contains($"shard-{leader.Number:D4}");
        }
    }

    public int ShardOf(string name) => SlotMap.ShardOf(Bucket, MetadataSamples.Key(name), shards);

    public async Task ShouldHaveAllKeysAsync(IMetadataStore? through = null)
    {
        IReadOnlyDictionary<string, string>? listed = null;
        var keys = new KeyRegisters(through ?? Store, Bucket);
        await UntilAsync(async () => (listed = (await keys.ListAsync("kept/")).ETags) is not null);
        listed!.Keys.ShouldBe(Names, ignoreOrder: true);
    }

    /// <summary>The limit counts from the last copy that was made.</summary>
    public async Task UntilAsync(Func<Task<bool>> holds)
    {
        var (began, copies) = (RunningTime.Instance.GetTimestamp(), Copies);
        while (!await TryAsync())
        {
            (began, copies) = (copies == Copies ? began : RunningTime.Instance.GetTimestamp(), Copies);
            if (RunningTime.Instance.GetElapsedTime(began) > 2 * Patience)
            {
                throw new TimeoutException(
                    $"{string.Join(", ", Store.Placements.Current?.Moves ?? [])}\n{Members.Describe()}");
            }

            await Pauses.ForAsync(50);
        }

        async Task<bool> TryAsync()
        {
            try
            {
                return await holds();
            }
            catch (IOException)
            {
                return false;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await (Store?.DisposeAsync() ?? default);
        await Members.DisposeAsync();
    }
}
