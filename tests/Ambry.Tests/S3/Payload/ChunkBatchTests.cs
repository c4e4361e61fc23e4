using Ambry.S3.Checksums;
using Ambry.S3.Errors;
using Ambry.S3.Requests;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.Payload;

/// <summary>The test signs each chunk with the system's SHA-256, which thus checks that of the lanes.</summary>
public sealed class ChunkBatchTests
{
    private readonly BodyWorld _world = new();
    private readonly Random _random = new(TestSeed.Value);

    [Theory]
    [InlineData(64, 3)]
    [InlineData(128, 5)]
    [InlineData(8_192, 8)]
    [InlineData(65_536, 11)]
    public async Task One_read_verifies_up_to_eight_chunks(int size, int count)
    {
        var (request, wire, content) = Make(Enumerable.Repeat(size, count));
        using var reader = _world.OpenInLanes(request, new SplitStream(wire, int.MaxValue));
        var buffer = new byte[content.Length];

        var read = await reader.ReadAsync(buffer, default);

        (read == size * Math.Min(count, 8)).ShouldBe(Sha256Vectors.IsSupported);
        buffer.AsSpan(0, read).SequenceEqual(content.AsSpan(0, read)).ShouldBeTrue();
    }

    [Fact]
    public async Task Runs_of_any_sizes_give_the_same_body_in_any_split()
    {
        for (var round = 0; round < 60; round++)
        {
            var (request, wire, content) = Make(_random.GetItems([1, 64, 64, 100, 128, 1_024], 4)
                .SelectMany(size => Enumerable.Repeat(size, _random.Next(12))));
            var received = new MemoryStream();

            await CopyAsync(request, new SplitStream(wire, _random.Next(1, 5_000)), received, _random.Next(1, 9_000));

            received.ToArray().SequenceEqual(content).ShouldBeTrue($"seed {TestSeed.Value}, round {round}");
        }
    }

    [Fact]
    public async Task A_changed_or_cut_body_is_refused_before_a_wrong_byte_is_returned()
    {
        var (request, wire, content) = Make(Enumerable.Repeat(64, 11));

        for (var at = 0; at < wire.Length - 2; at++)
        {
            var changed = wire.ToArray();
            changed[at] ^= 1;
            foreach (var sent in (byte[][])[changed, wire[..at]])
            {
                var received = new MemoryStream();
                await Assert.ThrowsAsync<S3Exception>(
                    () => CopyAsync(request, new SplitStream(sent, int.MaxValue), received, 1_000));
                content.AsSpan().StartsWith(received.ToArray()).ShouldBeTrue($"byte {at}");
            }
        }
    }

    private (S3Request Request, byte[] Wire, byte[] Content) Make(IEnumerable<int> sizes)
    {
        List<byte[]> chunks = [.. sizes.Select(size => new byte[size])];
        chunks.ForEach(_random.NextBytes);
        byte[] content = [.. chunks.SelectMany(chunk => chunk)];
        var request = _world.Framed(BodyWorld.Signed, content.Length);
        return (request, _world.Frame(request, chunks), content);
    }

    private async Task CopyAsync(S3Request request, Stream wire, MemoryStream received, int bufferBytes)
    {
        using var reader = _world.OpenInLanes(request, wire);
        var buffer = new byte[bufferBytes];
        while (await reader.ReadAsync(buffer, default) is > 0 and var read)
        {
            received.Write(buffer, 0, read);
        }
    }
}
