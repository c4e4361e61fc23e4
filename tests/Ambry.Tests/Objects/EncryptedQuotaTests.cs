using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Encryption;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class EncryptedQuotaTests
{
    [Theory]
    [InlineData(0, ObjectError.None)]
    [InlineData(1, ObjectError.BucketQuotaExceeded)]
    public async Task The_early_quota_check_counts_plaintext(int excessBytes, ObjectError expected)
    {
        const int Limit = 16 * 1024 * 1024;
        await using var world = await ObjectsWorld.CreateAsync();
        var path = ObjectsWorld.Path("key");
        var bucket = await world.Metadata.FindRecordAsync(path.Bucket, default);
        await world.Quotas.SetAsync(bucket!, new Quota(Limit), default);

        // Only the early check sees the announced length.
        var content = world.Content(new MemoryStream([1]), Limit + excessBytes).EncryptObject(new byte[32]);

        (await world.Store.PutObjectAsync(path, ObjectsWorld.Request(content), default)).Error.ShouldBe(expected);
    }
}
