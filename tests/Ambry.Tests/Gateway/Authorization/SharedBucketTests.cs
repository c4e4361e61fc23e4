using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>Uploads into a bucket that several accounts write to.</summary>
public sealed class SharedBucketTests : AccessTest
{
    [Theory]
    [InlineData(Anonymous)]
    [InlineData(Other)]
    public async Task Write_in_the_acl_does_not_open_the_upload_of_another_account(string caller)
    {
        await OpenAsync();
        await ExpectAsync("200", Other, "PUT /bucket/source");
        var upload = await BeginAsync(Owner, "y", "a: b");
        var part = await ExpectAsync("200", Owner, $"PUT {upload}&partNumber=1", "a");

        await ExpectAsync(Denied, caller, $"GET {upload}");
        await ExpectAsync(Denied, caller, $"PUT {upload}&partNumber=1", "b");
        await ExpectAsync(Denied, caller, $"PUT {upload}&partNumber=1|x-amz-copy-source: bucket/source");
        await ExpectAsync(Denied, caller, $"POST {upload}", Completion(part));
        await ExpectAsync(Denied, caller, $"DELETE {upload}");
        await ExpectAsync("200", Owner, $"POST {upload}", Completion(part));
    }

    [Fact]
    public async Task The_users_of_an_account_share_its_upload_and_can_repeat_its_completion()
    {
        await OpenAsync();
        Attach(Eve, Allow("*", "*"));
        var upload = await BeginAsync(Other, "y", "a: b");
        var part = await ExpectAsync("200", Eve, $"PUT {upload}&partNumber=1", "a");
        await ExpectAsync("200", Eve, $"GET {upload}");
        await ExpectAsync("200", Owner, $"GET {upload}");
        await ExpectAsync("200", Eve, $"POST {upload}", Completion(part));
        await ExpectAsync("200", Eve, $"POST {upload}", Completion(part));
    }

    [Fact]
    public async Task A_policy_opens_the_upload_of_another_account()
    {
        await OpenAsync();
        await SetPolicyAsync(Allow("PutObject ListMultipartUploadParts", "bucket/*", OtherNumber));
        var upload = await BeginAsync(Owner, "y", "a: b");
        var part = await ExpectAsync("200", Other, $"PUT {upload}&partNumber=1", "a");
        await ExpectAsync("200", Other, $"GET {upload}");
        await ExpectAsync(Denied, Other, $"DELETE {upload}");
        await ExpectAsync("200", Other, $"POST {upload}", Completion(part));
    }

    [Fact]
    public async Task The_initiator_lists_and_aborts_its_upload_unless_a_policy_denies_it()
    {
        var writer = Allow("PutObject", "bucket/*", OtherNumber);
        await SetPolicyAsync(writer, Deny("AbortMultipartUpload", "bucket/*", OtherNumber));
        var upload = await BeginAsync(Other, "y", "a: b");
        await ExpectAsync("200", Other, $"GET {upload}");
        await ExpectAsync(Denied, Eve, $"GET {upload}");
        await ExpectAsync(Denied, Other, $"DELETE {upload}");
        await SetPolicyAsync(writer);
        await ExpectAsync("204", Other, $"DELETE {upload}");
    }

    [Theory]
    [InlineData("BucketOwnerEnforced")]
    [InlineData("ObjectWriter")]
    public async Task A_grant_to_the_owner_of_the_bucket_needs_no_right_to_set_acls(string ownership)
    {
        const string Grant = "x-amz-grant-full-control: id=owner";
        await SetOwnershipAsync(ownership);
        await SetPolicyAsync(Allow("PutObject", "bucket/*", OtherNumber));
        await ExpectAsync("200", Other, $"PUT /bucket/y|{Grant}");
        await ExpectAsync("200", Other, $"POST /bucket/y?uploads|{Grant}");
        Show(await PostAsync(Other, "y", ("x-amz-grant-full-control", "id=owner"))).ShouldBe("204");
        await ExpectAsync("200", Owner, "GET /bucket/y");
        await ExpectAsync(Denied, Other, $"PUT /bucket/y|{Grant},id=third");
        await ExpectAsync(Denied, Other, $"PUT /bucket/x?acl|{Grant}");
    }

    private async Task OpenAsync()
    {
        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, "PUT /bucket?acl|x-amz-acl: public-read-write");
    }
}
