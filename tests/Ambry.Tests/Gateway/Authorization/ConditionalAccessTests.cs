using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>What a caller that may not read an object can learn about it.</summary>
public sealed class ConditionalAccessTests : AccessTest
{
    private const string All = "bucket/*";
    private const string Rename = "PUT /bucket/x?renameObject|x-amz-rename-source: y";

    [Fact]
    public async Task The_bearer_of_a_form_cannot_add_a_guess_of_an_etag()
    {
        Show(await PostWithHeadersAsync(Owner, "x", "|If-Match: guess")).ShouldBe(Denied);
        Show(await PostWithHeadersAsync(Owner, "x", "|If-None-Match: *")).ShouldBe("412 PreconditionFailed");
        Show(await PostAsync(Owner, "x", ("If-Match", "guess"))).ShouldBe("412 PreconditionFailed");
    }

    [Theory]
    [InlineData("PUT /bucket/x|If-Match: \"guess\"", "412 PreconditionFailed")]
    [InlineData("PUT /bucket/x|If-Match: guess|x-amz-copy-source: bucket/y", "412 PreconditionFailed")]
    [InlineData("DELETE /bucket/x|If-Match: guess", "412 PreconditionFailed")]
    [InlineData("DELETE /bucket/x?versionId=null|If-Match: guess", "412 PreconditionFailed")]
    [InlineData("DELETE /bucket/x|x-amz-if-match-size: 1", "412 PreconditionFailed")]
    [InlineData(Rename + "|If-Unmodified-Since: Thu, 01 Jan 2015 00:00:00 GMT", "412 PreconditionFailed")]
    [InlineData("POST /bucket/x?uploads|If-Match: guess", "412 PreconditionFailed")]
    [InlineData("POST #|If-Match: guess", "412 PreconditionFailed")]
    [InlineData(Rename + "|If-Match: guess", "412 PreconditionFailed")]
    [InlineData(Rename + "|If-None-Match: guess", "200")]
    public async Task A_condition_on_the_object_needs_the_right_to_read(string request, string forReader)
    {
        await ExpectAsync("200", Owner, "PUT /bucket/y");
        await ExpectAsync("200", Owner, "PUT /bucket/x|x-amz-tagging: secret=yes");
        request = request.Replace("#", await BeginAsync(Owner, "x", "a: b"));
        Attach(Ann, Allow("Put* Delete*", All), Allow("GetObject", "bucket/y"));
        await ExpectAsync(Denied, Ann, request);
        Attach(Ann, Allow("*", All), Deny("Get*", All, when: "'StringEquals':{'s3:ExistingObjectTag/secret':'yes'}"));
        await ExpectAsync(Denied, Ann, request);
        Attach(Ann, Allow("*", All));
        await ExpectAsync(forReader, Ann, request);
    }

    [Fact]
    public async Task A_condition_on_existence_needs_no_right_to_read()
    {
        Attach(Ann, Allow("PutObject DeleteObject", All));
        await ExpectAsync("412 PreconditionFailed", Ann, "PUT /bucket/x|If-None-Match: *");
        await ExpectAsync("204", Ann, "DELETE /bucket/x|If-Match: *");
    }

    [Fact]
    public async Task An_etag_in_a_bulk_delete_needs_the_right_to_read_that_key()
    {
        await ExpectAsync("200", Owner, "PUT /bucket/y|x-amz-tagging: secret=yes");
        await ExpectAsync("200", Owner, "PUT /bucket/z|x-amz-tagging: secret=yes");
        Attach(Ann, Allow("*", All), Deny("Get*", All, when: "'StringEquals':{'s3:ExistingObjectTag/secret':'yes'}"));
        var answer = await SendAsync(
            Ann,
            "POST /bucket?delete",
            "<Delete><Object><Key>x</Key><ETag>guess</ETag></Object><Object><Key>y</Key><ETag>guess</ETag></Object>"
            + "<Object><Key>z</Key><ETag>*</ETag></Object></Delete>");
        answer.Values("Code").ShouldBe(["PreconditionFailed", "AccessDenied"]);
        answer.Values("Deleted").ShouldBe(["z"]);
    }

    [Fact]
    public async Task A_writer_by_acl_can_test_only_its_own_objects()
    {
        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, "PUT /bucket?acl|x-amz-acl: public-read-write");
        await ExpectAsync(Denied, Other, "PUT /bucket/x|If-Match: guess");
        var etag = (await ExpectAsync("200", Other, "PUT /bucket/y"))["ETag"];
        await ExpectAsync(Denied, Owner, $"PUT /bucket/y|If-Match: {etag}");
        await ExpectAsync("200", Other, $"PUT /bucket/y|If-Match: {etag}");
    }

    [Theory]
    [InlineData("GET /bucket/#", "404 NoSuchKey", Denied)]
    [InlineData("HEAD /bucket/#", "404", "403")]
    [InlineData("GET /bucket/#?tagging", "404 NoSuchKey", Denied)]
    [InlineData("PUT /bucket/y|x-amz-copy-source: bucket/#", "404 NoSuchKey", Denied)]
    public async Task A_caller_that_may_only_list_learns_that_a_key_is_missing(
        string request, string missing, string denied)
    {
        await SetPolicyAsync(Allow("ListBucket", "bucket", OtherNumber), Allow("PutObject", All, OtherNumber));
        await ExpectAsync(missing, Other, request.Replace("#", "none"));
        await ExpectAsync(denied, Other, request.Replace("#", "x"));
        await SetPolicyAsync(Allow("PutObject", All, OtherNumber));
        await ExpectAsync(denied, Other, request.Replace("#", "none"));
    }

    [Fact]
    public async Task A_preflight_does_not_reveal_whether_a_bucket_exists()
    {
        const string Headers = "|Origin: https://a.example|Access-Control-Request-Method: GET";
        var present = await ExpectAsync("403 AccessForbidden", Anonymous, "OPTIONS /bucket/x" + Headers);
        var absent = await ExpectAsync("403 AccessForbidden", Anonymous, "OPTIONS /absent/x" + Headers);
        absent.Value("Message").ShouldBe(present.Value("Message"));
    }
}
