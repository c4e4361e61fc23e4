using System.Buffers.Binary;
using Ambry.Gateway.Archives;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Minio;

/// <summary>Whichever byte is wrong, a reader returns the right content or a client error.</summary>
public sealed class ArchiveReaderTests
{
    private static readonly byte[] Content = SampleArchives.ContentOf("ab");

    [Fact]
    public Task A_damaged_zip_never_gives_other_content() => DamageAsync(SampleArchives.Zip("ab"), async bytes =>
    {
        var zip = new ZipReader(
            bytes.Length, (at, size) => Task.FromResult<Stream>(new MemoryStream(bytes, (int)at, (int)size)), default);
        var file = (await zip.ListAsync().ToListAsync()).Single();
        (await zip.ReadAsync(file).SingleAsync()).ToArray().ShouldBe(Content);
    });

    [Fact]
    public Task A_damaged_tar_header_is_a_client_error() => DamageAsync(SampleArchives.Tar("ab"), async bytes =>
    {
        await using var tar = new TarReader(new MemoryStream(bytes));
        (await tar.ReadEntryAsync(default)).ShouldNotBeNull().SizeBytes.ShouldBe(Content.Length);
    });

    [Fact]
    public Task A_damaged_s2_block_never_gives_other_content()
    {
        // Two literal bytes, a copy of four, and a repetition of 34.
        byte[] chunk = [0, 13, 0, 0, 0, 0, 0, 0, 40, 4, (byte)'a', (byte)'b', 1, 2, 21, 0, 26];
        BinaryPrimitives.WriteUInt32LittleEndian(
            chunk.AsSpan(4), unchecked(uint.RotateRight(Crc32C.Compute(Content), 15) + 0xA282EAD8));
        return DamageAsync(chunk, async bytes =>
        {
            await using var stream = new S2Stream(new MemoryStream(bytes));
            byte[] read = new byte[Content.Length];
            await stream.FillAsync(read, default);
            read.ShouldBe(Content);
        });
    }

    private static async Task DamageAsync(byte[] intact, Func<byte[], Task> read)
    {
        await read(intact);
        for (int at = 0; at < Math.Min(intact.Length, 600); at++)
        {
            foreach (byte mask in new byte[] { 1, 0xFF })
            {
                byte[] damaged = [.. intact];
                damaged[at] ^= mask;
                var fault = await Record.ExceptionAsync(() => read(damaged));
                (fault is null or S3Exception).ShouldBeTrue($"byte {at}, mask {mask}: {fault}");
            }
        }
    }
}
