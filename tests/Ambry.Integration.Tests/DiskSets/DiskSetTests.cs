using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host;
using Ambry.Host.Dev;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Node.Cluster;
using Ambry.Node.DiskSets;
using Ambry.Objects.Consistency;
using Ambry.Router;
using Ambry.Server;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.DiskSets;

/// <summary>Whole servers in the test's process, on real folders.</summary>
public sealed class DiskSetTests : IAsyncLifetime
{
    private const string Bucket = "objects";

    private readonly string _root = Directory.CreateTempSubdirectory("ambry-set-").FullName;
    private readonly Dictionary<string, byte[]> _objects = [];
    private TestNode? _server;
    private string? _accessFile;
    private TimeSpan? _electionTimeout;

    private RunningSet Set => _server!.Node.Disks!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public async Task A_set_starts_and_restarts_without_waiting_for_an_election_timeout(int count)
    {
        _electionTimeout = await ElectionTimeouts.OutlastAsync(TestNode.Limit);
        int[] disks = [.. Enumerable.Range(1, count)];

        await StartAsync(disks);
        await PutAsync();
        await StopAsync();
        await StartAsync(disks);
        await PutAsync();
    }

    [Fact]
    public async Task A_disk_that_returns_waits_out_the_lease_of_its_leader()
    {
        _electionTimeout = await ElectionTimeouts.OutlastAsync(TestNode.Limit);
        await StartAsync(1, 2, 3, 4);
        SetNode follower = Set.Nodes.Last(node => node.HasMember);
        await UntilAsync(() => follower.CanGoOnAlone, "the member does not start");

        Directory.Move(follower.Folder, Folder(9));
        await UntilAsync(() => Set.Find(follower.Id) is null, "the node of the missing disk stays open");
        await UntilAsync(() => Set.Slots.Any(slot => slot.Entry is null), "the folder stays locked");
        Directory.Move(Folder(9), follower.Folder);
        await UntilAsync(() => Set.Find(follower.Id) is { HasMember: true }, "the disk does not return");
        await Pauses.ForAsync(1000);

        Set.Find(follower.Id)!.CanGoOnAlone.ShouldBeFalse("the member has started");
    }

    [Fact]
    public async Task A_set_refills_a_replaced_disk_while_it_serves_and_refuses_the_former_one()
    {
        await StartAsync(1, 2, 3, 4);
        await PutAsync();

        Directory.Move(Folder(1), Folder(9));
        await UntilAsync(() => _server!.Node.StorageNodes.Count == 3, "the node of the missing disk stays open");
        await UntilAsync(() => _server!.Node.Fault is null, "the process does not become ready");
        _server!.Node.Warnings.ShouldHaveSingleItem().ShouldStartWith(Folder(1));
        await PutAsync();
        Directory.CreateDirectory(Folder(1));
        await UntilWholeAsync(disks: 4);
        await StopAsync();

        (await Create(9, 2, 3, 4).RefuseAsync()).ShouldContain("is the former disk of node localhost:6667");

        // Only the refilled disk makes a majority and enough fragments now.
        Directory.Delete(Folder(2), recursive: true);
        await StartAsync(4, 3, 2, 1);
        _server.Node.Warnings.ShouldBe([$"{Folder(2)} is missing"]);
        await CheckAsync();
    }

    [Fact]
    public async Task A_single_store_grows_into_a_set_and_the_set_takes_more_folders()
    {
        await StartAsync(1);
        await PutAsync();
        await StopAsync();

        await StartAsync(1, 2, 3);
        await PutAsync();
        await UntilWholeAsync(disks: 3);
        await StopAsync();
        (await Create(1).RefuseAsync()).ShouldContain("is one disk of a set");

        await StartAsync(1, 2, 3, 4);
        await UntilWholeAsync(disks: 4);
        _server!.Node.StorageNodes.ShouldAllBe(node => node.Replicas.Count > 0);
        await CheckAsync();
    }

    [Fact]
    public async Task A_set_that_lost_two_of_its_three_metadata_replicas_is_recovered_from_the_third()
    {
        await StartAsync(1, 2, 3, 4);
        await PutAsync();
        await _server!.Node.Maintenance!.Backups!.TakeAsync(default);
        await PutAsync();
        await UntilWholeAsync(disks: 4);
        await StopAsync();
        foreach (string folder in (string[])[Folder(1), Folder(2)])
        {
            Directory.Delete(folder, recursive: true);
            Directory.CreateDirectory(folder);
        }

        (await Create(1, 2, 3, 4).RefuseAsync()).ShouldContain("2 of the 3 disks with the metadata store are lost");
        (await RestoreAsync()).ShouldBe(0);

        await StartAsync(1, 2, 3, 4);
        await UntilWholeAsync(disks: 4);
        await CheckAsync();

        Task<int> RestoreAsync() =>
            CommandLine.Parse(["restore", "--data", _root + "/d{1...4}"]).Item1.InvokeAsync();
    }

    [Fact]
    public async Task A_mirror_goes_on_without_either_half_and_a_stale_one_never_wins()
    {
        await StartAsync(1, 2);
        await PutAsync();
        await LoseHalfAsync(1);
        Directory.Move(Folder(9), Folder(1));
        await UntilAsync(() => Set.Roster.Survivor is null, "the half does not catch up");
        Directory.GetDirectories(Folder(1), "*mapping*").ShouldBe([$"{Folder(1)}/mapping"]);
        await LoseHalfAsync(2);
        await CheckAsync();
        await StopAsync();

        await (_server = Create(8, 9)).OpenAsync();
        Set.IsReadOnly.ShouldBeTrue();
        await StopAsync();

        Directory.Move(Folder(9), Folder(2));
        (await CommandLine.Parse(["restore", "--data", _root + "/d{1...2}"]).Item1.InvokeAsync()).ShouldNotBe(0);
        await StartAsync(2, 1);
        await CheckAsync();
        await UntilAsync(() => Set.Roster.Survivor is null, "the half does not join a store that is idle");
        Directory.Exists($"{Folder(2)}/mapping.former-1/raft").ShouldBeTrue();
    }

    [Fact]
    public async Task An_image_of_a_half_loses_against_the_half_that_has_read_alone()
    {
        await StartAsync(1, 2);
        await PutAsync();
        await StopAsync();
        Directory.CreateDirectory(Folder(7));
        foreach (string file in Directory.GetFiles(Folder(1), "*", SearchOption.AllDirectories))
        {
            string copy = file.Replace(Folder(1), Folder(7), StringComparison.Ordinal);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        await StartAsync(1, 2);
        await PutAsync();
        await StopAsync();

        // An image of a running server has the newest label.
        File.Copy($"{Folder(1)}/{DiskLabel.FileName}", $"{Folder(7)}/{DiskLabel.FileName}", overwrite: true);
        await (_server = Create(8, 2)).OpenAsync();
        await StopAsync();
        await StartAsync(7, 2);
        await CheckAsync();
    }

    [LinuxFact("a copy of the files that a server has locked")]
    [Trait("Form", "Long")]
    public async Task The_scan_keeps_the_blobs_of_a_half_that_lost_against_a_promoted_image()
    {
        await StartAsync(1, 2);
        await PutAsync();
        await StoreProvenance.ReadAsync(_server!.Node.MetadataStore.Store!, TimeProvider.System.GetUtcNow(), default);
        await FolderCopies.CopyAsync(Folder(1), Folder(7));
        await PutAsync();
        await StopAsync();
        await (_server = Create(7, 8)).OpenAsync();
        (await Set.TryPromoteAsync()).ShouldBeTrue();
        await StopAsync();

        await StartAsync(7, 2);
        await UntilAsync(() => Set.Roster.Survivor is null, "the half does not catch up");

        var node = _server.Node;
        var later = new FakeTimeProvider(TimeProvider.System.GetUtcNow().AddYears(1));
        var listing = new ClusterBlobListing(node.Local.Maps.Live, new InProcessPeerClient(node.StorageNodes));
        var scan = new GarbageScan(
            listing, node.MetadataStore.Store!, node.Router!, later, NullLogger<GarbageScan>.Instance);
        var options = new GarbageScanOptions
        {
            IsAutomatic = true,
            IsDryRun = false,
            BlobsPerSecond = 0,
            BytesPerSecond = 0,
        };
        GarbageScanReport report = await scan.RunAsync(options, new GarbageScanProgress(), default);
        report.Deleted.Blobs.ShouldBe(0);
        report.Of(GarbageScanResult.Withheld).Blobs.ShouldBeGreaterThan(0);
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_restore_reads_the_replica_that_a_half_had_before_it_began_to_catch_up()
    {
        await StartAsync(1, 2);
        await PutAsync();
        Directory.Move(Folder(2), Folder(9));
        await UntilAsync(() => Set.Roster.Survivor is not null, "no half goes on");
        Directory.Move(Folder(9), Folder(2));
        await UntilAsync(() => Directory.Exists($"{Folder(2)}/{StaleReplica.Folder}"), "the replica is not kept");
        await StopAsync();
        Directory.Delete(Folder(1), recursive: true);
        Directory.CreateDirectory(Folder(1));
        Array.ForEach(Directory.GetDirectories(Folder(2), "mapping"), copy => Directory.Delete(copy, recursive: true));

        (await CommandLine.Parse(["restore", "--data", _root + "/d{1...2}"]).Item1.InvokeAsync()).ShouldBe(0);

        await StartAsync(1, 2);
        await CheckAsync();
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_survivor_without_metadata_names_the_other_replica_and_never_deletes_it()
    {
        await StartAsync(1, 2);
        await PutAsync();
        await LoseHalfAsync(2);
        await StopAsync();
        Directory.Move(Folder(9), Folder(2));
        Directory.Delete($"{Folder(1)}/mapping", recursive: true);

        // The half knows that it is stale, so only the accepted loss keeps its replica.
        DiskLabel[] labels = [.. ((int[])[1, 2]).Select(ReadLabel)];
        await File.WriteAllBytesAsync(LabelPath(2), (labels[1] with { Roster = labels[0].Roster }).ToBytes());

        string refusal = await Create(1, 2).RefuseAsync();
        refusal.ShouldContain($"{Folder(2)}/mapping");
        refusal.ShouldNotContain("--accept-loss");

        await (_server = Create(1, 8)).StartAsync(AcceptedLoss.Metadata);
        await StopAsync();
        await StartAsync(1, 2);
        await UntilAsync(() => Set.Roster.Survivor is null, "the half does not catch up");
        Directory.Exists($"{Folder(2)}/mapping.former-1/raft").ShouldBeTrue();
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task The_record_stands_until_both_labels_are_cleared()
    {
        await StartAsync(1, 2);
        await PutAsync();
        await LoseHalfAsync(2);
        Directory.Move(Folder(9), Folder(2));
        await UntilAsync(() => Directory.Exists($"{Folder(2)}/{StaleReplica.Folder}"), "the half is not admitted");
        DirectoryInfo obstacle = Directory.CreateDirectory(LabelPath(2) + DiskExtensions.TemporarySuffix);

        await UntilAsync(() => ReadLabel(1).Roster.Survivor is null, "the survivor's label is not cleared");
        await PutAsync();
        Set.Roster.Survivor.ShouldNotBeNull();

        obstacle.Delete();
        await UntilAsync(() => Set.Roster.Survivor is null, "the record is not lifted");
        ReadLabel(2).Roster.Survivor.ShouldBeNull();
    }

    [Fact]
    public async Task A_lone_half_refuses_the_keys_that_the_access_file_has_revoked()
    {
        string[] keys = ["kept", "removed", "changed"];
        _accessFile = $"{_root}/access.yaml";
        await DeclareAsync([.. keys.Select(key => (key, "the-first-secret"))]);
        await StartAsync(1, 2);
        await UntilAsync(() => keys.All(IsValid), "the file is not applied");
        await StopAsync();
        await DeclareAsync([("kept", "the-first-secret"), ("changed", "the-second-secret")]);

        await (_server = Create(1, 8)).OpenAsync();

        keys.Where(IsValid).ShouldBe(["kept"]);

        bool IsValid(string key) => _server!.Node.Secrets.Accounts!.Find(key) is not null;

        Task DeclareAsync((string Key, string Secret)[] users) => File.WriteAllLinesAsync(
            _accessFile,
            users.Select(user => $"  {user.Key}: {{keys: [{{accessKey: {user.Key}, secretKey: {user.Secret}}}]}}")
                .Prepend("users:"));
    }

    private static Task UntilAsync(Func<bool> holds, string failure) =>
        Poll.UntilAsync(() => Task.FromResult(holds()), TestNode.Limit, failure);

    private string Folder(int number) => $"{_root}/d{number}";

    private string LabelPath(int disk) => $"{Folder(disk)}/{DiskLabel.FileName}";

    private DiskLabel ReadLabel(int disk) => DiskLabel.TryParse(File.ReadAllBytes(LabelPath(disk)))!;

    private async Task LoseHalfAsync(int disk)
    {
        Directory.Move(Folder(disk), Folder(9));

        // The routers follow the survivor's record a moment later, and this client does not retry.
        await UntilAsync(
            () => _server!.Node.Maps.Live.ForRouters.Current.Partitions.All(one => one.OnlyCopy is not null),
            "no half goes on");

        // Unlike an unmount, the move lets a write that was under way create the folder again.
        if (Directory.Exists(Folder(disk)))
        {
            Directory.Delete(Folder(disk), recursive: true);
        }

        await PutAsync();
    }

    private TestNode Create(params int[] disks)
    {
        ServerOptions single = DevDefaults.For(Folder(disks[0]));
        return new TestNode(single with
        {
            DiskSet = disks.Length > 1 ? new DiskSetOptions([.. disks.Select(Folder)], Parity: null) : null,
            S3 = single.S3! with { Listen = new ListenAddress("127.0.0.1", 0) },
            Identity = single.Identity with { AccessFile = _accessFile },
            SegmentBytes = DevLayout.SegmentBytesMin,
            MetadataStore = single.MetadataStore with
            {
                // A leader of two shards would hand one over, by an election with a timeout.
                Shards = _electionTimeout is null ? 2 : 1,
                ElectionTimeout = _electionTimeout ?? single.MetadataStore.ElectionTimeout,
            },
        })
        {
            PlansLayout = true,
        };
    }

    private Task StartAsync(params int[] disks) => (_server = Create(disks)).StartAsync();

    private Task StopAsync() => _server?.StopAsync() ?? Task.CompletedTask;

    private Task UntilWholeAsync(int disks) => UntilAsync(
        () => Set.Nodes.Count == disks
            && Set.Roster.Members.Count == 3
            && Set.Roster.Members.All(member => Set.Find(member) is { Fence.Metadata.IsRejoining: false })
            && Set.Nodes.SelectMany(node => node.Storage!.Replicas).All(replica => replica.IsInSync)
            && Set.Nodes.SelectMany(node => node.Storage!.Replication!.Lags).All(lag => lag.LagBytes == 0),
        "the set does not become whole");

    /// <summary>One replicated and one coded object, both of which need the key ring.</summary>
    private async Task PutAsync()
    {
        using AmazonS3Client s3 = _server!.Connect();
        await (_objects.Count == 0 ? s3.PutBucketAsync(Bucket) : Task.CompletedTask);
        foreach (byte[] content in ((int[])[99, 1 << 19]).Select(RandomNumberGenerator.GetBytes))
        {
            string key = $"key{_objects.Count}";
            await s3.PutObjectAsync(new PutObjectRequest
            {
                BucketName = Bucket,
                Key = key,
                InputStream = new MemoryStream(content),
                ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256,
            });
            _objects[key] = content;
        }
    }

    private async Task CheckAsync()
    {
        using AmazonS3Client s3 = _server!.Connect();
        foreach ((string key, byte[] content) in _objects)
        {
            using GetObjectResponse response = await s3.GetObjectAsync(Bucket, key);
            using var read = new MemoryStream();
            await response.ResponseStream.CopyToAsync(read);
            read.ToArray().SequenceEqual(content).ShouldBeTrue(key);
        }
    }
}
