using System.Text;
using Ambry.Feed;
using Ambry.Feed.Purging;
using Ambry.Feed.Targets;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Feed;

/// <summary>Without I/O. `compat-tests/run --suite targets` sends to imitations of the APIs.</summary>
public sealed class CdnApiTests
{
    private const string Cloudflare = "cloudflare zone_id=1 api_token=t hosts=a.test";
    private const string Fastly = "fastly api_token=t hosts=a.test";
    private const string CloudFront = "cloudfront distribution_id=1 access_key=a secret_key=s";

    [Theory]
    [InlineData(Cloudflare + " hosts=", "hosts")]
    [InlineData(Cloudflare + " zone_id=1/2", "zone_id")]
    [InlineData(Cloudflare + " api_token=a\nb", "api_token")]
    [InlineData(Cloudflare + " by=key batch=101", "batch")]
    [InlineData(Fastly + " by=key", "service_id")]
    [InlineData(Fastly + " buckets=*", "{bucket}")]
    [InlineData(CloudFront + " buckets=*", "{bucket}")]
    [InlineData(CloudFront + " path=/*", "path")]
    [InlineData(CloudFront + " key_prefix=/live", "key_prefix")]
    public void A_wrong_setting_is_named(string line, string named) =>
        Should.Throw<FormatException>(() => Create(line)).Message.ShouldContain(named);

    [Theory]
    [InlineData(CloudFront, "*", "/%2A", true)]
    [InlineData(CloudFront, "a*b", "/a%2Ab /a*b", false)]
    [InlineData(CloudFront, "a~b", "", true)]
    [InlineData(CloudFront + " wildcards=on", "a~b", "/a*", false)]
    [InlineData(CloudFront + " wildcards=on", "*~", "/%2A*", true)]
    [InlineData(CloudFront + " wildcards=on", "docs/**", "/docs/%2A%2A", true)]
    [InlineData(Fastly, "a/../b", "", true)]
    public void A_key_purges_only_itself_or_is_reported(string line, string key, string names, bool isReported)
    {
        PurgeNames found = Create(line).NamesOf("site", key, "index.html");

        (string.Join(' ', found.Names), found.Gap is not null).ShouldBe((names, isReported));
    }

    [Theory]
    [InlineData(Cloudflare, 200, """{"success": false, "errors": []}""", "Failed")]
    [InlineData(Cloudflare, 200, """{"success": false, "errors": [{"code": 1134}]}""", "Throttled")]
    [InlineData(Cloudflare, 400, """{"success": false, "errors": [{"code": 6003}]}""", "Failed")]
    [InlineData(Cloudflare, 200, "[]", "Failed")]
    [InlineData(Fastly, 200, "", "Failed")]
    [InlineData(Fastly + " by=key service_id=1", 200, """{"a": "1"}""", "Failed")]
    [InlineData(CloudFront, 201, "<html/>", "Failed")]
    [InlineData(CloudFront, 400, "<ErrorResponse><Error><Code>Throttling</Code></Error></ErrorResponse>", "Throttled")]
    public void The_body_decides_the_outcome(string line, int status, string body, string outcome) =>
        $"{Create(line).Read(status, Encoding.UTF8.GetBytes(body), ["a", "b"]).Outcome}".ShouldBe(outcome);

    [Theory]
    [InlineData(Cloudflare)]
    [InlineData(Fastly)]
    [InlineData(CloudFront)]
    public void An_earlier_release_sees_a_purge_target_that_it_cannot_open(string line)
    {
        var (type, settings) = Parse(line);

        TargetDefinition.Of("cdn", type, settings).Type.ShouldBe("purge");
        Should.Throw<FormatException>(() => settings.Check(PurgeTarget.Type));
    }

    private static CdnApi Create(string line)
    {
        var (type, settings) = Parse(line);
        return type.CreateCdn!(settings);
    }

    private static (TargetType, TargetSettings) Parse(string line)
    {
        string[] words = line.Split(' ');
        var values = new Dictionary<string, string> { ["endpoint"] = "http://127.0.0.1:1", ["buckets"] = "site" };
        Array.ForEach(words[1..], word => values[word.Split('=')[0]] = word.Split('=')[1]);
        return (FeedOptions.BuiltInTypes.Single(type => type.Name == words[0]), new TargetSettings(values));
    }
}
