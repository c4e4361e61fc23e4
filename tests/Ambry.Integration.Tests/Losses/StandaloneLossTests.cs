using System.Diagnostics.Metrics;
using Amazon.S3;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Identity.Secrets;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Node.Cluster;
using Ambry.S3.Embedded;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit.Abstractions;

namespace Ambry.Integration.Tests.Losses;

/// <summary>Starts of a single process on a folder that lacks a part or has an older copy of it.</summary>
public sealed class StandaloneLossTests : IAsyncLifetime
{
    private const int LargeBytes = 3 << 20;

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-loss-").FullName;
    private readonly StoredData _data = new();
    private readonly ITestOutputHelper _output;
    private readonly TestNode _node;
    private FolderImage _older = null!;

    public StandaloneLossTests(ITestOutputHelper output)
    {
        ServerOptions dev = DevDefaults.For(_folder);
        _output = output;
        _node = new TestNode(dev with
        {
            S3 = dev.S3! with { Listen = dev.S3.Listen with { Port = 0 } },
            SegmentBytes = DevLayout.SegmentBytesMin,
            MetadataStore = dev.MetadataStore with { SegmentBytes = 10 << 20, Shards = 2 },
            Storage = dev.Storage with { DeletedRetention = TimeSpan.Zero },
            Variables = _ => null,
        });
    }

    /// <summary>Leaves a stopped store with one partition, which has grown since <see cref="_older"/>.</summary>
    public async Task InitializeAsync()
    {
        await File.WriteAllBytesAsync(
            _node.PathOf(DevLayout.FileName),
            EmbeddedLayout.Create(DevLayout.DataCenter, DevLayout.Node, DevLayout.MountPath, 1, 1L << 32).ToJson());
        await GrowAsync();
        _older = new FolderImage(_folder);
        await GrowAsync();
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Every_file_and_folder_is_recovered_or_missed()
    {
        var table = new LossTable(_node, () => _data.ShouldReadBackAsync(_node));
        FolderImage between = await FillSegmentsAsync();
        string sealedSegment = between.Paths.Last(path => path.Contains("partitions/0/log/0"));
        table.History.AddRange([between, _older]);

        try
        {
            await table.RunAsync();
        }
        finally
        {
            table.Lines.ForEach(_output.WriteLine);
        }

        table.Lines.ShouldContain(line => line.StartsWith(sealedSegment) && line.Contains("ends before record"));
        foreach (string part in (string[])
            ["keys", "mapping", "mapping/log", "disk0", "disk0/partitions/0", sealedSegment])
        {
            table.ShouldBe(LossTable.Refuses, part, "removed", "emptied", "older");
        }

        table.ShouldBe(LossTable.Refuses, "disk0/partitions/0/log/manifest", "removed", "emptied");
        table.ShouldBe(LossTable.Recovers, "mapping/manifest", "removed");
        table.ShouldBe(LossTable.Recovers, "admin_jobs", "removed", "emptied");
        table.ShouldBe(LossTable.Recovers, "access_log", "removed", "emptied");
        foreach (string part in (string[])["fence", "disk0/ambry.fence", "disk0/partitions/0/index"])
        {
            table.ShouldBe(LossTable.Recovers, part, "removed", "emptied", "older");
        }
    }

    [Fact]
    public async Task A_flag_that_stays_for_a_second_start_is_noticed()
    {
        List<bool> noticed = [];
        foreach (AcceptedLoss flag in (AcceptedLoss[])[AcceptedLoss.Keys, AcceptedLoss.Keys, AcceptedLoss.None])
        {
            await _node.StartAsync(flag);
            noticed.Add(_node.Node.Local.KeepsAcceptingLosses);
            await _node.StopAsync();
        }

        noticed.ShouldBe([false, true, false]);
    }

    [Fact]
    public async Task A_missing_key_ring_is_not_replaced_until_its_loss_is_accepted_and_can_still_come_back()
    {
        string ring = await File.ReadAllTextAsync(_node.PathOf("keys"));
        File.Delete(_node.PathOf("keys"));

        string refusal = await _node.RefuseAsync(AcceptedLoss.Metadata | AcceptedLoss.Content);
        refusal.ShouldContain($"key {KeyRing.Parse(ring).FirstId}");
        refusal.ShouldContain("--accept-loss keys");
        File.Exists(_node.PathOf("keys")).ShouldBeFalse();

        await _node.StartAsync(AcceptedLoss.Keys);
        await _data.AddAsync(_node);
        await _node.StopAsync();
        await _node.StartAsync();
        CountUnreadable().ShouldBe(3, "two access keys and the default master key");

        await _node.StopAsync();
        await File.AppendAllTextAsync(_node.PathOf("keys"), ring);
        await _node.StartAsync();
        await _data.ShouldReadBackAsync(_node);
        CountUnreadable().ShouldBe(0);
    }

    [Theory]
    [InlineData("mapping", "ambry restore --data", "ambryctl mapping rebuild")]
    [InlineData("disk0", "Put disk0 back", "--accept-loss content")]
    [InlineData("keys", "Put the key back", "--accept-loss keys")]
    public async Task A_store_without_a_fence_opens_whole_and_misses_its_parts(string part, string remedy, string other)
    {
        var whole = new FolderImage(_folder);
        whole.Remove("fence");
        whole.Remove("disk0/ambry.fence");
        whole.Remove(part);

        // A refused start must leave nothing that the next one takes for the part.
        await _node.RefuseAsync();
        string refusal = await _node.RefuseAsync();
        refusal.ShouldContain(remedy);
        refusal.ShouldContain(other);

        whole.PutBack(part);
        File.Delete(_node.PathOf("disk0/ambry.fence"));
        await _node.StartAsync();
        await _data.ShouldReadBackAsync(_node);
    }

    [Theory]
    [InlineData("fence", "mapping")]
    [InlineData("disk0/ambry.fence", "disk0/partitions")]
    public async Task Either_copy_of_the_fence_reveals_a_rollback(string fence, string part)
    {
        _older.PutBack(fence);
        _older.PutBack(part);

        (await _node.RefuseAsync()).ShouldContain("older copy");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_accepted_rollback_of_the_metadata_withholds_all_blobs_from_collection(bool withItsFence)
    {
        _older.PutBack("mapping");
        if (withItsFence)
        {
            _older.PutBack("fence");
            _older.PutBack("disk0/ambry.fence");
        }
        else
        {
            await _node.RefuseAsync(AcceptedLoss.Keys | AcceptedLoss.Content);
        }

        DateTimeOffset before = TimeProvider.System.GetUtcNow();

        await _node.StartAsync(AcceptedLoss.Metadata);
        await _node.StopAsync();
        await _node.StartAsync();

        var later = DateTimeOffset.MaxValue;
        StoreProvenance mark = await StoreProvenance.ReadAsync(_node.Node.MetadataStore.Store!, later, default);
        mark.MarkedAt.ShouldBeInRange(before, TimeProvider.System.GetUtcNow());
        mark.Withheld.ShouldNotBeEmpty();
    }

    [Fact]
    public async Task A_new_store_starts_on_an_ext4_volume_for_its_metadata()
    {
        foreach (string part in (string[])["mapping", "disk0", "fence"])
        {
            _older.Remove(part);
        }

        Directory.CreateDirectory(_node.PathOf("mapping/lost+found"));

        await _node.StartAsync();

        var data = new StoredData();
        await data.AddAsync(_node);
        await data.ShouldReadBackAsync(_node);
    }

    [Fact]
    public async Task An_accepted_loss_of_content_is_not_asked_for_again()
    {
        _older.Remove("disk0/partitions/0");

        await _node.StartAsync(AcceptedLoss.Content);
        await _node.StopAsync();
        await _node.StartAsync();

        using AmazonS3Client s3 = _node.Connect();
        (await s3.GetObjectMetadataAsync(StoredData.Bucket, "plain-0")).ContentLength.ShouldBe(1000);
    }

    [Fact]
    public async Task A_restore_passes_once_and_the_folder_from_before_it_is_then_an_older_copy()
    {
        using var backup = new MemoryStream();
        await _node.StartAsync();
        await ((IMetadataBackup)_node.Node.MetadataStore.Store!).BackupAsync(backup, name: null, default);
        await new StoredData().PutAsync(_node, "after the backup", 100);
        await _node.StopAsync();
        var before = new FolderImage(_folder);
        before.Remove("mapping");
        Directory.CreateDirectory(_node.PathOf("mapping/lost+found"));
        backup.Position = 0;
        using (var disk = new FileDisk(_folder))
        {
            await MetadataRestore.ToFolderAsync(
                disk, "mapping", backup, new(), TimeProvider.System, NullLoggerFactory.Instance, default);
        }

        await _node.StartAsync();
        await _data.ShouldReadBackAsync(_node);
        await _node.StopAsync();
        File.Exists(_node.PathOf("mapping/restored")).ShouldBeFalse();

        before.PutBack("mapping");
        (await _node.RefuseAsync()).ShouldContain("not the one that this process last used");
    }

    [Fact]
    public async Task The_embedded_server_refuses_and_accepts_alike()
    {
        _older.Remove("mapping");
        var options = new AmbryServerOptions { DataFolder = _folder };

        (await Should.ThrowAsync<IOException>(() => AmbryServer.StartAsync(options))).Message
            .ShouldContain("AcceptLoss for metadata");

        options.AcceptLoss = StoreParts.Metadata;
        await (await AmbryServer.StartAsync(options)).DisposeAsync();
    }

    [Fact]
    public async Task The_executable_exits_with_the_remedy_and_takes_the_flag()
    {
        _older.Remove("mapping");
        await using var ambry = new AmbryProcess(_folder);
        ambry.CommandLine = ["server", _folder, "--address", $"127.0.0.1:{ambry.Port}", "--console-address",
            $"127.0.0.1:{ambry.AdminPort}"];

        (await ambry.RunAsync()).ShouldBe(1);
        ambry.Output.ToString().ShouldContain("--accept-loss metadata");

        await ambry.StartAsync("--accept-loss", "metadata");
    }

    private async Task GrowAsync()
    {
        await _node.StartAsync();
        await _data.AddAsync(_node);
        await _node.StopAsync();
    }

    /// <summary>
    /// Gives the partition a compacted segment, a sealed one and a tail, and rotates the ring key. Returns the state in
    /// which the sealed segment was the tail.
    /// </summary>
    private async Task<FolderImage> FillSegmentsAsync()
    {
        await _node.StartAsync();
        await PutLargeAsync("dead-1", "dead-2", "large-1");
        await _data.DeleteAsync(_node, "dead-1");
        await _data.DeleteAsync(_node, "dead-2");
        await Poll.UntilAsync(
            async () => await _node.Node.TryCompactAsync(default) is not null
                && !File.Exists(_node.PathOf("disk0/partitions/0/log/0000000000.log")),
            TestNode.Limit,
            "the first segment is not compacted");
        await _data.AddAsync(_node);
        await _node.StopAsync();
        var between = new FolderImage(_folder);

        string ring = _node.PathOf("keys");
        await File.WriteAllTextAsync(ring, $"{KeyRing.NewKey()}\n{await File.ReadAllTextAsync(ring)}");
        await _node.StartAsync();
        await PutLargeAsync("large-2", "large-3", "large-4");
        await _data.AddAsync(_node);
        await (await _node.Node.Jobs.StartAsync(_node.Node.Gateway!.S3!.Consistency.Verify(null, false))).Job!.Ended;
        await _node.StopAsync();
        return between;
    }

    private async Task PutLargeAsync(params string[] keys)
    {
        foreach (string key in keys)
        {
            await _data.PutAsync(_node, key, LargeBytes);
        }
    }

    private long CountUnreadable()
    {
        long count = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter.Scope == _node.Meters && instrument.Name == "ambry.secrets.unreadable")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => count += value);
        listener.Start();
        listener.RecordObservableInstruments();
        return count;
    }
}
