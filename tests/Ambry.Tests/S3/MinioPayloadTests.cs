using Ambry.S3.Auth;
using Ambry.S3.Minio;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3;

/// <summary>The suite `differential` exchanges these bodies with MinIO and its client.</summary>
public sealed class MinioPayloadTests
{
    private const int Chunk = 16 * 1024;

    private static readonly S3Credential Keys = new("alice", "the-secret"u8, "owner", "alice");

    [Theory]
    [InlineData(0)]
    [InlineData(Chunk)]
    [InlineData((2 * Chunk) + 1)]
    public async Task A_body_opens_only_whole_and_with_its_secret(int length)
    {
        byte[] plain = new byte[length];
        new Random(length).NextBytes(plain);
        byte[] box = MinioPayload.Seal(Keys, plain);

        (await MinioPayload.TryOpenAsync(Keys, box)).ShouldBe(plain);
        (await MinioPayload.TryOpenAsync(new S3Credential("alice", "another"u8, "owner", "alice"), box)).ShouldBeNull();

        // With the longest body, 17 bytes are exactly the last chunk.
        foreach (int cut in (int[])[1, 17, box.Length])
        {
            (await MinioPayload.TryOpenAsync(Keys, box[..^cut])).ShouldBeNull();
        }
    }
}
