using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Engine;

public sealed class ShardCopyTests
{
    private const string DataFile = "s0/shard.db";

    [Fact]
    public async Task A_file_that_is_read_from_front_to_back_passes_only_as_the_file_of_one_commit()
    {
        var disk = new EngineDisk();
        var random = new Random(1);
        var model = new EngineModel(disk, random);
        var engine = await model.OpenAsync();
        model.ApplyRandom(engine, 200, 2000);
        await engine.FlushAsync(default);
        List<byte[]> commits = [disk.Bytes(DataFile)];
        List<byte[]> moments = [];
        disk.Fault = (_, _) =>
        {
            moments.Add(disk.Bytes(DataFile));
            return null;
        };
        foreach (int entries in (int[])[3, 300, 3])
        {
            model.ApplyRandom(engine, entries, 2000);
            await engine.FlushAsync(default);
            commits.Add(disk.Bytes(DataFile));
        }

        disk.Fault = null;
        await engine.CloseAsync();

        int passed = 0;
        const int Copies = 400;
        for (int i = 0; i < Copies; i++)
        {
            int first = random.Next(moments.Count);
            var (early, late) = (moments[first], moments[Math.Min(first + random.Next(40), moments.Count - 1)]);
            int cut = random.Next(1, early.Length / 4096) * 4096;

            // tar keeps to the length at the start, and cp reads to the end.
            byte[] mixed = [.. early.AsSpan(0, cut), .. late.AsSpan(cut..(i % 2 == 0 ? early.Length : late.Length))];
            using var file = new SimDisk().Open("shard.db", create: true);
            await file.WriteAsync(0, [mixed], default);
            if (await CommitStamp.ReadAsync(file, default) is { HasTrailer: false } or { IsWhole: true })
            {
                commits.Exists(whole => whole.AsSpan().SequenceEqual(mixed)).ShouldBeTrue($"copy {i}");
                passed++;
            }
        }

        passed.ShouldBeInRange(10, Copies - 10);
    }

    [Fact]
    public async Task A_file_opens_whose_last_journal_an_earlier_release_has_applied()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, new Random(3));
        var engine = await model.OpenAsync();
        foreach (string value in (string[])["a", "b"])
        {
            model.Apply(engine, EngineModel.Set("key", value));
            await engine.FlushAsync(default);
        }

        await engine.CloseAsync();
        using (IDiskFile file = disk.Open(DataFile, create: false))
        {
            // That release writes the journal's pages, and leaves the trailer of the commit before.
            long head = (await CommitStamp.ReadAsync(file, default)).Head!.Value;
            await file.WriteAsync(file.LengthBytes - CommitStamp.Bytes, [CommitStamp.Encode(head - 1)], default);
        }

        engine = await model.OpenAsync(oldestReplayableIndex: model.NextIndex);
        engine.FlushedIndex.ShouldBe(model.NextIndex - 1);
        model.Apply(engine, EngineModel.Set("key", "c"));
        await engine.FlushAsync(default);
        await engine.CloseAsync();

        using IDiskFile flushed = disk.Open(DataFile, create: false);
        (await CommitStamp.ReadAsync(flushed, default)).IsWhole.ShouldBeTrue();
    }

    [Fact]
    public async Task The_remains_of_a_file_without_its_first_page_are_its_leaves_with_their_deltas()
    {
        var disk = new EngineDisk();
        var model = new EngineModel(disk, new Random(2)) { Options = new() { DeltaLeavesMin = 0 } };
        var engine = await model.OpenAsync();
        for (int flush = 0; flush < 20; flush++)
        {
            model.ApplyRandom(engine, flush == 0 ? 1500 : 20, 1500);
            await engine.FlushAsync(default);
        }

        engine.Flushed.Store.Deltas.IsAbsent.ShouldBeFalse();
        await engine.CloseAsync();
        using (IDiskFile file = disk.Open(DataFile, create: false))
        {
            await file.WriteAsync(0, [new byte[PageFile.PageBytes]], default);
        }

        await using var copy = (await ShardCopy.OpenAsync(disk, "s0", default))!;
        var remains = copy.FindRemains(default);

        copy.Index.ShouldBeNull();
        remains.Index.ShouldBe(model.NextIndex - 1);
        remains.ReadRows().SelectMany(rows => rows).Select(row => Show(row.Key.Span, row.Value.Span)).Order()
            .ShouldBe(model.State.Select(row => Show(row.Key, row.Value)).Order());
    }

    [Fact]
    public async Task A_restored_file_is_proven_whole_before_its_first_flush()
    {
        var disk = new EngineDisk();
        await using (var import = await ShardImport.BeginAsync(disk, "s0", new(), NullLogger.Instance, default))
        {
            await import.AppendAsync([new ShardItem(EngineModel.Bytes("key"), EngineModel.Bytes("value"))], default);
            await import.CompleteAsync(7, default);
        }

        await using var copy = (await ShardCopy.OpenAsync(disk, "s0", default))!;

        copy.Index.ShouldBe(7);
        copy.IsProven.ShouldBeTrue();
    }

    private static string Show(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        $"{Convert.ToHexString(key)}: {Convert.ToHexString(value)}";
}
