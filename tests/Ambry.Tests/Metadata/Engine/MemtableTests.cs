using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Listings;
using Ambry.Metadata.Storage.Engine;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Tests.Store;
using Shouldly;
using Xunit;
using Model = System.Collections.Immutable.ImmutableSortedDictionary<string, string?>;

namespace Ambry.Tests.Metadata.Engine;

public sealed class MemtableTests
{
    [Fact]
    public void Every_memtable_keeps_its_changes_while_later_ones_are_added()
    {
        var random = new Random(TestSeed.Value);
        List<(Memtable Memtable, Model Model)> history = [(Memtable.Empty, Model.Empty.WithComparers(Ordinal))];
        for (int entry = 0; entry < 400; entry++)
        {
            var (memtable, model) = history[^1];
            ShardChange[] changes = [.. Enumerable.Range(0, random.Next(1, 12)).Select(_ => RandomChange(random))];
            history.Add((
                memtable.With(changes),
                changes.Aggregate(model, (sum, change) => sum.SetItem(Hex(change.Key)!, Hex(change.Value)))));
        }

        foreach (var (memtable, model) in history.Where((_, entry) => entry % 20 == 0))
        {
            memtable.Count.ShouldBe(model.Count);
            for (int probe = 0; probe < 40; probe++)
            {
                byte[] key = probe == 0 ? [] : RandomKey(random);
                string hex = Hex(key)!;
                (memtable.TryGet(key, out var value), Hex(value))
                    .ShouldBe((model.TryGetValue(hex, out string? expected), expected), $"seed {TestSeed.Value}");
                int limit = probe == 0 ? int.MaxValue : 5;
                Walk(memtable, key).Take(limit).ShouldBe(
                    model.SkipWhile(item => Ordinal.Compare(item.Key, hex) < 0).Take(limit), $"seed {TestSeed.Value}");
            }
        }
    }

    [Theory]
    [InlineData("1005", "1006", true)]
    [InlineData("40", "4001", true)]
    [InlineData("3005", "3006", false)]
    [InlineData("30", "41", true)]
    [InlineData("30", "", true)]
    [InlineData("", "11", true)]
    public void A_range_within_a_table_without_changes_needs_no_search(string from, string to, bool mayHave)
    {
        Memtable memtable = Memtable.Empty.With([new(Number(0x1005_0000), Number(1)), new(Number(0x4000_0000), null)]);

        memtable.MayHaveBetween(Convert.FromHexString(from), Convert.FromHexString(to)).ShouldBe(mayHave);
    }

    [Fact]
    public void Keys_added_at_the_end_and_between_are_all_found_in_order()
    {
        var random = new Random(TestSeed.Value);
        int[] numbers = [.. Enumerable.Range(1, 5000).Select(i => random.Next(3) == 0 ? random.Next(4 * i) : 4 * i)];

        Memtable memtable = Memtable.Empty.With([.. numbers.Select(number => new ShardChange(Number(number), null))]);

        Walk(memtable, default).Select(item => Convert.ToInt32(item.Key, 16))
            .ShouldBe(numbers.Distinct().Order(), $"seed {TestSeed.Value}");
        numbers.ShouldAllBe(number => Hex(memtable.Seek(Number(number)).Current.Key) == Hex(Number(number)));
    }

    [Fact]
    public void Values_of_every_length_stay_whole()
    {
        int[] lengths = [.. Enumerable.Range(0, 2 * IShardState.PackedBytesMax), Arena.ChunkBytes, 300_000];
        ShardChange[] changes =
            [.. lengths.Select((length, i) => new ShardChange(Number(i), StoreKit.Content(i, length)))];

        Memtable memtable = Memtable.Empty.With(changes);

        Walk(memtable, default).ShouldBe(changes.Select(Show));
    }

    [Fact]
    public void An_empty_value_may_end_the_last_chunk()
    {
        var arena = new Arena();

        int end = arena.Allocate(Arena.ChunkBytes) + Arena.ChunkBytes;

        (arena.Span(end, 0).Length, arena.Memory(end, 0).Length).ShouldBe((0, 0));
    }

    [Fact]
    public void Listings_cut_an_unflushed_version_with_many_parts_only_once()
    {
        Memtable memtable = Memtable.Empty.With([new(Number(1), VersionCodec.Encode(LargeVersionTests.Version(2000)))]);

        Cut().Equals(Cut()).ShouldBeTrue("Both listings should get the same array.");

        ReadOnlyMemory<byte> Cut() => ListingProjection.Objects
            .Cut(new ShardItem(Number(1), memtable.Seek(default).Current.Value!.Value)).Value;
    }

    [Fact]
    public void Without_a_flush_replaced_values_are_dropped_at_a_bound_and_earlier_readers_keep_theirs()
    {
        byte[] large = new byte[1 << 20];
        Memtable first =
            Memtable.Empty.With([EngineModel.Remove("a"), EngineModel.Set("b", "1"), new(Number(0), large)]);
        Memtable memtable = first;

        for (byte i = 1; i <= 80; i++)
        {
            large[0] = i;
            memtable = memtable.With([new ShardChange(Number(0), large)]);
            memtable.MemoryBytes.ShouldBeLessThan(Memtable.ReplacedBytesMax + (3 * large.Length));
        }

        Walk(memtable, Number(1)).ShouldBe([new("61", null), new("62", "31")]);
        (FirstByte(first), FirstByte(memtable), memtable.Count).ShouldBe((0, 80, 3));

        static int FirstByte(Memtable of) => of.Seek(default).Current.Value!.Value.Span[0];
    }

    [Fact]
    public void The_caller_may_reuse_its_buffers()
    {
        (byte[] key, byte[] value) = ([1], [2]);
        Memtable memtable = Memtable.Empty.With([new ShardChange(key, value)]);

        (key[0], value[0]) = (9, 9);

        Walk(memtable, default).ShouldBe([new("01", "02")]);
    }

    [Fact]
    public void Replaced_values_count_as_memory_so_that_one_hot_key_brings_a_flush()
    {
        Memtable memtable = Memtable.Empty;

        for (int i = 0; i < 100; i++)
        {
            memtable = memtable.With([new ShardChange(Number(0), new byte[1000])]);
        }

        memtable.Count.ShouldBe(1);
        memtable.MemoryBytes.ShouldBeInRange(100_000, 110_000);
    }

    [Fact]
    public void An_older_memtable_cannot_be_extended()
    {
        Memtable older = Memtable.Empty.With([EngineModel.Set("a", "1")]);
        older.With([EngineModel.Set("b", "1")]);

        Should.Throw<InvariantViolationException>(() => older.With([EngineModel.Set("c", "1")]));
    }

    /// <summary>Each entry adds a scattered key and rewrites a counter, through many chunks and hash tables.</summary>
    [Fact]
    public async Task A_reader_beside_the_writer_sees_exactly_the_entries_of_its_memtable()
    {
        const int Entries = 100_000;
        byte[] counter = [];
        Memtable newest = Memtable.Empty.With([new ShardChange(counter, Number(0))]);
        var reading = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task reader = Task.Run(() =>
        {
            reading.SetResult();
            for (int entries = 0; entries < Entries;)
            {
                Memtable seen = Volatile.Read(ref newest);
                entries = seen.Count - 1;
                (seen.TryGet(counter, out var count), Hex(count)).ShouldBe((true, Hex(Number(entries))));
                seen.TryGet(Scattered(entries), out _).ShouldBe(entries > 0);
                seen.TryGet(Scattered(entries + 1), out _).ShouldBeFalse();
                seen.Seek(Scattered(entries)).Current.Key.Span.SequenceEqual(Scattered(entries)).ShouldBe(entries > 0);
                Walk(seen, Scattered(entries + 1)).Take(3)
                    .ShouldAllBe(item => Convert.ToInt32(item.Value, 16) <= entries);
            }
        });

        await reading.Task;
        for (int i = 1; i <= Entries; i++)
        {
            Volatile.Write(ref newest, newest.With([new(Scattered(i), Number(i)), new(counter, Number(i))]));
        }

        await reader;
    }

    private static StringComparer Ordinal => StringComparer.Ordinal;

    private static byte[] Number(int number) => [.. BitConverter.GetBytes(number).Reverse()];

    private static byte[] Scattered(int number) => Number(unchecked(number * 1_640_531_527));

    /// <summary>Few byte values, so that keys repeat and are prefixes of each other.</summary>
    private static byte[] RandomKey(Random random) => random.GetItems<byte>([0, 1, 255], random.Next(7));

    private static ShardChange RandomChange(Random random) => random.Next(4) switch
    {
        0 => new ShardChange(RandomKey(random), null),
        1 => new ShardChange(RandomKey(random), ReadOnlyMemory<byte>.Empty),
        _ => new ShardChange(RandomKey(random), StoreKit.Content(random.Next(), random.Next(1300))),
    };

    private static string? Hex(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } some ? Convert.ToHexString(some.Span) : null;

    private static KeyValuePair<string, string?> Show(ShardChange change) => new(Hex(change.Key)!, Hex(change.Value));

    private static IEnumerable<KeyValuePair<string, string?>> Walk(Memtable memtable, ReadOnlyMemory<byte> from)
    {
        for (Memtable.Cursor cursor = memtable.Seek(from); !cursor.IsAtEnd; cursor.MoveNext())
        {
            yield return Show(cursor.Current);
        }
    }
}
