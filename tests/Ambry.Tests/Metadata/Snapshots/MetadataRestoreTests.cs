using System.Buffers.Binary;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Snapshots;

/// <summary>What is refused, and what a stop in the middle leaves.</summary>
[Trait("Speed", "Slow")]
public sealed class MetadataRestoreTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_backup_cut_off_anywhere_is_refused_and_leaves_nothing()
    {
        byte[] backup = await SmallAsync();
        var random = new Random(11);
        var cuts = Enumerable.Range(0, 20).Concat(Enumerable.Range(0, 30).Select(_ => random.Next(backup.Length)))
            .Append(backup.Length - 1);
        foreach (int cut in cuts)
        {
            await ShouldRefuseAsync(backup[..cut], $"cut at {cut}");
        }
    }

    [Fact]
    public async Task A_backup_with_a_bit_flipped_anywhere_is_refused_and_leaves_nothing()
    {
        byte[] backup = await SmallAsync();
        var random = new Random(12);
        var places = Enumerable.Range(0, 24).Concat(Enumerable.Range(0, 40).Select(_ => random.Next(backup.Length)))
            .Append(backup.Length - 1);
        foreach (int place in places)
        {
            byte[] damaged = [.. backup];
            damaged[place] ^= (byte)(1 << random.Next(8));
            await ShouldRefuseAsync(damaged, $"flipped at {place}");
        }
    }

    [Fact]
    public async Task Other_files_other_formats_and_what_goes_on_behind_the_end_are_refused()
    {
        byte[] backup = await SmallAsync();
        (await ShouldRefuseAsync([.. new byte[100]], "zeros"))
            .ShouldStartWith("It is not a backup of a metadata store.");
        (await ShouldRefuseAsync([], "empty")).ShouldStartWith("The backup is cut off.");
        (await ShouldRefuseAsync([.. backup, 0], "longer")).ShouldStartWith("The backup goes on behind its end.");

        int head = BackupFormat.Magic.Length;
        int length = BinaryPrimitives.ReadInt32LittleEndian(backup.AsSpan(head));
        backup[head + BackupFormat.HeadBytes] = BackupFormat.NewestVersion + 1;
        BinaryPrimitives.WriteUInt32LittleEndian(
            backup.AsSpan(head + BackupFormat.HeadBytes + length),
            BackupFormat.ChecksumOf(
                backup.AsSpan(head, BackupFormat.HeadBytes),
                backup.AsSpan(head + BackupFormat.HeadBytes, length)));
        (await ShouldRefuseAsync(backup, "the next format"))
            .ShouldContain($"format {BackupFormat.NewestVersion + 1}, which this program does not know");
    }

    [Fact]
    public async Task Shards_left_out_or_said_twice_are_refused()
    {
        using var target = new MemoryStream();
        using (var writer = new BackupWriter(target))
        {
            await writer.BeginAsync(new BackupHeader(MetadataSamples.Time, 2, null, null), default);
            await writer.BeginShardAsync(1, 5, default);
            await writer.EndShardAsync(1, 0, default);
            await writer.EndAsync(1, 0, default);
        }

        (await ShouldRefuseAsync(target.ToArray(), "one of two")).ShouldStartWith("The backup lacks shards.");

        using var twice = new MemoryStream();
        using (var writer = new BackupWriter(twice))
        {
            await writer.BeginAsync(new BackupHeader(MetadataSamples.Time, 1, null, null), default);
            for (int i = 0; i < 2; i++)
            {
                await writer.BeginShardAsync(0, 5, default);
                await writer.EndShardAsync(0, 0, default);
            }

            await writer.EndAsync(2, 0, default);
        }

        (await ShouldRefuseAsync(twice.ToArray(), "twice")).ShouldContain("a shard that it should not have");
    }

    [Fact]
    public async Task Another_number_of_shards_than_wanted_and_a_folder_in_use_are_refused()
    {
        byte[] backup = await SmallAsync();
        var disk = new SimDisk();
        var refused = await Should.ThrowAsync<MetadataRestoreException>(
            async () => await BackupTesting.RestoreAsync(disk, backup, shards: 3));
        refused.Message.ShouldContain("The backup has 2 shards and the metadata store 3");

        List<string> rows;
        await using (var store = await BackupTesting.OpenAsync(disk, 2))
        {
            await BackupTesting.FillAsync(store, store.Settings, 3, 20);
            rows = await BackupTesting.RowsAsync(store);
        }

        refused = await Should.ThrowAsync<MetadataRestoreException>(
            async () => await BackupTesting.RestoreAsync(disk, backup));
        refused.Message.ShouldContain("is not empty");
        await using var again = await BackupTesting.OpenAsync(disk, 2);
        (await BackupTesting.RowsAsync(again)).ShouldBe(rows);
    }

    [Fact]
    public async Task A_power_cut_at_any_disk_call_leaves_the_whole_mapping_or_one_that_is_begun_again()
    {
        byte[] backup = await SmallAsync();
        var whole = new SimDisk();
        await BackupTesting.RestoreAsync(whole, backup);
        int calls = whole.MutatingCalls;
        List<string> rows;
        await using (var store = await BackupTesting.OpenAsync(whole, 2))
        {
            rows = await BackupTesting.RowsAsync(store);
        }

        int wholes = 0;
        int halves = 0;
        foreach (int stop in Enumerable.Range(0, 30).Select(i => 1 + (i * calls / 30))
            .Concat(Enumerable.Range(calls - 5, 7)))
        {
            var disk = new SimDisk { StopAtCall = stop };
            try
            {
                await BackupTesting.RestoreAsync(disk, backup);
            }
            catch (IOException)
            {
                disk.MutatingCalls.ShouldBeGreaterThanOrEqualTo(stop);
            }

            disk = disk.Crash(stop);
            bool isMarked = disk.FileExists($"{BackupTesting.Folder}/{RestoreFolder.Mark}");
            if (isMarked)
            {
                halves++;
                (await Should.ThrowAsync<IOException>(async () => await BackupTesting.OpenAsync(disk, 2)))
                    .Message.ShouldContain("did not come to its end");
            }

            if (isMarked || !disk.FileExists($"{BackupTesting.Folder}/manifest"))
            {
                await BackupTesting.RestoreAsync(disk, backup);
            }
            else
            {
                wholes++;
            }

            await using var store = await BackupTesting.OpenAsync(disk, 2);
            (await BackupTesting.RowsAsync(store)).ShouldBe(rows, $"stopped at {stop} of {calls}");
        }

        output.WriteLine($"{calls} calls, {wholes} whole, {halves} marked");
        wholes.ShouldBeGreaterThan(0);
        halves.ShouldBeGreaterThan(10);
    }

    private static async Task<byte[]> SmallAsync()
    {
        await using var store = await BackupTesting.OpenAsync(new SimDisk(), 2);
        var bucket = await BackupTesting.FillAsync(store, store.Settings, 3, 60);
        var samples = new MetadataSamples(4);
        for (int i = 0; i < 4; i++)
        {
            var key = MetadataSamples.Key($"shared{i}");
            var source = await BackupTesting.CommitAsync(store, bucket, key, samples.Version());
            (await store.AddReferenceAsync(bucket, key, source, samples.Id(), default)).ShouldBe(MetadataError.None);
        }

        return await BackupTesting.BackupAsync(store);
    }

    private static async Task<string> ShouldRefuseAsync(byte[] backup, string what)
    {
        var disk = new SimDisk();
        var refused = await Should.ThrowAsync<MetadataRestoreException>(
            async () => await BackupTesting.RestoreAsync(disk, backup), what);
        refused.Message.ShouldEndWith("Nothing was restored.", customMessage: what);
        refused.Message.ShouldNotContain("\n");
        disk.ListFiles(BackupTesting.Folder).ShouldBeEmpty(what);
        disk.ListDirectories(BackupTesting.Folder).ShouldBeEmpty(what);
        return refused.Message;
    }
}
