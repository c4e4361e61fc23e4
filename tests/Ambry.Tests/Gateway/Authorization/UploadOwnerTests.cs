using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Authorization;

public sealed class UploadOwnerTests : AccessTest
{
    [Theory]
    [InlineData("ObjectWriter", "private", "stranger")]
    [InlineData("ObjectWriter", "bucket-owner-full-control", "stranger")]
    [InlineData("BucketOwnerPreferred", "private", "stranger")]
    [InlineData("BucketOwnerPreferred", "bucket-owner-full-control", Owner)]
    public async Task An_upload_shows_the_owner_of_its_future_object(string ownership, string acl, string owner)
    {
        await SetOwnershipAsync(ownership);
        await ExpectAsync("200", Owner, "PUT /bucket?acl|x-amz-acl: public-read-write");
        var id = (await ExpectAsync("200", Other, $"POST /bucket/key?uploads|x-amz-acl: {acl}")).Value("UploadId");

        (await ExpectAsync("200", Owner, $"GET /bucket/key?uploadId={id}")).Values("ID").ShouldBe(["stranger", owner]);
        (await ExpectAsync("200", Owner, "GET /bucket?uploads")).Values("ID").ShouldBe(["stranger", owner]);

        await ExpectAsync("200", Owner, "PUT /bucket?acl|x-amz-acl: private");
        await SetOwnershipAsync("BucketOwnerEnforced");
        (await ExpectAsync("200", Owner, "GET /bucket?uploads")).Values("ID").ShouldBe(["stranger", Owner]);
    }
}
