using System.Text;
using Ambry.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class VeeamObjectsTests : LockedBucketTest
{
    private const string Folder = "/bucket/.system-d26a9498-cb7c-4a87-a44a-8ae204f5ba6c/";

    private static readonly (string, string) Veeam = ("User-Agent", "APN/1.0 Veeam/1.0 Backup/12.0");

    [Fact]
    public async Task Veeam_reads_the_quota_and_its_use()
    {
        await LimitAsync(new Quota(Bytes: 100));
        await PutAsync("/bucket/a");

        var system = await World.GetAsync(Folder + "system.xml", Veeam);
        var capacity = await World.GetAsync(Folder + "capacity.xml", Veeam);
        var head = await World.HeadAsync(Folder + "capacity.xml", Veeam);

        (system.Value("ProtocolVersion"), system.Value("CapacityInfo")).ShouldBe(("\"1.0\"", "true"));
        capacity.Xml.Elements().Select(one => $"{one.Name} {one.Value}")
            .ShouldBe(["Capacity 100", "Available 93", "Used 7"]);
        (head.Status, head["ETag"], head["Content-Length"])
            .ShouldBe((200, capacity["ETag"], $"{capacity.Body.Length}"));
        (await World.QueryAsync("/bucket")).Values("Key").ShouldBe(["a"]);
    }

    [Fact]
    public async Task A_bucket_over_its_quota_has_no_negative_space()
    {
        await PutAsync("/bucket/a");
        await LimitAsync(new Quota(Bytes: 5));

        (await World.GetAsync(Folder + "capacity.xml", Veeam)).Value("Available").ShouldBe("0");
    }

    [Fact]
    public async Task The_objects_do_not_exist_without_a_quota_of_bytes()
    {
        (await World.GetAsync(Folder + "system.xml", Veeam)).Code.ShouldBe("NoSuchKey");
        await LimitAsync(new Quota(Objects: 100));
        (await World.GetAsync(Folder + "capacity.xml", Veeam)).Code.ShouldBe("NoSuchKey");
    }

    [Fact]
    public async Task Other_clients_other_accounts_and_stored_objects_are_as_without_them()
    {
        await LimitAsync(new Quota(Bytes: 100));
        await PutAsync(Folder + "system.xml");

        (await World.GetAsync(Folder + "capacity.xml")).Code.ShouldBe("NoSuchKey");
        (await World.GetAsync(Folder + "other.xml", Veeam)).Code.ShouldBe("NoSuchKey");
        (await World.SendAsync("GET", Folder + "capacity.xml", headers: [Veeam], accessKey: GatewayWorld.StrangerKey))
            .Code.ShouldBe("AccessDenied");
        (await World.GetAsync(Folder + "system.xml", Veeam)).Text.ShouldBe("content");
    }

    [Fact]
    public async Task Another_account_that_may_read_the_bucket_does_not_learn_its_use()
    {
        await LimitAsync(new Quota(Bytes: 100));
        string policy = $$"""
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["s3:GetObject", "s3:ListBucket"],
             "Principal": {"AWS": "{{GatewayWorld.Stranger.AccountId}}"},
             "Resource": ["arn:aws:s3:::bucket", "arn:aws:s3:::bucket/*"]}]}
            """;
        (await World.SendAsync("PUT", "/bucket", [("policy", "")], body: Encoding.UTF8.GetBytes(policy)))
            .Status.ShouldBe(204);

        (await World.SendAsync("GET", Folder + "capacity.xml", headers: [Veeam], accessKey: GatewayWorld.StrangerKey))
            .Code.ShouldBe("NoSuchKey");
    }

    private async Task LimitAsync(Quota quota) => await Shards.Quotas.SetAsync(
        (await Shards.FindBucketAsync("bucket", CancellationToken.None))!, quota, CancellationToken.None);
}
