using Ambry.Gateway;
using Ambry.S3.Xml;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>A store whose new buckets have ACLs, as at AWS before 2023.</summary>
public sealed class DefaultOwnershipTests : AccessTest
{
    private protected override GatewayOptions Options =>
        new() { DefaultOwnership = new OwnershipControls("ObjectWriter") };

    [Fact]
    public async Task A_new_bucket_takes_public_uploads_and_may_be_created_again()
    {
        await ExpectAsync("200", Owner, $"PUT /bucket/open|{PublicRead}", "a");
        await ExpectAsync("200", Owner, "PUT /bucket");

        await ExpectAsync("200", Anonymous, "GET /bucket/open");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x");
        (await OwnershipOfAsync(Owner, "bucket")).ShouldBe("ObjectWriter");
    }

    [Fact]
    public async Task A_bucket_is_created_with_an_acl_as_often_as_the_acl_is_the_same()
    {
        await ExpectAsync("200", Owner, $"PUT /open|{PublicRead}");
        await ExpectAsync("200", Owner, $"PUT /open|{PublicRead}");
        await ExpectAsync("409 BucketAlreadyOwnedByYou", Owner, "PUT /open|x-amz-acl: public-read-write");
        await ExpectAsync("409 BucketAlreadyOwnedByYou", Owner, $"PUT /bucket|{PublicRead}");

        await ExpectAsync("200", Anonymous, "GET /open");
    }

    [Fact]
    public async Task The_header_wins()
    {
        await ExpectAsync("200", Owner, "PUT /closed|x-amz-object-ownership: BucketOwnerEnforced");

        await ExpectAsync("400 AccessControlListNotSupported", Owner, $"PUT /closed/key|{PublicRead}");
    }

    [Fact]
    public async Task The_block_of_the_account_still_applies()
    {
        await ExpectAsync(
            "200",
            Owner,
            $"PUT /v20180820/configuration/publicAccessBlock|x-amz-account-id: {OwnerNumber}",
            Block("BlockPublicAcls"));

        await ExpectAsync(Denied, Owner, $"PUT /open|{PublicRead}");
    }

    [Fact]
    public async Task Buckets_of_the_start_get_the_default()
    {
        (await World.Gateway.RootBuckets.EnsureAsync("first", null, default)).ShouldBeNull();

        (await OwnershipOfAsync(Root, "first")).ShouldBe("ObjectWriter");
    }

    private async Task<string?> OwnershipOfAsync(string caller, string bucket) =>
        (await ExpectAsync("200", caller, $"GET /{bucket}?ownershipControls")).Value("ObjectOwnership");
}
