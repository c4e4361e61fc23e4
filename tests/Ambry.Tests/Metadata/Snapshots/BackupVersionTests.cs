using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Snapshots;

/// <summary>Older releases read formats up to 2 and must refuse a backup with more settings than they allow.</summary>
public sealed class BackupVersionTests
{
    [Theory]
    [InlineData("command-leve", 2)]
    [InlineData("command-levels", 2)]
    [InlineData(CommandLevel.SettingName, 3)]
    public async Task The_format_rises_only_with_the_command_level(string setting, byte format)
    {
        await using var store = await OpenAsync("command-levek-other", setting);

        byte[] backup = await BackupTesting.BackupAsync(store);

        backup[BackupFormat.Magic.Length + BackupFormat.HeadBytes].ShouldBe(format);
        using var reader = new BackupReader(new MemoryStream(backup));
        (await reader.ReadHeaderAsync(default)).HasReferences.ShouldBeTrue();
        var disk = new SimDisk();
        await BackupTesting.RestoreAsync(disk, backup);
        await using var restored = await BackupTesting.OpenAsync(disk, shards: 1);
        (await restored.Settings.FindAsync(setting, default)).ShouldNotBeNull();
    }

    [Fact]
    public async Task A_backup_fails_when_the_level_rose_after_its_header_was_written()
    {
        await using var store = await OpenAsync(CommandLevel.SettingName);
        var stale = new BackupHeader(MetadataSamples.Time, 1, null, null);
        var shard = (IShardSnapshots)store.Shards[0].State;

        var failure = await Should.ThrowAsync<IOException>(() => MetadataBackup.WriteAsync(
            Stream.Null, stale, (_, token) => shard.TakeAsync(token), NullLogger.Instance, default).AsTask());

        failure.Message.ShouldContain("Run the backup again");
    }

    private static async Task<LocalMetadataStore> OpenAsync(params string[] settings)
    {
        var store = await BackupTesting.OpenAsync(new SimDisk(), shards: 1);
        foreach (string name in settings)
        {
            (await store.Settings.PutAsync(name, "2"u8.ToArray(), null, default)).Error.ShouldBe(MetadataError.None);
        }

        return store;
    }
}
