using System.Security.Cryptography;
using System.Text;
using Ambry.S3.Locks;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class ObjectLockTests : LockedBucketTest
{
    private const string Key = "/bucket/k";

    [Theory]
    [InlineData("COMPLIANCE", "COMPLIANCE", "2026-12-01T01:00:00.123456789+01:00", false, 200)]
    [InlineData("COMPLIANCE", "COMPLIANCE", "2026-12-02T00:00:00Z", false, 200)]
    [InlineData("COMPLIANCE", "COMPLIANCE", "2026-12-01T00:00:00.122Z", true, 403)]
    [InlineData("COMPLIANCE", "GOVERNANCE", "2027-01-01T00:00:00Z", true, 403)]
    [InlineData("GOVERNANCE", "GOVERNANCE", "2026-11-30T00:00:00Z", false, 403)]
    [InlineData("GOVERNANCE", "GOVERNANCE", "2026-11-30T00:00:00Z", true, 200)]
    [InlineData("GOVERNANCE", "COMPLIANCE", Until, false, 403)]
    [InlineData("GOVERNANCE", "COMPLIANCE", Until, true, 200)]
    [InlineData("GOVERNANCE", "GOVERNANCE", "2020-01-01T00:00:00Z", true, 400)]
    [InlineData("GOVERNANCE", "governance", Until, true, 400)]
    public async Task A_retention_is_weakened_only_by_a_bypass(
        string from, string to, string until, bool bypasses, int status)
    {
        await PutAsync(Key, Lock(from));
        var body = $"<Retention><Mode>{to}</Mode><RetainUntilDate>{until}</RetainUntilDate></Retention>";

        var set = await World.SendAsync(
            "PUT", Key, [("retention", "")], bypasses ? [Bypass] : [], Encoding.UTF8.GetBytes(body));

        set.Status.ShouldBe(status, set.ToString());
        var read = await World.QueryAsync(Key, ("retention", ""));
        read.Value("Mode").ShouldBe(status == 200 ? to : from);
        LockValues.ParseDate(read.Value("RetainUntilDate"))
            .ShouldBe(LockValues.ParseDate(status == 200 ? until : Until));
    }

    [Fact]
    public async Task A_version_is_free_once_both_its_retention_and_its_hold_have_ended()
    {
        var id = await PutAsync(Key, [.. Lock("COMPLIANCE"), .. Lock("ON")]);
        World.Time.Advance(TimeSpan.FromDays(8));
        (await DeleteAsync(id)).Value("Message")!.ShouldContain("object lock");

        await World.PutDocumentAsync(Key, "legal-hold", "<LegalHold><Status>OFF</Status></LegalHold>");
        (await World.QueryAsync(Key, ("legal-hold", ""))).Value("Status").ShouldBe("OFF");
        (await DeleteAsync(id)).Status.ShouldBe(204);
    }

    [Fact]
    public async Task The_default_applies_to_later_writes_without_a_retention_and_not_to_markers()
    {
        const string Default = "GOVERNANCE 2026-11-25T12:00:00.250Z";
        await PutAsync("/bucket/earlier");
        (await ConfigureAsync("<Mode>GOVERNANCE</Mode><Days>2</Days>")).Status.ShouldBe(200);
        (await World.QueryAsync("/bucket", ("object-lock", ""))).Value("DefaultRetention").ShouldBe("GOVERNANCE2");
        (await World.QueryAsync("/bucket/earlier", ("retention", ""))).Code.ShouldBe("NoSuchObjectLockConfiguration");

        await PutAsync("/bucket/source", [.. Lock("COMPLIANCE"), .. Lock("ON")]);
        ((string, string)[] Headers, string Shown)[] cases = [([], Default), (Lock("ON"), $"{Default} ON"), (Lock(
            "COMPLIANCE"), $"COMPLIANCE {Until}")];
        foreach (var (headers, shown) in cases)
        {
            await ShouldShowAsync(await World.PutAsync(Key, "", headers), shown);
            await ShouldShowAsync(
                await World.PutAsync(Key, "+", [("x-amz-write-offset-bytes", "0"), .. headers]), shown);
            await ShouldShowAsync(
                await World.PutAsync(Key, "", [("x-amz-copy-source", "/bucket/source"), .. headers]), shown);
            var (id, document) = await UploadAsync(Key, headers);
            await ShouldShowAsync(
                await World.SendAsync("POST", Key, [("uploadId", id)], body: Encoding.UTF8.GetBytes(document)), shown);
        }

        var renamed = await World.SendAsync("PUT", Key, [("renameObject", "")], [("x-amz-rename-source", "source")]);
        await ShouldShowAsync(renamed, Default);
        (await DeleteAsync((await World.SendAsync("DELETE", Key))["x-amz-version-id"]!)).Status.ShouldBe(204);

        async Task ShouldShowAsync(Answer written, string shown) =>
            (written.Status, LockOf(await World.HeadAsync(Key))).ShouldBe((200, shown));
    }

    [Fact]
    public async Task Object_lock_can_be_turned_on_later_in_a_versioned_bucket()
    {
        const string Rule = "<Mode>COMPLIANCE</Mode><Years>1</Years>";
        await World.CreateBucketAsync("later");
        await World.PutAsync("/later/k", "old");
        (await World.PutAsync("/later/k", "", Lock("ON"))).Code.ShouldBe("InvalidRequest");
        (await World.QueryAsync("/later", ("object-lock", ""))).Code.ShouldBe("ObjectLockConfigurationNotFoundError");
        (await ConfigureAsync(Rule, "/later")).Code.ShouldBe("InvalidBucketState");

        await World.EnableVersioningAsync("later");
        (await ConfigureAsync(Rule, "/later")).Status.ShouldBe(200);

        (await World.SetVersioningAsync("Suspended", "later")).Code.ShouldBe("InvalidBucketState");
        await World.PutDocumentAsync("/later/k", "legal-hold", "<LegalHold><Status>ON</Status></LegalHold>");
        (await World.SendAsync("DELETE", "/later/k", [("versionId", "null")])).Status.ShouldBe(403);
    }

    [Fact]
    public async Task Bypassing_and_seeing_a_lock_need_their_own_permissions()
    {
        const string Stranger = GatewayWorld.StrangerKey;
        var id = await PutAsync(Key, Lock("GOVERNANCE"));
        var policy = """
            {"Statement": {"Effect": "Allow", "Principal": "*", "Resource": "arn:aws:s3:::bucket/*",
                "Action": ["s3:GetObject", "s3:DeleteObjectVersion"]}}
            """u8.ToArray();
        (await World.SendAsync("PUT", "/bucket", [("policy", "")], body: policy)).Status.ShouldBe(204);

        var read = await World.SendAsync("GET", Key, accessKey: Stranger);
        (read.Text, LockOf(read)).ShouldBe(("content", ""));
        (await World.SendAsync("DELETE", Key, [("versionId", id)], [Bypass], accessKey: Stranger)).Status.ShouldBe(403);
        var bulk = Encoding.UTF8.GetBytes($"<Delete><Object><Key>k</Key><VersionId>{id}</VersionId></Object></Delete>");
        var digest = ("Content-MD5", Convert.ToBase64String(MD5.HashData(bulk)));
        (await World.SendAsync("POST", "/bucket", [("delete", "")], [Bypass, digest], bulk, Stranger)).Code
            .ShouldBe("AccessDenied");
    }

    [Fact]
    public async Task Invalid_locks_are_refused()
    {
        (string Mode, string Until, string Hold)[] locks =
        [
            ("COMPLIANCE", "", ""), ("", Until, ""), ("STRICT", Until, ""), ("", "", "YES"),
            ("COMPLIANCE", "2027-01-01", ""), ("COMPLIANCE", "2027-13-01T00:00:00Z", ""),
            ("COMPLIANCE", "2020-01-01T00:00:00Z", ""), ("COMPLIANCE", "9999-12-31T23:59:59.999999999Z", ""),
        ];
        foreach (var (mode, until, hold) in locks)
        {
            var put = await World.PutAsync(
                Key,
                "",
                (LockValues.ModeHeader, mode),
                (LockValues.UntilHeader, until),
                (LockValues.LegalHoldHeader, hold));
            put.Code.ShouldBe("InvalidArgument", $"{mode} {until} {hold}");
        }

        (await World.SendAsync("PUT", Key, query: Lock("ON"), body: [])).Code.ShouldBe("InvalidArgument");
        (await ConfigureAsync("<Mode>GOVERNANCE</Mode><Days>1</Days><Years>1</Years>")).Code.ShouldBe("MalformedXML");
        (await ConfigureAsync("<Days>1</Days>")).Code.ShouldBe("MalformedXML");
        (await ConfigureAsync("<Mode>GOVERNANCE</Mode><Days>0</Days>")).Code.ShouldBe("InvalidArgument");
        (await ConfigureAsync("<Mode>GOVERNANCE</Mode><Years>101</Years>")).Code.ShouldBe("InvalidArgument");
    }

    private Task<Answer> DeleteAsync(string id) => World.SendAsync("DELETE", Key, [("versionId", id)]);

    private Task<Answer> ConfigureAsync(string rule, string path = "/bucket") => World.PutDocumentAsync(
        path,
        "object-lock",
        "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>"
        + $"<Rule><DefaultRetention>{rule}</DefaultRetention></Rule></ObjectLockConfiguration>");
}
