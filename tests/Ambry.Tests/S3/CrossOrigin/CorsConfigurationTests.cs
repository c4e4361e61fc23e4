using System.Text;
using Ambry.S3.CrossOrigin;
using Ambry.S3.Errors;
using Shouldly;
using Xunit;

namespace Ambry.Tests.S3.CrossOrigin;

public sealed class CorsConfigurationTests
{
    private const string Methods = "<AllowedMethod>GET</AllowedMethod>";
    private const string Origins = "<AllowedOrigin>*</AllowedOrigin>";

    [Theory]
    [InlineData("*suffix", "foo.suffix", true)]
    [InlineData("*suffix", "suffix", true)]
    [InlineData("*suffix", "foo.suffix.get", false)]
    [InlineData("start*end", "startend", true)]
    [InlineData("start*end", "start12end", true)]
    [InlineData("start*end", "0start12end", false)]
    [InlineData("start*tend", "startend", false)]
    [InlineData("prefix*", "prefix.suffix", true)]
    [InlineData("prefix*", "bla.prefix", false)]
    [InlineData("http://*.origin.com", "http://test.origin.com", true)]
    [InlineData("http://*.origin.com", "http://test.origin.com/", false)]
    [InlineData("https://www.example.com", "http://www.example.com", false)]
    [InlineData("http://www.example.com", "http://www.example.com:80", false)]
    [InlineData("https://App.Example", "https://app.example", true)]
    [InlineData("*", "null", true)]
    public void An_origin_fits_a_pattern_from_end_to_end(string pattern, string origin, bool fits)
    {
        var rules = new CorsConfiguration([new CorsRule([pattern], ["GET"])]);
        (rules.Find(Request(origin)) is not null).ShouldBe(fits);
    }

    [Fact]
    public void Headers_are_compared_without_case_and_only_when_asked_for()
    {
        var rule = new CorsRule(["*"], ["GET"]) { Headers = ["X-Amz-*", "range"] };
        rule.Allows(Request("a")).ShouldBeTrue();
        rule.Allows(Request("a", "x-AMZ-date, Range")).ShouldBeTrue();
        rule.Allows(Request("a", "range,x-other")).ShouldBeFalse();
        new CorsRule(["*"], ["GET"]).Allows(Request("a", "range")).ShouldBeFalse();
    }

    [Fact]
    public void Names_asked_for_are_a_set_with_a_bound()
    {
        var rule = new CorsRule(["*"], ["GET"]) { Headers = ["*"] };
        Request("a", "b,B, b ,,c").Headers.ShouldBe(["b", "c"]);
        var names = Enumerable.Range(0, CorsRequest.HeadersMax).Select(number => $"x-{number}").ToList();
        rule.Allows(Request("a", string.Join(',', names))).ShouldBeTrue();
        rule.Allows(Request("a", string.Join(',', names.Concat(names)))).ShouldBeTrue();
        rule.Allows(Request("a", string.Join(',', names.Append("y")))).ShouldBeFalse();
    }

    /// <summary>Seven thousand names, and as many patterns as a document holds. CorsBenchmarks times this.</summary>
    [Fact]
    public void A_repeated_header_name_is_matched_once()
    {
        var patterns = Enumerable.Range(0, 1_600).Select(number => $"x-{number}-*").Append("n*").ToList();
        var rules = new CorsConfiguration([new CorsRule(["*"], ["GET"]) { Headers = patterns }]);
        var names = Enumerable.Range(0, 7_000).Select(number => $"n{number % CorsRequest.HeadersMax}");
        var asked = string.Join(',', names);

        var request = Request("a", asked);

        request.Headers.Count.ShouldBe(CorsRequest.HeadersMax, "each name meets the patterns once");
        rules.Find(request).ShouldNotBeNull();
    }

    [Fact]
    public void The_method_asked_for_decides_and_else_the_request_s_own()
    {
        var rule = new CorsRule(["*"], ["PUT"]);
        rule.Allows(CorsRequest.Read("a", "PUT", null, "OPTIONS")!).ShouldBeTrue();
        rule.Allows(CorsRequest.Read("a", "GET", null, "PUT")!).ShouldBeFalse();
        rule.Allows(CorsRequest.Read("a", "", null, "PUT")!).ShouldBeTrue();
        CorsRequest.Read("", "PUT", null, "OPTIONS").ShouldBeNull();
    }

    [Theory]
    [InlineData("<AllowedMethod>PATCH</AllowedMethod>" + Origins, "Unsupported method is PATCH")]
    [InlineData("<AllowedMethod>get</AllowedMethod>" + Origins, "Unsupported method is get")]
    [InlineData("<AllowedMethod/>" + Origins, "Unsupported method is ")]
    [InlineData(Methods + "<AllowedOrigin>*a*</AllowedOrigin>", "AllowedOrigin \"*a*\" can not have more than one")]
    [InlineData(Methods + Origins + "<AllowedHeader>**</AllowedHeader>", "AllowedHeader \"**\" can not have more")]
    [InlineData(Methods + Origins + "<ExposeHeader>x-*</ExposeHeader>", "ExposeHeader \"x-*\" contains wildcard")]
    [InlineData(Methods + Origins + "<ExposeHeader>a: b</ExposeHeader>", "contains invalid character")]
    public void A_rule_that_aws_refuses_is_refused_in_its_words(string rule, string words)
    {
        var error = Should.Throw<S3Exception>(() => Parse($"<CORSRule>{rule}</CORSRule>"));
        error.Error.ShouldBe(S3Errors.InvalidRequest);
        error.Message.ShouldContain(words);
        error.Message.ShouldEndWith("(rule 1).");
    }

    [Theory]
    [InlineData("")]
    [InlineData("<CORSRule/>")]
    [InlineData("<CORSRule>" + Methods + "</CORSRule>")]
    [InlineData("<CORSRule>" + Origins + "</CORSRule>")]
    [InlineData("<CORSRule>" + Methods + Origins + "<MaxAgeSeconds>soon</MaxAgeSeconds></CORSRule>")]
    [InlineData("<CORSRule>" + Methods + Origins + "<ID>a</ID><ID>b</ID></CORSRule>")]
    public void What_lacks_a_part_is_malformed(string rules) =>
        Should.Throw<S3Exception>(() => Parse(rules)).Error.ShouldBe(S3Errors.MalformedXML);

    [Fact]
    public void A_hundred_rules_are_the_most()
    {
        var rule = $"<CORSRule>{Methods}{Origins}</CORSRule>";
        Parse(string.Concat(Enumerable.Repeat(rule, 100))).Rules.Count.ShouldBe(100);
        Should.Throw<S3Exception>(() => Parse(string.Concat(Enumerable.Repeat(rule, 101))))
            .Message.ShouldContain("allowed limit of 100 rules");
    }

    private static CorsRequest Request(string origin, string headers = "") =>
        CorsRequest.Read(origin, "GET", headers, "OPTIONS")!;

    private static CorsConfiguration Parse(string rules) =>
        CorsConfiguration.Parse(Encoding.UTF8.GetBytes($"<CORSConfiguration>{rules}</CORSConfiguration>"));
}
