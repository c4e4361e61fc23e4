using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class BucketArnTests : GatewayTest
{
    [Fact]
    public async Task Create_head_and_list_name_the_arn()
    {
        (await World.CreateBucketAsync("other"))["x-amz-bucket-arn"].ShouldBe("arn:aws:s3:::other");
        (await World.HeadAsync("/other"))["x-amz-bucket-arn"].ShouldBe("arn:aws:s3:::other");
        (await World.GetAsync("/")).Values("BucketArn").ShouldBe(["arn:aws:s3:::bucket", "arn:aws:s3:::other"]);
    }
}
