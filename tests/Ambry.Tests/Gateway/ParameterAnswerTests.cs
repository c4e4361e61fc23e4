using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>AWS's answers to unusual query parameters and headers.</summary>
public sealed class ParameterAnswerTests : UploadTest
{
    [Theory]
    [InlineData("abc", "InvalidArgument")]
    [InlineData("us-east1", "InvalidArgument")]
    [InlineData("us-gov-west-1", null)]
    public async Task The_region_filter_must_name_a_region(string region, string? code) =>
        (await World.QueryAsync("/", ("bucket-region", region))).Code.ShouldBe(code);

    [Fact]
    public async Task The_region_filter_takes_the_configured_region_in_any_form()
    {
        await using var world = await GatewayWorld.StartAsync(new() { Region = "cellar" });
        (await world.QueryAsync("/", ("bucket-region", "cellar"))).Status.ShouldBe(200);
    }

    [Theory]
    [InlineData("1")]
    [InlineData("2")]
    public async Task A_listing_names_the_region(string type) =>
        (await World.QueryAsync("/bucket", ("list-type", type)))["x-amz-bucket-region"].ShouldBe("us-east-1");

    [Theory]
    [InlineData("wrong", "Invalid version id specified")]
    [InlineData("null", "A version-id marker cannot be specified without a key marker.")]
    public async Task A_version_marker_is_checked_before_an_empty_key_marker(string marker, string message)
    {
        var answer = await World.QueryAsync(
            "/bucket", ("versions", ""), ("key-marker", ""), ("version-id-marker", marker));
        answer.Value("Message").ShouldBe(message);
    }

    [Fact]
    public async Task An_unknown_word_is_refused_only_where_it_may_name_an_operation()
    {
        await World.PutAsync("/bucket/key", "kept");
        (await World.SendAsync("PUT", "/bucket/key", [("something", "")], body: [1])).Status.ShouldBe(501);
        (await World.SendAsync("DELETE", "/bucket/key", [("something", "")])).Status.ShouldBe(501);
        (await World.QueryAsync("/bucket/key", ("something", ""))).Text.ShouldBe("kept");
        (await World.QueryAsync("/bucket", ("something", ""))).Code.ShouldBe("NotImplemented");
        (await World.QueryAsync("/bucket", ("something", ""), ("prefix", "k"))).Value("Key").ShouldBe("key");
        (await World.QueryAsync("/bucket", ("list-type", "2"), ("metadata", ""))).Value("Key").ShouldBe("key");
    }

    [Fact]
    public async Task An_unknown_response_override_is_refused()
    {
        await World.PutAsync("/bucket/key", "x");
        (await World.QueryAsync("/bucket/key", ("response-colour", "red"))).Code.ShouldBe("InvalidArgument");
    }

    [Fact]
    public async Task A_copy_of_the_null_version_names_it()
    {
        await World.PutAsync("/bucket/source", "x");
        var source = ("x-amz-copy-source", "bucket/source?versionId=null");
        (await World.PutAsync("/bucket/copy", "", source))["x-amz-copy-source-version-id"].ShouldBe("null");
        (await CopyPartAsync(await CreateAsync(), source))["x-amz-copy-source-version-id"].ShouldBe("null");
    }

    // LocalStack's test_cors_http_options_no_config, which is validated against AWS, records this order.
    [Fact]
    public async Task A_preflight_reports_missing_rules_before_a_missing_method() =>
        (await World.PreflightAsync("/bucket/key", "https://page.example", "")).Code.ShouldBe("AccessForbidden");

    [Fact]
    public async Task A_copy_refuses_a_range()
    {
        await World.PutAsync("/bucket/source", "12345");
        var answer = await World.PutAsync(
            "/bucket/copy", "", ("x-amz-copy-source", "bucket/source"), ("Range", "bytes=0-2"));
        (answer.Code, answer.Value("Message")).ShouldBe(("InvalidArgument", "RANGE is not supported in Copy!"));
    }
}
