using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Storage;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Engine;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Snapshots;

/// <summary>0.1.0 opens only a folder whose manifest has version 1.</summary>
public sealed class DowngradeTests(ITestOutputHelper output)
{
    private const string Folder = "mapping";

    private readonly SimDisk _disk = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_manifest_follows_the_command_level(bool isClosed)
    {
        await using (var store = await OpenAsync())
        {
            await store.RunMaintenanceOnceAsync(default);
            (await VersionAsync(_disk)).ShouldBe(1);
            await store.RequireUpgradeAsync(default);

            await (isClosed ? store.DisposeAsync() : store.RunMaintenanceOnceAsync(default));

            (await VersionAsync(_disk)).ShouldBe(3);
        }

        await using var reopened = await OpenAsync();
        reopened.Shards.Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_replica_records_the_level_too()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        var node = MetadataCluster.Name(1);
        await cluster.OpenAsync(node, node);
        await cluster.SubmitAsync(
            0, new PutSettingCommand(CommandLevel.SettingName, "3"u8.ToArray(), null, CommandKind.PutSettingOfMany));

        await cluster.StopAsync(node);

        (await VersionAsync(cluster.DiskOf(node))).ShouldBe(3);
    }

    [Fact]
    public async Task A_shard_with_deltas_marks_the_manifest_beyond_every_command_level()
    {
        await (await OpenAsync()).DisposeAsync();
        var model = new EngineModel(new EngineDisk(), new Random(1)) { Options = new() { DeltaLeavesMin = 1 } };
        await using var large = await model.OpenAsync();

        await new DowngradeGuard(_disk, Folder, NullLogger.Instance).UpdateAsync([large]);
        await MetadataManifest.RaiseLevelAsync(_disk, Folder, 3, default);

        (await VersionAsync(_disk)).ShouldBe(256 + 3);
        await (await OpenAsync()).DisposeAsync();
    }

    [Fact]
    public async Task The_folder_of_a_newer_release_is_refused()
    {
        await (await OpenAsync()).DisposeAsync();
        await MetadataManifest.RaiseLevelAsync(_disk, Folder, CommandLevel.Newest + 1, default);

        (await Should.ThrowAsync<IOException>(() => OpenAsync().AsTask())).Message.ShouldContain("newer release");
    }

    private static async Task<int> VersionAsync(IDisk disk)
    {
        using var file = disk.Open($"{Folder}/{MetadataManifest.FileName}", create: false);
        byte[] version = new byte[2];
        await file.ReadAsync(4, version, default);
        return version[0] + (version[1] << 8);
    }

    private ValueTask<LocalMetadataStore> OpenAsync() => LocalMetadataStore.OpenAsync(
        _disk,
        Folder,
        new MetadataOptions { ShardCount = 2 },
        new FakeTimeProvider(),
        NullLoggerFactory.Instance,
        default);
}
