using System.Text;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>PutObject with a write offset.</summary>
public sealed class AppendObjectTests : GatewayTest
{
    [Fact]
    public async Task An_object_is_created_and_grows()
    {
        var created = await AppendAsync("one", 0, ("x-amz-meta-a", "1"));
        created.Status.ShouldBe(200, created.ToString());
        var appended = await AppendAsync(" two", 3);
        appended.Status.ShouldBe(200, appended.ToString());
        appended["x-amz-object-size"].ShouldBe("7");
        appended["x-amz-checksum-crc64nvme"].ShouldBe(Crc64("one two"));
        (await AppendAsync(" three", 7)).Status.ShouldBe(200);
        var got = await World.GetAsync("/bucket/log", ("x-amz-checksum-mode", "ENABLED"));
        got.Text.ShouldBe("one two three");
        got["x-amz-meta-a"].ShouldBe("1");
        got["x-amz-checksum-crc64nvme"].ShouldBe(Crc64("one two three"));
        got["ETag"]!.ShouldEndWith("-3\"");
        (await World.QueryAsync("/bucket/log", ("partNumber", "2"))).Text.ShouldBe(" two");
    }

    [Fact]
    public async Task The_offset_is_the_end_of_the_object()
    {
        (await AppendAsync("x", 1)).Code.ShouldBe("InvalidWriteOffset");
        await AppendAsync("one", 0);
        foreach (var offset in new[] { 0, 2, 4 })
        {
            (await AppendAsync("x", offset)).Code.ShouldBe("InvalidWriteOffset");
        }

        (await SendAsync("x", ("x-amz-write-offset-bytes", "-1"))).Code.ShouldBe("InvalidArgument");
        (await World.GetAsync("/bucket/log")).Text.ShouldBe("one");
    }

    [Fact]
    public async Task Somebody_else_was_faster()
    {
        await AppendAsync("one", 0);
        World.Store.BeforeInstall = () => World.Store.ReplaceAsync(new ObjectPath("bucket", "log"u8.ToArray()), "two");
        (await AppendAsync("x", 3)).Code.ShouldBe("InvalidWriteOffset");
        (await World.GetAsync("/bucket/log")).Text.ShouldBe("two");
    }

    [Fact]
    public async Task What_would_be_passed_over_is_refused()
    {
        await AppendAsync("one", 0);
        (await AppendAsync("x", 3, ("x-amz-meta-a", "1"))).Code.ShouldBe("InvalidRequest");
        (await AppendAsync("x", 3, ("If-None-Match", "*"))).Code.ShouldBe("PreconditionFailed");
        (await AppendAsync("x", 3, ("x-amz-checksum-crc32", "AAAAAA=="))).Code.ShouldBe("BadDigest");
        (await World.GetAsync("/bucket/log")).Text.ShouldBe("one");
    }

    private static string Crc64(string text)
    {
        using var hasher = new ChecksumHasher(ChecksumAlgorithm.Crc64Nvme);
        hasher.Append(Encoding.UTF8.GetBytes(text));
        return hasher.GetCurrentValue().Base64;
    }

    private Task<Answer> AppendAsync(string text, long offset, params (string Name, string Value)[] headers) =>
        SendAsync(text, [("x-amz-write-offset-bytes", $"{offset}"), .. headers]);

    private Task<Answer> SendAsync(string text, params (string Name, string Value)[] headers) =>
        World.PutAsync("/bucket/log", text, headers);
}
