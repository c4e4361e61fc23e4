using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class RetentionDuringUploadTests : LockedBucketTest
{
    [Theory]
    [InlineData("x-amz-meta-a", "b", false)]
    [InlineData("x-amz-meta-a", "b", true)]
    [InlineData("x-amz-write-offset-bytes", "7", false)]
    public async Task A_write_gets_the_default_that_holds_when_its_body_ends(string name, string value, bool hadDefault)
    {
        await PutAsync("/bucket/key");
        if (hadDefault)
        {
            await SetDefaultAsync("GOVERNANCE");
        }

        World.Store.BeforeInstall = () => SetDefaultAsync("COMPLIANCE");
        var version = await PutAsync("/bucket/key", (name, value));

        LockOf(await World.HeadAsync("/bucket/key")).ShouldStartWith("COMPLIANCE");
        (await World.SendAsync("DELETE", "/bucket/key", [("versionId", version)], [Bypass])).Status.ShouldBe(403);
    }

    [Theory]
    [InlineData("x-amz-meta-a", "b")]
    [InlineData("x-amz-write-offset-bytes", "1")]
    public async Task The_answer_names_the_version_once_versioning_is_on(string name, string value)
    {
        await World.CreateBucketAsync("plain");
        await World.PutAsync("/plain/key", "a");
        World.Store.BeforeInstall = () => World.EnableVersioningAsync("plain");

        var version = await PutAsync("/plain/key", (name, value));

        version.ShouldNotBe("null");
        (await World.HeadAsync("/plain/key"))["x-amz-version-id"].ShouldBe(version);
    }

    private async Task SetDefaultAsync(string mode)
    {
        World.Store.BeforeInstall = null;
        var set = await World.PutDocumentAsync(
            "/bucket",
            "object-lock",
            "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention>"
            + $"<Mode>{mode}</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>");
        set.Status.ShouldBe(200);
    }
}
