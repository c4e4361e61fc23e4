using System.Text;
using Ambry.Admin.Api;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Admin;

public sealed class RequestCodecTests
{
    [Fact]
    public void Fields_travel_escaped_in_the_path_and_the_query()
    {
        RequestCodec.Encode(AccountApi.Delete, new DeleteAccountRequest("a/b?", "c&d"))
            .ShouldBe(new EncodedRequest("/users/a%2Fb%3F?bucketsTo=c%26d", null, null));
        RequestCodec.Encode(AccountApi.Delete, new DeleteAccountRequest("a", null)).Target.ShouldBe("/users/a");
        RequestCodec.Encode(AccessApi.Explain, new ExplainAccessRequest("u", "a", "*", ["k=1", "k=2"])).Target
            .ShouldBe("/access/explain?user=u&action=a&resource=%2A&context=k%3D1&context=k%3D2");
    }

    [Fact]
    public void The_body_has_the_fields_outside_the_path()
    {
        EncodedRequest encoded = RequestCodec.Encode(QuotaApi.SetForBucket, new SetQuotaRequest("b", "1GiB", null));

        encoded.Target.ShouldBe("/buckets/b/quota");
        Encoding.UTF8.GetString(encoded.Body!).ShouldBe("""{"bytes":"1GiB","objects":null}""");
    }

    [Theory]
    [InlineData("""{"bytes": "1GiB", "objects": 7}""", "1GiB", "7")]
    [InlineData("\uFEFF{\"bytes\": 5}", "5", null)]
    [InlineData("""{"bytes": 1, "bytes": 2, "other": null}""", "2", null)]
    [InlineData("""{"bytes": 1, "NAME": "another"}""", "1", null)]
    [InlineData("", null, null)]
    public void A_body_is_read_leniently_and_cannot_replace_the_path(string body, string? bytes, string? objects) =>
        RequestCodec.TryDecode(QuotaApi.SetForBucket, (_, _) => ["b"], Encoding.UTF8.GetBytes(body))
            .ShouldBe(new SetQuotaRequest("b", bytes, objects));

    [Theory]
    [InlineData("""{"secret": "misspelt"}""")]
    [InlineData("""{"id": 7}""")]
    [InlineData("""{"id": "\ud800"}""")]
    [InlineData("""{"\ud800": "x"}""")]
    [InlineData("[]")]
    [InlineData("null")]
    [InlineData("{")]
    public void A_body_that_does_not_fit_is_no_request(string body) =>
        RequestCodec.TryDecode(AccountApi.Create, (_, _) => [], Encoding.UTF8.GetBytes(body)).ShouldBeNull();

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_required_parameter_is_given_once(int count, bool fits)
    {
        string[] values = [.. Enumerable.Repeat("x", count)];

        (RequestCodec.TryDecode(AccessApi.Explain, (_, _) => values, []) is not null).ShouldBe(fits);
    }

    [Theory]
    [InlineData("""{"users": [], "fromNewerRelease": 1}""", true)]
    [InlineData("""{"users": null}""", false)]
    [InlineData("{}", false)]
    public void A_response_may_have_more_fields_and_must_have_the_required_ones(string json, bool fits) =>
        (AdminJson.TryRead(Encoding.UTF8.GetBytes(json), typeof(AccountList)) is not null).ShouldBe(fits);
}
