using System.Net;
using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway;
using Ambry.Objects;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

public sealed class BucketPolicyTests : AccessTest
{
    private const string Put = "PUT /bucket?policy";
    private const string Malformed = "400 MalformedPolicy";

    private protected override GatewayOptions Options => new() { TrustedProxies = [IPNetwork.Parse("127.0.0.0/8")] };

    [Fact]
    public async Task A_policy_is_returned_as_sent_and_applies_until_it_is_deleted()
    {
        var text = "\r\n" + Document(Allow("GetObject", "bucket/x bucket/é", "*")).Replace(",", ",\r\n\t");
        await ExpectAsync("204", Owner, Put, "\uFEFF" + text);
        var stored = await SendAsync(Owner, "GET /bucket?policy");
        (stored.Text, stored["Content-Type"]).ShouldBe((text, "application/json"));
        (await SendAsync(Owner, "GET /bucket?policyStatus")).Value("IsPublic").ShouldBe("true");
        (await SendAsync(Anonymous, "GET /bucket/x")).Text.ShouldBe("content");

        await ExpectAsync("204", Owner, "DELETE /bucket?policy");
        await ExpectAsync(Denied, Anonymous, "GET /bucket/x");
        await ExpectAsync("404 NoSuchBucketPolicy", Owner, "GET /bucket?policy");
        await ExpectAsync("404 NoSuchBucketPolicy", Owner, "GET /bucket?policyStatus");
    }

    [Fact]
    public async Task Bad_documents_are_malformed_policies()
    {
        await ExpectAsync(Malformed, Owner, Put);
        await ExpectAsync(Malformed, Owner, Put, new string('[', 10_000));
        await ExpectAsync(Malformed, Owner, Put, Document(Allow("*", "bucket", "123456789012")));
        var large = await ExpectAsync(
            Malformed, Owner, Put, Document(Allow("*", "bucket/" + new string('a', 21_000), "*")));
        large.Text.ShouldContain("20480 bytes");
        var unknown = await ExpectAsync(Malformed, Owner, Put, Document(Allow("*", "bucket", AnnArn + "<b>")));
        unknown.Value("Detail").ShouldBe(AnnArn + "<b>");
    }

    [Fact]
    public async Task A_new_user_with_an_old_name_inherits_no_grant()
    {
        await SetPolicyAsync(Allow("GetObject", "bucket/*", AnnArn));
        await ExpectAsync("200", Ann, "GET /bucket/x");
        World.Callers[Ann] = World.Callers[Ann] with { UniqueId = "AIDANEW" };
        await ExpectAsync(Denied, Ann, "GET /bucket/x");
    }

    [Fact]
    public async Task A_user_must_confirm_locking_itself_out()
    {
        Attach(Ann, Allow("*", "*"));
        var policy = Document(Deny("*", "bucket", "*"));
        await ExpectAsync(Denied, Ann, Put, policy);
        await ExpectAsync("204", Ann, Put + "|x-amz-confirm-remove-self-bucket-access: true", policy);
        await ExpectAsync(Denied, Ann, "DELETE /bucket?policy");
    }

    [Fact]
    public async Task An_unreadable_policy_denies_everything_but_its_repair()
    {
        await World.Store.Objects.SetBucketSettingAsync("bucket", BucketSettingNames.Policy, "?"u8.ToArray(), default);
        await ExpectAsync(Denied, Owner, "GET /bucket/x");
        await ExpectAsync("204", Owner, "DELETE /bucket?policy");
        await ExpectAsync("200", Owner, "GET /bucket/x");
    }

    [Fact]
    public async Task A_policy_that_cannot_be_fetched_is_not_skipped()
    {
        await SetPolicyAsync(Deny("GetObject", "bucket/*", "*"));
        ((FaultyObjectStore)World.Store.Objects).AreSettingsUnavailable = true;
        await ExpectAsync("503 ServiceUnavailable", Owner, "GET /bucket/x");
    }

    [Fact]
    public async Task Only_the_owning_account_learns_the_cause_of_a_denial()
    {
        await SetPolicyAsync(Deny("PutObject", "bucket/*", "*"));
        (await SendAsync(Ann, "GET /bucket/<x>")).Value("Message").ShouldBe(
            $"User: {AnnArn} is not authorized to perform: s3:GetObject on resource: \"arn:aws:s3:::bucket/<x>\" "
            + "because no identity-based policy allows the s3:GetObject action");
        (await SendAsync(Ann, "PUT /bucket/x")).Value("Message")
            .ShouldEndWith("with an explicit deny in a resource-based policy");
        (await SendAsync(Eve, "PUT /bucket/x")).Value("Message").ShouldBe("Access Denied");
        (await SendAsync(Anonymous, "PUT /bucket/x")).Value("Message").ShouldBe("Access Denied");
    }

    [Fact]
    public async Task Each_key_of_a_bulk_delete_is_decided_alone()
    {
        Attach(Ann, Allow("DeleteObject", "bucket/ann/*"));
        var answer = await SendAsync(
            Ann,
            "POST /bucket?delete",
            "<Delete><Object><Key>ann/a</Key></Object><Object><Key>x</Key></Object>"
            + "<Object><Key>ann/b</Key><VersionId>null</VersionId></Object></Delete>");
        answer.Values("Deleted").ShouldBe(["ann/a"]);
        answer.Values("Code").ShouldBe(["AccessDenied", "AccessDenied"]);
        await ExpectAsync("200", Owner, "GET /bucket/x");
    }

    [Fact]
    public async Task A_form_is_decided_by_its_fields()
    {
        await SetPolicyAsync(Allow("PutObject", "bucket/in/*", "*"));
        Show(await PostAsync(Anonymous, "in/a")).ShouldBe("204");
        Show(await PostAsync(Anonymous, "x")).ShouldBe(Denied);
        Show(await PostAsync(Ann, "in/a", ("acl", "public-read"))).ShouldBe(Denied);
        Show(await PostAsync(Ann, "in/a", ("tagging", Tags("yes")))).ShouldBe(Denied);
    }

    [Fact]
    public async Task A_presigned_url_follows_the_policy_at_the_time_of_use()
    {
        var url = GatewayWorld.Head(Signer(Owner).Presign("GET", "/bucket/x", 3600), null);
        await SetPolicyAsync(Deny("*", "bucket/*", "*", "'NumericGreaterThan':{'s3:signatureAge':60000}"));
        Show(await RawClient.SendAsync(World.Address, url, null)).ShouldBe("200");
        World.Time.Advance(TimeSpan.FromMinutes(2));
        Show(await RawClient.SendAsync(World.Address, url, null)).ShouldBe(Denied);
    }

    [Fact]
    public async Task A_url_of_version_2_is_older_than_any_limit()
    {
        var expires = World.Time.GetUtcNow().AddHours(1).ToUnixTimeSeconds();
        var signature = Convert.ToBase64String(CryptographicOperations.HmacData(
            HashAlgorithmName.SHA1,
            Encoding.UTF8.GetBytes(GatewayWorld.Secret),
            Encoding.UTF8.GetBytes($"GET\n\n\n{expires}\n/bucket/x")));
        var url = Encoding.UTF8.GetBytes(
            $"GET /bucket/x?AWSAccessKeyId={Owner}&Expires={expires}&Signature={Uri.EscapeDataString(signature)} "
            + $"HTTP/1.1\r\nHost: {World.Address}\r\n\r\n");
        Show(await RawClient.SendAsync(World.Address, url, null)).ShouldBe("200");
        await SetPolicyAsync(Deny("*", "bucket/*", "*", "'NumericGreaterThan':{'s3:signatureAge':604800000}"));
        Show(await RawClient.SendAsync(World.Address, url, null)).ShouldBe(Denied);
        await ExpectAsync("200", Owner, "GET /bucket/x");
    }

    [Fact]
    public async Task A_renamed_user_stays_denied()
    {
        Attach(Ann, Allow("*", "*"));
        await SetPolicyAsync(Deny("GetObject", "bucket/*", AnnArn));
        World.Callers[Ann] = World.Callers[Ann] with { Name = "anna", Arn = AnnArn + "a" };
        await ExpectAsync(Denied, Ann, "GET /bucket/x");
        await ExpectAsync("200", Owner, "GET /bucket/x");
    }

    [Fact]
    public async Task An_append_needs_the_right_to_set_the_tags_that_it_keeps()
    {
        const string Append = "PUT /bucket/y|x-amz-write-offset-bytes: 1";
        await ExpectAsync("200", Owner, "PUT /bucket/y|x-amz-tagging: scan=clean", "a");
        Attach(Ann, Allow("GetObject PutObject", "bucket/*"));
        await ExpectAsync(Denied, Ann, Append, "b");
        Attach(Ann, Allow("GetObject PutObject PutObjectTagging", "bucket/*"));
        await ExpectAsync("200", Ann, Append, "b");
    }

    [Fact]
    public async Task A_tag_in_another_case_does_not_hide_an_inherited_tag()
    {
        Attach(Ann, Allow("*", "bucket/*", when: "'StringEqualsIfExists':{'s3:RequestObjectTag/zone':'inner'}"));
        await ExpectAsync("200", Owner, "PUT /bucket/x|x-amz-tagging: zone=public&ZONE=inner");
        await ExpectAsync(Denied, Ann, "PUT /bucket/y|x-amz-copy-source: bucket/x");
        await ExpectAsync(Denied, Ann, "PUT /bucket/y?renameObject|x-amz-rename-source: x");
        await ExpectAsync("200", Owner, "PUT /bucket/x|x-amz-tagging: zone=inner");
        await ExpectAsync("200", Ann, "PUT /bucket/y|x-amz-copy-source: bucket/x");
    }

    [Fact]
    public async Task A_form_dated_in_the_future_does_not_pass_a_limit_on_its_age()
    {
        await SetPolicyAsync(Deny("*", "bucket/*", "*", "'NumericGreaterThan':{'s3:signatureAge':60000}"));
        Show(await PostAsync(Owner, "y")).ShouldBe("204");
        SigningTime = World.Time.GetUtcNow().AddDays(30);
        Show(await PostAsync(Owner, "y")).ShouldBe(Denied);
    }

    [Fact]
    public async Task Existing_tags_decide_reads_copies_and_renames()
    {
        Attach(Ann, Allow("*", "*"));
        await SetPolicyAsync(Deny("GetObject", "bucket/*", "*", "'StringEquals':{'s3:ExistingObjectTag/open':'no'}"));
        await ExpectAsync("200", Ann, "GET /bucket/x");
        await ExpectAsync("200", Owner, "PUT /bucket/x?tagging", Tags("no"));
        await ExpectAsync(Denied, Ann, "GET /bucket/x");
        await ExpectAsync(Denied, Ann, "PUT /bucket/y|x-amz-copy-source: bucket/x");
        await ExpectAsync(Denied, Ann, "PUT /bucket/y?renameObject|x-amz-rename-source: x");
        World.Store.Fault = ObjectError.Unavailable;
        await ExpectAsync("503 ServiceUnavailable", Ann, "GET /bucket/x");
    }

    [Fact]
    public async Task Requested_tags_count_from_headers_documents_forms_and_copy_sources()
    {
        Attach(
            Ann,
            Allow("Get* PutObject", "bucket/*"),
            Allow("PutObjectTagging", "bucket/*", when: "'StringEquals':{'s3:RequestObjectTag/open':'no'}"));
        foreach (var (value, expected) in new[] { ("no", "200"), ("yes", Denied) })
        {
            await ExpectAsync(expected, Ann, $"PUT /bucket/y|x-amz-tagging: open={value}");
            await ExpectAsync(expected, Ann, "PUT /bucket/y?tagging|x-amz-tagging: open=no", Tags(value));
            var posted = await PostAsync(Ann, "y", ("tagging", Tags(value)), ("success_action_status", "200"));
            Show(posted).ShouldBe(expected);
            await ExpectAsync("200", Owner, "PUT /bucket/x?tagging", Tags(value));
            await ExpectAsync(expected, Ann, "PUT /bucket/y|x-amz-copy-source: bucket/x");
        }
    }

    [Fact]
    public async Task Tags_stay_hidden_without_the_right_to_read_them()
    {
        Attach(Ann, Allow("GetObject Put*", "bucket/*"));
        await ExpectAsync("200", Owner, "PUT /bucket/x?tagging", Tags("no"));
        (await ExpectAsync("200", Ann, "GET /bucket/x"))["x-amz-tagging-count"].ShouldBeNull();
        await ExpectAsync(Denied, Ann, "PUT /bucket/y|x-amz-copy-source: bucket/x");
        await ExpectAsync("200", Ann, "PUT /bucket/y|x-amz-copy-source: bucket/x|x-amz-tagging-directive: REPLACE");
    }

    [Fact]
    public async Task A_required_attribute_is_checked_when_an_upload_is_created()
    {
        await SetPolicyAsync(Deny("PutObject", "bucket/*", "*", "'Null':{'s3:x-amz-storage-class':true}"));
        await ExpectAsync(Denied, Owner, "POST /bucket/y?uploads");
        var upload = await ExpectAsync("200", Owner, "POST /bucket/y?uploads|x-amz-storage-class: STANDARD");
        await ExpectAsync("200", Owner, $"PUT /bucket/y?partNumber=1&uploadId={upload.Value("UploadId")}", "part");
    }

    [Fact]
    public async Task Retention_is_limited_in_headers_and_documents_and_its_bypass_needs_a_right()
    {
        const string Bypass = "x-amz-bypass-governance-retention: true";
        const string Short = "'NumericLessThanEquals':{'s3:object-lock-remaining-retention-days':30}";
        await ExpectAsync("200", Owner, "PUT /locked|x-amz-bucket-object-lock-enabled: true");
        Attach(Ann, Allow("PutObject Delete*", "locked/*"), Allow("PutObjectRetention", "locked/*", when: Short));
        foreach (var (until, expected) in new[] { ("2026-12-01T00:00:00Z", "200"), ("2027-01-01T00:00:00Z", Denied) })
        {
            var headers = $"x-amz-object-lock-mode: GOVERNANCE|x-amz-object-lock-retain-until-date: {until}";
            var document = $"<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>{until}</RetainUntilDate></Retention>";
            await ExpectAsync(expected, Ann, $"PUT /locked/x|{headers}");
            await ExpectAsync(expected, Ann, "PUT /locked/x?retention", document);
        }

        var id = (await SendAsync(Owner, "HEAD /locked/x"))["x-amz-version-id"];
        var keys = $"<Delete><Object><Key>x</Key><VersionId>{id}</VersionId></Object></Delete>";
        await ExpectAsync(Denied, Ann, $"DELETE /locked/x?versionId={id}|{Bypass}");
        await ExpectAsync("200 AccessDenied", Ann, $"POST /locked?delete|{Bypass}", keys);
        await ExpectAsync("200", Owner, $"POST /locked?delete|{Bypass}", keys);
    }

    [Fact]
    public async Task A_trusted_proxy_reports_the_client()
    {
        await SetPolicyAsync(Allow(
            "GetObject",
                "bucket/*", "*", "'IpAddress':{'aws:SourceIp':'10.0.0.0/8'},'Bool':{'aws:SecureTransport':true}"));
        (string For, string Proto, string Expected)[] cases =
        [
            ("10.0.0.1", "https", "200"),
            ("192.168.1.1, 10.0.0.1:443, 127.0.0.2", "HTTPS", "200"),
            ("10.0.0.1, 192.168.1.1", "https", Denied),
            ("10.0.0.1, unknown", "https", Denied),
            ("10.0.0.1", "https, http", Denied),
            ("10.0.0.1", "", Denied),
        ];
        foreach (var (hops, proto, expected) in cases)
        {
            await ExpectAsync(expected, Anonymous, $"GET /bucket/x|X-Forwarded-For: {hops}|X-Forwarded-Proto: {proto}");
        }
    }

    private static string Tags(string open) =>
        $"<Tagging><TagSet><Tag><Key>open</Key><Value>{open}</Value></Tag></TagSet></Tagging>";
}
