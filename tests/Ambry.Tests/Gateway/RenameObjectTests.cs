using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class RenameObjectTests : GatewayTest
{
    private const string Source = "x-amz-rename-source";

    [Theory]
    [InlineData("a%20b%2Fc")]
    [InlineData("/bucket/a%20b/c")]
    [InlineData("a b/c")]
    public async Task An_object_gets_another_name(string source)
    {
        var put = await World.PutAsync("/bucket/a b/c", "hello", ("x-amz-meta-a", "1"), ("Content-Type", "text/x"));
        var renamed = await RenameAsync("new", (Source, source));
        renamed.Status.ShouldBe(200, renamed.ToString());
        renamed.Body.ShouldBeEmpty();
        (await World.HeadAsync("/bucket/a b/c")).Status.ShouldBe(404);
        var got = await World.GetAsync("/bucket/new");
        got.Text.ShouldBe("hello");
        got["ETag"].ShouldBe(put["ETag"]);
        got["x-amz-meta-a"].ShouldBe("1");
        got["Content-Type"].ShouldBe("text/x");
    }

    [Fact]
    public async Task Conditions_guard_both_names()
    {
        var tag = (await World.PutAsync("/bucket/old", "1"))["ETag"]!;
        await World.PutAsync("/bucket/new", "2");
        (await RenameAsync("new", (Source, "old"), ("If-None-Match", "*"))).Code.ShouldBe("PreconditionFailed");
        (await RenameAsync("new", (Source, "old"), ("If-Match", tag))).Code.ShouldBe("PreconditionFailed");
        (await RenameAsync("free", (Source, "old"), ("If-Match", tag))).Code.ShouldBe("PreconditionFailed");
        (await RenameAsync("free", (Source, "old"), ("x-amz-rename-source-if-match", "\"x\""))).Code
            .ShouldBe("PreconditionFailed");
        (await RenameAsync("free", (Source, "old"), ("x-amz-rename-source-if-none-match", tag))).Code
            .ShouldBe("PreconditionFailed");
        (await World.GetAsync("/bucket/old")).Text.ShouldBe("1");
        (await RenameAsync("free", (Source, "old"), ("If-None-Match", "*"), ("x-amz-rename-source-if-match", tag)))
            .Status.ShouldBe(200);
        (await World.GetAsync("/bucket/free")).Text.ShouldBe("1");
    }

    [Fact]
    public async Task A_request_sent_again_is_answered_again()
    {
        await World.PutAsync("/bucket/old", "1");
        (await RenameAsync("new", (Source, "old"), ("x-amz-client-token", "t"))).Status.ShouldBe(200);
        (await RenameAsync("new", (Source, "old"), ("x-amz-client-token", "t"))).Status.ShouldBe(200);
        (await RenameAsync("new", (Source, "other"), ("x-amz-client-token", "t"))).Code
            .ShouldBe("IdempotencyParameterMismatch");
        (await RenameAsync("new", (Source, "old"), ("x-amz-client-token", "u"))).Code.ShouldBe("NoSuchKey");
        (await RenameAsync("new", (Source, "old"), ("x-amz-client-token", new string('t', 65)))).Code
            .ShouldBe("InvalidArgument");
    }

    [Fact]
    public async Task What_cannot_be_renamed_is_told()
    {
        await World.PutAsync("/bucket/old", "1");
        (await RenameAsync("new", (Source, "absent"))).Value("Key").ShouldBe("absent");
        (await RenameAsync("new")).Code.ShouldBe("InvalidArgument");
        (await RenameAsync("old", (Source, "old"))).Code.ShouldBe("InvalidRequest");
        (await World.SendAsync("PUT", "/bucket/new", headers: [(Source, "old")])).Code.ShouldBe("InvalidRequest");
        (await World.GetAsync("/bucket/old")).Text.ShouldBe("1");
    }

    private Task<Answer> RenameAsync(string key, params (string Name, string Value)[] headers) =>
        World.SendAsync("PUT", $"/bucket/{key}", [("renameObject", "")], headers);
}
