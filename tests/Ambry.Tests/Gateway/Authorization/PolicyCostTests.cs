using System.Diagnostics.Metrics;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

/// <summary>The budget for policy matching stops hostile policies and leaves large ordinary ones alone.</summary>
public sealed class PolicyCostTests : AccessTest
{
    private const string Everything = "bucket bucket/*";
    private const string Metric = "ambry.gateway.policy.budget_exceeded";

    private static readonly string LongReferer = "Referer: " + new string('a', 15_000);

    [Fact]
    public async Task A_request_beyond_the_budget_is_denied_and_counted_and_the_owner_can_remove_the_policy()
    {
        long count = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, to) =>
        {
            if (instrument.Name == Metric)
            {
                to.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => Interlocked.Add(ref count, value));
        listener.Start();
        await SetPolicyAsync(Allow("*", Everything, "*"), Deny("*", Everything, "*", Referers("*a?ba*", 2000)));

        await ExpectAsync("200", Anonymous, "GET /bucket/x|Referer: https://a.example/");
        await ExpectAsync(Denied, Anonymous, $"GET /bucket/x|{LongReferer}");
        (await SendAsync(Owner, $"GET /bucket/x|{LongReferer}")).Value("Message")!.ShouldContain("too much work");
        await ExpectAsync("204", Owner, $"DELETE /bucket?policy|{LongReferer}");
        Interlocked.Read(ref count).ShouldBe(2);
    }

    [Fact]
    public async Task No_policy_is_matched_against_more_tags_than_an_object_may_have()
    {
        await SetPolicyAsync(
            Allow("*", Everything, "*"), Deny("*", Everything, "*", "'StringEquals':{'s3:RequestObjectTag/0':'v'}"));
        var tags = string.Concat(Enumerable.Range(0, 11).Select(key => $"<Tag><Key>{key}</Key><Value>v</Value></Tag>"));

        var answer = await SendAsync(Owner, "PUT /bucket/x?tagging", $"<Tagging><TagSet>{tags}</TagSet></Tagging>");

        answer.Status.ShouldBe(400);
    }

    [Fact]
    public async Task The_keys_of_a_bulk_delete_share_one_budget()
    {
        var resources = string.Join(' ', Enumerable.Repeat("bucket/*a?ba*", 100));
        await SetPolicyAsync(Allow("*", Everything, "*"), Deny("*", resources, "*"));
        var answer = await DeleteAsync(Anonymous, number => $"{number:D4}".PadRight(1024, 'a'));
        answer.Values("Deleted").Count.ShouldBeInRange(1, 500);
        answer.Values("Code").Distinct().ShouldBe(["AccessDenied"]);
    }

    [Theory]
    [InlineData("bucket/team-#/*", 1024, 500)]
    [InlineData("bucket/${aws:username}/#/*", 1024, 200)]
    [InlineData("bucket/*/team-#/*", 100, 100)]
    [InlineData("bucket/*/20??/#/*.tmp", 100, 100)]
    public async Task A_thousand_keys_pass_large_policies(string resource, int keyLength, int count)
    {
        var resources = Enumerable.Range(0, count).Select(number => resource.Replace("#", $"{number + 100}"));
        await SetPolicyAsync(
            Deny("*", Everything, "*", Referers("*.example.org/*", 50)), Deny("*", string.Join(' ', resources), "*"));
        var ofOtherBuckets = Attached([.. Enumerable.Range(0, 50).Select(number => Allow("*", $"b{number}/*"))]);
        World.Callers[Ann] = World.Callers[Ann] with
        {
            Policies = [.. Attached(Allow("*", "*")), .. Enumerable.Repeat(ofOtherBuckets[0], 220)],
        };
        var folders = string.Concat(Enumerable.Repeat("ann/team-x/2026/10/", 60))[..(keyLength - 8)];

        var answer = await DeleteAsync(Ann, number => $"{folders}{number:D4}.tmp");

        answer.Values("Deleted").Count.ShouldBe(1000);
    }

    [Fact]
    public async Task Conditions_and_variables_that_differ_by_key_are_evaluated_for_each_key()
    {
        await SetPolicyAsync(
            Allow("*", Everything, "*"),
            Deny("DeleteObject", "bucket/*", "*", "'StringEquals':{'s3:if-match':'no'}"),
            Deny("DeleteObject", "bucket/*", "*", "'StringEquals':{'aws:Referer':'${s3:if-match}'}"),
            Deny("DeleteObject", "bucket/${s3:if-match} bucket/*/private/*", "*"));
        (string Key, string ETag)[] items =
            [("a", "yes"), ("b", "no"), ("c", "page"), ("d", "d"), ("e/private/f", "yes"), ("e/public/f", "yes")];
        var objects = items.Select(item => $"<Object><Key>{item.Key}</Key><ETag>{item.ETag}</ETag></Object>");
        var answer = await SendAsync(
            Anonymous, "POST /bucket?delete|Referer: page", $"<Delete>{string.Concat(objects)}</Delete>");
        answer.Values("Code").Select(code => code == "AccessDenied").ShouldBe([false, true, true, true, true, false]);
    }

    private static string Referers(string pattern, int count) =>
        $"'StringLike':{{'aws:Referer':['{string.Join("','", Enumerable.Repeat(pattern, count))}']}}";

    private Task<Answer> DeleteAsync(string caller, Func<int, string> key) => SendAsync(
        caller,
        $"POST /bucket?delete|{LongReferer}",
        $"<Delete>{string.Concat(Enumerable.Range(0, 1000).Select(i => $"<Object><Key>{key(i)}</Key></Object>"))}"
        + "</Delete>");
}
