using Ambry.Disks;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Log;

public sealed class DirectWritesTests : IDisposable
{
    private const int Large = 256 * 1024;

    private readonly string _root = Directory.CreateTempSubdirectory("ambry-direct-").FullName;
    private readonly FileDisk _disk;

    public DirectWritesTests()
    {
        _disk = new FileDisk(_root, new FileDiskOptions { WritesDirectly = true });
    }

    public void Dispose()
    {
        _disk.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Theory]
    [InlineData(0, new[] { Large })]
    [InlineData(1, new[] { Large })]
    [InlineData(4095, new[] { 1, Large, 0 })]
    [InlineData(4096, new[] { 0, Large + 1 })]
    [InlineData(64, new[] { 64, 0, 1_048_576, 7, 64, 56, 4_194_304, 3 })]
    [InlineData(5_000_001, new[] { 4_194_304, 4_194_304, 4_194_304, 1 })]
    public async Task A_write_replaces_its_range_and_nothing_else_also_for_a_reader_that_cached_it(
        int offset, int[] lengths)
    {
        using IDiskFile file = _disk.Open("a", create: true);
        byte[] expected = Bytes(1, offset + lengths.Sum() + 10_000);
        await file.WriteAsync(0, [expected], default);
        ReadOnlyMemory<byte>[] parts = [.. lengths.Select((length, seed) => Bytes(seed + 2, length))];

        await file.CommitAsync(offset, parts);

        parts.SelectMany(part => part.ToArray()).ToArray().CopyTo(expected, offset);
        await ShouldHoldAsync(file, expected);
    }

    [Fact]
    public async Task Large_and_small_appends_alternate_while_a_reader_follows_them()
    {
        const int Seed = 33;
        var random = new Random(Seed);
        byte[] content = Bytes(Seed, 24 << 20);
        using IDiskFile file = _disk.Open("a", create: true);
        file.Preallocate(content.Length);
        int written = 0;
        Task reader = Task.CompletedTask;
        while (written < content.Length)
        {
            int length = Math.Min(content.Length - written, random.Next(2) * Large + random.Next(1, 70_000));
            await file.CommitAsync(written, [content.AsMemory(written, length)]);
            await reader;
            int start = written;
            written += length;

            // The kernel reads ahead of it, into the range that the next write fills.
            reader = Task.Run(async () =>
            {
                var read = new byte[length];
                (await file.ReadAsync(start, read, default)).ShouldBe(length);
                read.AsSpan().SequenceEqual(content.AsSpan(start, length)).ShouldBeTrue($"seed {Seed}, at {start}");
            });
        }

        await reader;
        await ShouldHoldAsync(file, content);
    }

    [Theory]
    [InlineData(new[] { Large }, true)]
    [InlineData(new[] { 64, 400, Large, 4 }, true)]
    [InlineData(new[] { Large - 1 }, false)]
    [InlineData(new[] { 65_536, 65_536, 65_536, 65_536, 65_536 }, false)]
    [InlineData(new[] { Large, Large - 1, 1 }, false)]
    public void Only_a_write_that_is_mostly_large_parts_passes_the_cache(int[] lengths, bool isDirect)
    {
        using var direct = new DirectWrites(DirectWrites.PageBytes);
        direct.Suits([.. lengths.Select(length => new byte[length])]).ShouldBe(isDirect);
    }

    [Fact]
    public async Task A_renamed_file_gets_its_bytes_and_the_file_that_took_its_name_does_not()
    {
        using IDiskFile file = _disk.Open("a", create: true);
        _disk.Rename("a", "b");
        await file.CommitAsync(0, [Bytes(1, Large)]);
        using IDiskFile successor = _disk.Open("a", create: true);

        await file.CommitAsync(Large, [Bytes(2, Large)]);

        await ShouldHoldAsync(file, [.. Bytes(1, Large), .. Bytes(2, Large)]);
        successor.LengthBytes.ShouldBe(0);
    }

    private static async Task ShouldHoldAsync(IDiskFile file, byte[] expected)
    {
        file.LengthBytes.ShouldBe(expected.Length);
        var read = new byte[expected.Length];
        (await file.ReadAsync(0, read, default)).ShouldBe(expected.Length);
        read.AsSpan().CommonPrefixLength(expected).ShouldBe(expected.Length);
    }

    private static byte[] Bytes(int seed, int length)
    {
        var bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
