using Ambry.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Quotas;

public sealed class QuotaForecastTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Another_gateway_learns_of_a_limit_from_a_refusal_or_a_large_write(bool isRefused) =>
        QuotaWorld.Run(seed: 1, async world =>
        {
            var bucket = await world.BucketAsync("bucket");
            var gateway = world.NewGateway();
            ValueTask<MetadataError> CheckAsync(long sizeBytes) =>
                gateway.CheckQuotaAsync(bucket, MetadataSamples.Key("key"), sizeBytes, part: null, default);
            (await CheckAsync(11)).ShouldBe(MetadataError.None);
            await world.Store.Quotas.SetAsync(bucket, new Quota(10), default);

            // A bucket without a limit costs small writes no read.
            (await CheckAsync(11)).ShouldBe(MetadataError.None);
            (isRefused ? await world.PutAsync(bucket, "key", 11, gateway) : await CheckAsync(1 << 20))
                .ShouldBe(MetadataError.BucketQuotaExceeded);

            (await CheckAsync(11)).ShouldBe(MetadataError.BucketQuotaExceeded);
            (await CheckAsync(10)).ShouldBe(MetadataError.None);
        });
}
