using System.Security.Cryptography;
using Ambry.S3.Checksums;
using Ambry.S3.Payload;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.Checksums;

#pragma warning disable CA5351 // MD5 is the subject; it secures nothing.
public sealed class Md5LanesTests
{
    [Fact]
    public async Task Every_length_around_the_padding_has_the_digest_of_the_system()
    {
        byte[] bytes = Random(new Random(1), 200);
        for (int length = 0; length <= bytes.Length; length++)
        {
            var md5 = new LaneMd5(new Md5Lanes(processors: 1, () => false));
            await md5.AppendAsync(bytes.AsMemory(0, length / 3));
            await md5.AppendAsync(bytes.AsMemory((length / 3)..length));

            byte[] digest = new byte[MD5.HashSizeInBytes];
            md5.Finish(digest);
            digest.ShouldBe(MD5.HashData(bytes.AsSpan(0, length)), $"{length} bytes");
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(BodyMd5.ShortBytesMax)]
    [InlineData(BodyMd5.ShortBytesMax + 1)]
    public async Task A_short_body_has_the_digest_of_the_system_and_never_waits_for_the_lanes(int length)
    {
        var lanes = new Md5Lanes(processors: 0, () => throw new InvalidOperationException("The lanes were asked."));
        byte[] content = Random(new Random(length), length);

        byte[] digest = await HashAsync(new BodyMd5(lanes, length), content, new Random(1));

        digest.ShouldBe(MD5.HashData(content));
    }

    [VectorFact]
    public void Each_lane_advances_as_one_message_alone_does()
    {
        var random = new Random(TestSeed.Value);
        for (int count = 1; count <= Md5Vectors.Lanes; count++)
        {
            ReadOnlyMemory<byte>[] blocks =
                [.. Enumerable.Range(0, count).Select(lane => Random(random, lane + 192).AsMemory(lane))];
            var states = Array.ConvertAll(blocks, _ => Md5Rounds.Initial with { B = (uint)random.Next() });
            var expected = states.ToArray();
            for (int lane = 0; lane < count; lane++)
            {
                Md5Rounds.Compress(ref expected[lane], blocks[lane].Span);
            }

            Md5Vectors.Compress(states, blocks);

            states.ShouldBe(expected, $"seed {TestSeed.Value}, {count} lanes");
        }
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(1, 20)]
    [InlineData(4, 60)]
    public async Task Concurrent_bodies_in_pieces_of_any_size_keep_their_own_digests(int processors, int bodies)
    {
        int seed = TestSeed.Value;
        int asked = 0;
        var lanes = new Md5Lanes(processors, () => Interlocked.Increment(ref asked) % 10 != 0);
        byte[][] contents = [.. Enumerable.Range(0, bodies).Select(body => Random(new(seed + body), 300_000 + body))];
        BodyMd5[] hashes = Array.ConvertAll(contents, content => new BodyMd5(lanes, content.Length));

        byte[][] digests = await Task.WhenAll(
            contents.Select((content, body) => HashAsync(hashes[body], content, new Random(seed - body))));

        digests.ShouldBe(contents.Select(MD5.HashData), $"seed {seed}");
        (asked > 0).ShouldBe(Md5Vectors.IsSupported);
    }

    [VectorFact]
    public void Bodies_use_the_lanes_only_while_they_outnumber_the_processors()
    {
        var lanes = new Md5Lanes(processors: 2, () => true);
        using var first = new BodyMd5(lanes, 1 << 20);
        using var small = new BodyMd5(lanes, 100);
        var second = new BodyMd5(lanes, 1 << 20);
        lanes.Enter().ShouldBeTrue();
        lanes.Leave();

        second.Dispose();
        second.Dispose();

        (lanes.Enter(), lanes.Enter()).ShouldBe((false, true));
    }

    private static byte[] Random(Random random, int length)
    {
        byte[] bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }

    /// <summary>Reuses one buffer, as a body's reader does, so that hashing it too late would show.</summary>
    private static async Task<byte[]> HashAsync(BodyMd5 md5, byte[] content, Random random)
    {
        using (md5)
        {
            byte[] buffer = new byte[200_000];
            for (int at = 0, length; at < content.Length; at += length)
            {
                length = Math.Min(content.Length - at, random.Next(3) == 0 ? random.Next(100) : random.Next(200_000));
                content.AsSpan(at, length).CopyTo(buffer);
                await md5.AppendAsync(buffer.AsMemory(0, length));
                buffer.AsSpan(0, length).Clear();
            }

            byte[] digest = new byte[MD5.HashSizeInBytes];
            md5.Finish(digest);
            return digest;
        }
    }

    private sealed class VectorFactAttribute : FactAttribute
    {
        public VectorFactAttribute() => Skip = Md5Vectors.IsSupported ? null : "The processor has no AVX2.";
    }
}
#pragma warning restore CA5351 // As above.
