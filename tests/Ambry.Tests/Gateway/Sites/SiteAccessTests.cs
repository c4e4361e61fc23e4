using Ambry.Gateway;
using Ambry.Tests.Gateway.Authorization;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Sites;

public sealed class SiteAccessTests : AccessTest
{
    private const string Missing = "404 NoSuchKey";
    private const string Waiting = "503 ServiceUnavailable";
    private const string IsSecret = "'StringEquals':{'s3:ExistingObjectTag/class':'secret'}";

    private readonly OnePeer _peer = new();

    private protected override GatewayOptions Options => new() { Sites = _peer, RootAccessKey = Owner };

    [Fact]
    public async Task The_tags_of_a_peers_version_decide_with_one_question()
    {
        await WriteAtPeerAsync("open", "x-amz-tagging: class=open");
        await WriteAtPeerAsync("secret", "x-amz-tagging: class=secret");
        Attach(Ann, Allow("*", "*"), Deny("GetObject", "bucket/*", when: IsSecret));

        (await ExpectAsync("200", Ann, "GET /bucket/open")).Text.ShouldBe("remote");
        await ExpectAsync(Denied, Ann, "GET /bucket/secret");
        await ExpectAsync("403", Ann, "HEAD /bucket/secret");
        _peer.Questions.ShouldBe(3);
    }

    [Fact]
    public async Task A_version_that_appears_after_authorization_is_not_served()
    {
        await WriteAtPeerAsync("secret", "x-amz-tagging: class=secret");
        Attach(Ann, Allow("*", "*"), Deny("GetObject", "bucket/*", when: IsSecret));
        _peer.AfterFind = () => _peer.Show("secret", asKey: "late");

        await ExpectAsync(Missing, Ann, "GET /bucket/late");
    }

    [Fact]
    public async Task The_acl_of_a_peers_version_decides()
    {
        await SetOwnershipAsync();
        await WriteAtPeerAsync("public", PublicRead);
        await WriteAtPeerAsync("private", "x-amz-acl: private");

        await ExpectAsync("200", Anonymous, "GET /bucket/public");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/private");
    }

    [Fact]
    public async Task A_caller_that_may_only_list_is_denied_a_peers_version()
    {
        await WriteAtPeerAsync("far", "a: b");
        Attach(Ann, Allow("ListBucket", "bucket"));

        await ExpectAsync(Denied, Ann, "GET /bucket/far");
        await ExpectAsync(Missing, Ann, "GET /bucket/nowhere");
    }

    [Theory]
    [InlineData("GET /bucket/far?tagging", "200")]
    [InlineData("GET /bucket/far?acl", "200")]
    [InlineData("GET /bucket/far?attributes|x-amz-object-attributes: ETag", "200")]
    [InlineData("DELETE /bucket/far", Waiting)]
    [InlineData("DELETE /bucket/far?tagging", Waiting)]
    [InlineData("PUT /bucket/y|x-amz-copy-source: bucket/far", Waiting)]
    [InlineData("PUT /bucket/y?renameObject|x-amz-rename-source: far", Waiting)]
    [InlineData("PUT /bucket/far|If-Match: \"0\"", Waiting)]
    [InlineData("PUT /bucket/far|If-None-Match: *", Waiting)]
    [InlineData("PUT /bucket/far|x-amz-write-offset-bytes: 0", Waiting)]
    public async Task No_operation_takes_a_peers_object_for_missing(string request, string answer)
    {
        await WriteAtPeerAsync("far", "a: b");
        Attach(Ann, Allow("*", "*"), Deny("*", "bucket/*", when: IsSecret));
        int fetches = _peer.Fetches;

        await ExpectAsync(Denied, Eve, request);
        _peer.Fetches.ShouldBe(fetches);
        await ExpectAsync(answer, Ann, request);
        await ExpectAsync(answer, Owner, request);
    }

    [Fact]
    public async Task A_deletion_without_a_condition_needs_no_content()
    {
        await WriteAtPeerAsync("far", "a: b");
        _peer.TakesRemovals = true;

        await ExpectAsync(Waiting, Owner, "DELETE /bucket/far|x-amz-if-match-size: 1");
        await ExpectAsync("200", Owner, "GET /bucket/far");
        await ExpectAsync("204", Owner, "DELETE /bucket/far");
        await ExpectAsync(Missing, Owner, "GET /bucket/far");
    }

    [Fact]
    public async Task Outdated_rights_admit_only_the_root_key()
    {
        await SetPolicyAsync(Allow("GetObject", "bucket/x", "*"));
        _peer.HasOutdatedRights = true;

        await ExpectAsync(Waiting, Anonymous, "GET /bucket/x");
        await ExpectAsync(Waiting, Ann, "GET /bucket/x");
        await ExpectAsync("200", Owner, "GET /bucket/x");
    }

    [Theory]
    [InlineData("GET /bucket")]
    [InlineData("GET /bucket?list-type=2")]
    [InlineData("GET /bucket?versions")]
    public async Task A_bucket_is_not_listed_during_its_first_copy(string request)
    {
        _peer.IsFirstCopy = true;

        await ExpectAsync(Waiting, Owner, request);
    }

    [Theory]
    [InlineData("PUT /bucket/y")]
    [InlineData("PUT /bucket/x|x-amz-write-offset-bytes: 7")]
    [InlineData("PUT /bucket/y|x-amz-copy-source: bucket/x")]
    [InlineData("PUT /bucket/y?renameObject|x-amz-rename-source: x")]
    [InlineData("POST /bucket/y?uploads")]
    [InlineData("PUT /bucket/y?uploadId=1&partNumber=1")]
    [InlineData("POST /bucket/y?uploadId=1")]
    [InlineData("DELETE /bucket/x")]
    [InlineData("POST /bucket?delete")]
    [InlineData("PUT /bucket/x?tagging")]
    [InlineData("DELETE /bucket/x?tagging")]
    [InlineData("PUT /bucket/x?acl")]
    [InlineData("PUT /bucket/x?retention")]
    [InlineData("PUT /bucket/x?legal-hold")]
    public async Task Only_an_authorized_writer_learns_the_writing_site(string request)
    {
        await SetPolicyAsync(Allow("GetObject", "bucket/x", "*"));
        _peer.WritingSite = "east";

        (await ExpectAsync(Denied, Owner, request)).Text.ShouldContain("Only the site east ");
        (await ExpectAsync(Denied, Eve, request)).Text.ShouldNotContain("site east");
    }

    [Fact]
    public async Task A_writing_site_stops_forms_but_not_reads_aborts_or_settings()
    {
        string upload = await BeginAsync(Owner, "y", "a: b");
        await ExpectAsync("200", Owner, "PUT /other");
        _peer.WritingSite = "east";

        (await PostAsync(Owner, "y")).Text.ShouldContain("Only the site east ");
        await ExpectAsync("200", Owner, "GET /bucket/x");
        await ExpectAsync("200", Owner, "PUT /other/y|x-amz-copy-source: bucket/x");
        await ExpectAsync("204", Owner, $"DELETE {upload}");
        await SetOwnershipAsync();
    }

    private async Task WriteAtPeerAsync(string key, string header)
    {
        await ExpectAsync("200", Owner, $"PUT /bucket/{key}|{header}", "remote");
        await _peer.TakeAsync(World, key, Owner);
    }
}
