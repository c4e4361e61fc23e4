using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway;
using Ambry.Objects;
using Ambry.Tests.Gateway.Encryption;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Sites;

public sealed class PeerReadTests : EncryptionTest
{
    private readonly OnePeer _peer = new();

    private protected override GatewayOptions Options => base.Options with { Sites = _peer };

    [Theory]
    [InlineData("plain")]
    [InlineData("s3")]
    [InlineData("first")]
    [InlineData("c1")]
    public async Task A_miss_is_served_from_a_peer_whole_and_in_ranges(string kind)
    {
        byte[] content = new byte[300_000];
        new Random(42).NextBytes(content);
        var put = await OkAsync(World.SendAsync("PUT", "/bucket/key", headers: Writing(kind), body: content));
        await _peer.TakeAsync(World, "key");

        (await World.GetAsync("/bucket/key", Reading(kind))).Body.ShouldBe(content);
        (await World.GetAsync("/bucket/key", [.. Reading(kind), ("Range", "bytes=70000-199999")])).Body
            .ShouldBe(content[70_000..200_000]);
        (await World.SendAsync("GET", "/bucket/key", [("partNumber", "1")], Reading(kind))).Body.ShouldBe(content);
        (await World.HeadAsync("/bucket/key", Reading(kind)))["ETag"].ShouldBe(put["ETag"]);
        (await World.GetAsync("/bucket/key", [.. Reading(kind), ("If-None-Match", put["ETag"]!)])).Status.ShouldBe(304);
        _peer.Questions.ShouldBe(5);
    }

    [Fact]
    public async Task The_deletion_of_a_version_that_has_not_arrived_is_not_acknowledged()
    {
        await World.EnableVersioningAsync();
        await WriteAsync("key", "plain");
        string id = await _peer.TakeAsync(World, "key");
        byte[] list = Encoding.UTF8.GetBytes(
            $"<Delete><Object><Key>key</Key><VersionId>{id}</VersionId></Object></Delete>");
        (string, string) digest = ("x-amz-checksum-sha256", Convert.ToBase64String(SHA256.HashData(list)));

        (await World.SendAsync("DELETE", "/bucket/key", [("versionId", id)])).Status.ShouldBe(503);
        (await World.SendAsync("DELETE", "/bucket/key", null, [("x-minio-force-delete", "true")])).Status.ShouldBe(503);
        (await World.SendAsync("POST", "/bucket", [("delete", "")], [digest], list)).Text
            .ShouldContain("<Code>ServiceUnavailable</Code>");
    }

    [Fact]
    public async Task A_version_id_must_name_the_peers_version_exactly()
    {
        await World.EnableVersioningAsync();
        await WriteAsync("key", "plain");
        string id = await _peer.TakeAsync(World, "key");
        await World.PutAsync("/bucket/key", "local");
        VersionIds.TryParse(id, out var name).ShouldBeTrue();

        var found = await World.QueryAsync("/bucket/key", ("versionId", id));

        (found.Text, found["x-amz-version-id"]).ShouldBe((Secret, id));
        (await World.QueryAsync("/bucket/key", ("versionId", VersionIds.Format(name.Version.Number!.Value, default))))
            .Code.ShouldBe("NoSuchVersion");
    }

    [Fact]
    public async Task A_local_version_or_delete_marker_asks_no_peer()
    {
        await World.EnableVersioningAsync();
        await WriteAsync("key", "plain");
        await _peer.TakeAsync(World, "key");

        await World.PutAsync("/bucket/key", "local");
        (await World.GetAsync("/bucket/key")).Text.ShouldBe("local");
        await World.SendAsync("DELETE", "/bucket/key");
        (await World.GetAsync("/bucket/key")).Code.ShouldBe("NoSuchKey");

        _peer.Questions.ShouldBe(0);
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("s3")]
    public async Task A_fault_before_the_first_block_is_a_503(string kind)
    {
        await WriteAsync("key", kind);
        await _peer.TakeAsync(World, "key");
        _peer.IsContentLost = true;

        (await World.GetAsync("/bucket/key")).Code.ShouldBe("ServiceUnavailable");
    }
}
