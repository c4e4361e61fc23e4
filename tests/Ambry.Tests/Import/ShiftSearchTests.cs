using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using Ambry.Coding;
using Ambry.Import.Repair;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Import;

/// <summary>The suite `import` has what the real release made of a real MinIO's drives.</summary>
public sealed class ShiftSearchTests
{
    private const int MiB = 1 << 20;

    [Theory]
    [InlineData(4, 2, 3, 6)]
    [InlineData(4, 2, 2, 1)]
    [InlineData(4, 2, 1, MiB + 101)]
    [InlineData(4, 3, 3, MiB + 5)]
    [InlineData(6, 3, 1, 301)]
    [InlineData(12, 8, 5, 4007)]
    [InlineData(12, 8, 9, 17)]
    [InlineData(16, 12, 15, 1200)]
    public async Task Misread_fragments_return_to_their_order(int width, int data, int first, int size)
    {
        byte[] content = new byte[size];
        new Random(size).NextBytes(content);

        (await RepairAsync(content, new FragmentShift(width, data, MiB, first))).ShouldBe(content);
    }

    [Theory]
    [InlineData(6, 3, 1, MiB + 3)]
    [InlineData(12, 8, 5, 4001)]
    public async Task Nothing_is_returned_where_too_much_was_cut_off(int width, int data, int first, int size)
    {
        byte[] content = new byte[size];
        new Random(size).NextBytes(content);

        (await RepairAsync(content, new FragmentShift(width, data, MiB, first))).ShouldBeNull();
    }

    [Fact]
    public async Task The_order_of_an_early_MinIO_follows_from_the_key_without_its_bucket()
    {
        byte[] content = new byte[1000];
        new Random(1).NextBytes(content);

        (await RepairAsync(content, new FragmentShift(16, 8, MiB, 13), unhashed: "early/")).ShouldBe(content);
    }

    private static async Task<byte[]?> RepairAsync(byte[] content, FragmentShift shift, string unhashed = "")
    {
        byte[] misread = [.. content.Chunk(MiB).SelectMany(block => Misread(block, shift))];
        string path = Enumerable.Range(0, 1000).Select(number => $"media/{number}")
            .First(one => (Crc32.HashToUInt32(Encoding.UTF8.GetBytes(one)) + 1L) % shift.Width == shift.First);
        var search = new ShiftSearch(
            Convert.ToHexStringLower(MD5.HashData(content)),
            [content.Length],
            _ => Task.FromResult<Stream>(new MemoryStream(misread)));
        if (await search.FindAsync(unhashed + path, shift.Width, default) is not var (found, guess))
        {
            return null;
        }

        using var repaired = new MemoryStream();
        await new ReorderedContent(new MemoryStream(misread), [content.Length], found, guess).CopyToAsync(repaired);
        return repaired.ToArray();
    }

    private static byte[] Misread(byte[] block, FragmentShift shift)
    {
        int each = (block.Length + shift.DataCount - 1) / shift.DataCount;
        (byte[] padded, byte[] joined) = (new byte[each * shift.DataCount], new byte[each * shift.DataCount]);
        block.CopyTo(padded, 0);
        FragmentBytes[] data = [.. padded.Chunk(each).Select((bytes, number) => new FragmentBytes(number, bytes))];
        for (int drive = 0; drive < shift.DataCount; drive++)
        {
            Interpolation.Decode(data, (shift.First + drive) % shift.Width, joined.AsMemory(drive * each, each));
        }

        return joined[..block.Length];
    }
}
