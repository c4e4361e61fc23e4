using System.Text;
using Ambry.Gateway;
using Ambry.Gateway.InProcess;
using Ambry.Metadata.Search;
using Ambry.S3.Errors;
using Ambry.Tests.Gateway.Minio;
using Ambry.Tests.Network;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.InProcess;

/// <summary>A shallow search lists its keys, as searches do beside older metadata replicas.</summary>
public sealed class ObjectSearchTests : ExtensionTest
{
    private const string PutKept = "PUT /bucket/kept|x-amz-tagging: a=b|x-amz-meta-job: 33|Content-Type: image/png";

    private static readonly ObjectFilter ByTag = new() { Tags = ["a=b"] };
    private static readonly ObjectFilter ByType = new() { Type = "IMAGE/" };
    private static readonly ObjectFilter ByMetadata = new() { UserMetadata = ["X-Amz-Meta-Job=33"] };

    private protected override GatewayOptions Options => new() { AllowsCustomerKeysWithoutTls = true };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_condition_must_hold_also_in_a_large_version(bool isShallow)
    {
        World.Time.Advance(TimeSpan.FromMinutes(1));
        await ExpectAsync("200", Owner, $"{PutKept}|x-amz-meta-long: {new string('x', 1500)}", "123");
        var between = World.Time.GetUtcNow().AddSeconds(-30);
        (ObjectFilter, string)[] cases =
        [
            (ByTag, "kept"), (ByType, "kept"), (ByMetadata, "kept"), (new() { Tags = ["a"] }, "kept"),
            (new() { Tags = ["a="] }, ""), (new() { Tags = ["A=b"] }, ""), (new() { Tags = ["a=b", "ab"] }, ""),
            (ByTag with { Name = "x" }, ""), (new() { SizeMax = 3 }, "kept"), (new() { SizeMin = 7 }, "x"),
            (new() { Since = between }, "kept"), (new() { Until = between }, "x"),
        ];
        foreach (var (filter, expected) in cases)
        {
            (await FindAsync(Owner, filter, isShallow)).ShouldBe(expected, $"{filter}");
        }
    }

    [Theory]
    [InlineData("PutObject", "-2", "-2")]
    [InlineData("GetObject", "-2", "kept -1")]
    [InlineData("GetObjectTagging", "kept -1", "-2")]
    public async Task A_filter_tests_only_what_the_caller_may_read(string right, string byTag, string byHeader)
    {
        await ExpectAsync("200", Owner, PutKept);
        Attach(Ann, Allow("ListBucket", "bucket"), Allow(right, "bucket/kept"));

        (await FindAsync(Ann, new())).ShouldBe("kept x");
        (await FindAsync(Ann, ByTag)).ShouldBe(byTag);
        (await FindAsync(Ann, new() { Tags = ["a=wrong"] })).ShouldBe(byTag[^2..]);
        (await FindAsync(Ann, ByType)).ShouldBe(byHeader);
        (await FindAsync(Ann, ByMetadata, isShallow: true)).ShouldBe(byHeader);
    }

    [Theory]
    [InlineData("'s3:prefix':'k'", "-1")]
    [InlineData("'s3:ExistingObjectTag/a':'b'", "kept")]
    [InlineData("'s3:authType':'REST-HEADER'", "kept")]
    public async Task Conditions_decide_as_they_do_for_a_read(string condition, string expected)
    {
        await ExpectAsync("200", Owner, $"{PutKept}|x-amz-meta-long: {new string('x', 1500)}");
        Attach(Ann, Allow("ListBucket", "bucket"), Allow("Get*", "bucket/*", when: $"'StringEquals':{{{condition}}}"));

        (await FindAsync(Ann, ByType, prefix: "k")).ShouldBe(expected);
        (await FindAsync(Ann, ByType, isShallow: true, "k")).ShouldBe(expected);
    }

    [Fact]
    public async Task An_acl_that_opens_the_listing_opens_no_object()
    {
        await SetOwnershipAsync();
        await ExpectAsync("200", Owner, PutKept);
        (await FindAsync(Other, new())).ShouldBe("AccessDenied");
        await ExpectAsync("200", Owner, $"PUT /bucket?acl|{PublicRead}");

        (await FindAsync(Other, ByType)).ShouldBe("-2");
    }

    [Fact]
    public async Task Conditions_on_the_prefix_and_the_delimiter_bind_a_search()
    {
        await PutAllAsync("home/ann/a home/ann/b/c home/bob/a");
        Attach(Ann, Allow("ListBucket", "bucket", when: "'StringLike':{'s3:prefix':['home/','home/ann/*']}"));

        (await FindAsync(Ann, new())).ShouldBe("AccessDenied");
        (await FindAsync(Ann, new(), prefix: "home/")).ShouldBe("home/ann/a home/ann/b/c -1");
        (await FindAsync(Ann, new() { Name = "a" }, prefix: "home/ann/")).ShouldBe("home/ann/a");

        Attach(Ann, Allow("ListBucket", "bucket", when: "'StringEquals':{'s3:delimiter':'/'}"));
        (await FindAsync(Ann, new())).ShouldBe("AccessDenied");
        (await FindAsync(Ann, new(), isShallow: true)).ShouldBe("x");
    }

    [Fact]
    public async Task Only_a_customers_key_keeps_the_headers_of_an_encrypted_object_from_a_search()
    {
        const string Sse = "|x-amz-server-side-encryption";
        await ExpectAsync("200", Owner, $"{PutKept}{Sse}: AES256");
        (await FindAsync(Owner, ByMetadata)).ShouldBe("kept");
        string headers = $"{Sse}-customer-algorithm: AES256{Sse}-customer-key: {Convert.ToBase64String(new byte[32])}"
            + $"{Sse}-customer-key-MD5: cLyPS3KoaSFGi/joRB3OUQ==";
        await ExpectAsync("200", Owner, PutKept + headers);

        (await FindAsync(Owner, ByMetadata)).ShouldBe("-1");
        (await FindAsync(Owner, ByTag)).ShouldBe("kept");
    }

    [Fact]
    public async Task A_page_that_takes_too_long_ends_within_its_step_and_loses_nothing()
    {
        await PutAllAsync("a b");
        await ExpectAsync("200", Owner, PutKept);
        ((FaultyObjectStore)World.Store.Objects).AfterFindObject = () => World.Time.Advance(TimeSpan.FromSeconds(1));

        (await FindAsync(Owner, ByTag, isShallow: true)).ShouldBe("| kept");
    }

    [Fact]
    public async Task A_search_pauses_only_beside_requests()
    {
        using var turn = World.Gateway.Search.Pace.Begin();
        World.Time.Advance(TimeSpan.FromMilliseconds(10));
        await turn.YieldAsync(default).AsTask().InTimeAsync();
        await ExpectAsync("200", Owner, "GET /bucket/x");
        World.Time.Advance(TimeSpan.FromMilliseconds(10));

        var pause = turn.YieldAsync(default).AsTask();
        World.Time.Advance(TimeSpan.FromMilliseconds(29));
        await ExpectAsync("200", Owner, "GET /bucket/x");

        pause.IsCompleted.ShouldBeFalse();
        World.Time.Advance(TimeSpan.FromMilliseconds(1));
        await pause.InTimeAsync();
    }

    /// <summary>The keys, then the negative number of withheld objects. A bar separates the pages.</summary>
    private async Task<string> FindAsync(
        string caller, ObjectFilter filter, bool isShallow = false, string prefix = "", string? cursor = null)
    {
        var who = Requester.Worker(World.Callers[caller]) with { CountsAsSigned = true };
        try
        {
            var page = await World.Gateway.Search.FindAsync(
                who, new("bucket", prefix, filter) { IsShallow = isShallow, Cursor = cursor }, default);
            string[] keys = [.. page.Matches.ToList().Select(hit => Encoding.UTF8.GetString(hit.Key))];
            page.Matches.Count.ShouldBe(keys.Length);
            return $"{string.Join(' ', keys)} {-page.Withheld:#}".Trim()
                + (page.Cursor is null ? "" : $"| {await FindAsync(caller, filter, isShallow, prefix, page.Cursor)}");
        }
        catch (S3Exception refusal)
        {
            return refusal.Error.Code;
        }
    }
}
