using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Metadata;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>?undo and its rights. The root has deleted "a/1", "a/2" and "b".</summary>
public sealed class UndoRequestTests : GatewayTest
{
    private const string Everything = """ "Effect": "Allow", "Action": ["s3:*", "undo:*"], "Resource": "*" """;

    private readonly InMemoryMetadataStore _shards = InMemoryMetadataStore.Create(
        new MetadataOptions { ShardCount = 3 }, time: new FakeTimeProvider(GatewayWorld.Start));

    private protected override IMetadataStore Shards => _shards;

    [Fact]
    public async Task A_restore_since_a_listing_leaves_out_earlier_deletions_of_the_same_second()
    {
        World.Time.Advance(TimeSpan.FromMilliseconds(5));
        string now = (await AskAsync("GET", "max-keys=0")).Value("Now")!;

        (await AskAsync("POST", $"since={now}")).Value("Count").ShouldBe("0");
    }

    [Fact]
    public async Task Deleted_objects_are_listed_in_pages_restored_and_erased()
    {
        var first = await AskAsync("GET", "max-keys=2");
        var second = await AskAsync("GET", $"marker={first.Value("NextMarker")}");
        first.Values("DeletedBy").ShouldBe(["root", "root"]);
        (second.Value("Key"), second.Value("NextMarker"), second.Value("Current")).ShouldBe(("b", null, "Absent"));

        (await AskAsync("DELETE", "key=a")).Value("Count").ShouldBe("0");
        (await AskAsync("DELETE", "key=a/1")).Value("Count").ShouldBe("1");
        (await AskAsync("POST", "prefix=a")).Value("Count").ShouldBe("1");
        await World.PutAsync("/bucket/b", "newer");
        (await AskAsync("POST", $"key=b&id={second.Value("Id")}")).Value("Count").ShouldBe("1");

        (await World.GetAsync("/bucket")).Values("Key").ShouldBe(["a/2", "b"]);
        var restored = await World.GetAsync("/bucket/b");
        (restored.Text, restored["x-amz-tagging-count"]).ShouldBe(("b", "1"));
        (await AskAsync("GET", "key=b")).Values("Current").ShouldBe(["Other", "Same"]);
    }

    [Theory]
    [InlineData(""" "Action": "*" """, "403 403 403")]
    [InlineData(""" "Action": ["s3:*", "*:*", "u*:*"] """, "403 403 403")]
    [InlineData(""" "NotAction": "undo:Erase" """, "403 403 403")]
    [InlineData(""" "Action": ["*", "undo:List"] """, "200 403 403")]
    [InlineData(""" "Action": "undo:*" """, "403 403 403")]
    [InlineData(""" "Action": ["s3:*", "undo:*"] """, "200 200 200")]
    public async Task Only_a_policy_that_spells_the_prefix_grants_an_action(string actions, string statuses)
    {
        AddUser(isMinio: false, $""" "Effect": "Allow", "Resource": "*", {actions} """);

        (await AskAllAsync("user")).ShouldBe(statuses);
    }

    [Theory]
    [InlineData("s3:*", "403 403 403")]
    [InlineData("undo:Restore", "403 200 403")]
    public async Task A_policy_of_minio_spells_it_too(string action, string statuses)
    {
        AddUser(true, $""" "Effect": "Allow", "Resource": "arn:aws:s3:::bucket/*", "Action": ["*", "{action}"] """);

        (await AskAllAsync("user")).ShouldBe(statuses);
    }

    [Theory]
    [InlineData("POST", "s3:GetObject", "s3:ExistingObjectTag/name")]
    [InlineData("POST", "s3:PutObject", "s3:RequestObjectTag/name")]
    [InlineData("POST", "s3:PutObjectTagging", "s3:RequestObjectTag/name")]
    [InlineData("DELETE", "s3:DeleteObject", null)]
    public async Task Each_key_needs_the_rights_of_a_copy_or_a_deletion(string method, string action, string? tag)
    {
        string where = tag is null
            ? """ "Resource": "arn:aws:s3:::bucket/b" """
            : $$""" "Resource": "*", "Condition": {"StringEquals": {"{{tag}}": "b"} } """;
        AddUser(isMinio: false, Everything, $""" "Effect": "Deny", "Action": "{action}", {where} """);

        var answer = await AskAsync(method, "", "user");

        (answer.Value("Count"), answer.Value("Key")).ShouldBe(("2", "b"));
    }

    [Theory]
    [InlineData("", "3", null)]
    [InlineData("acls=true", "2", "b")]
    public async Task Acls_need_the_right_to_set_them_for_each_key(string query, string count, string? failed)
    {
        AddUser(
            isMinio: false,
            Everything,
            """ "Effect": "Deny", "Action": "s3:PutObjectAcl", "Resource": "arn:aws:s3:::bucket/b" """);

        var answer = await AskAsync("POST", query, "user");

        (answer.Value("Count"), answer.Value("Key")).ShouldBe((count, failed));
    }

    [Fact]
    public async Task An_erasure_leaves_the_marker_above_a_version_that_it_may_not_erase()
    {
        AddUser(isMinio: false, Everything, """ "Effect": "Deny", "Action": "s3:DeleteObject", "Resource": "*" """);
        var enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"u8.ToArray();
        (await World.SendAsync("PUT", "/bucket", [("versioning", "")], body: enabled)).Status.ShouldBe(200);
        string marker = (await World.SendAsync("DELETE", "/bucket/b"))["x-amz-version-id"]!;
        await World.SendAsync("DELETE", "/bucket/b", [("versionId", marker)]);

        (await AskAsync("DELETE", "key=b", "user")).Value("Count").ShouldBe("0");

        await AskAsync("POST", "key=b");
        (await World.QueryAsync("/bucket", ("versions", ""))).Values("VersionId").ShouldBe([marker, "null"], true);
    }

    [Fact]
    public async Task A_bucket_policy_grants_undo_only_within_the_owners_account()
    {
        AddUser(isMinio: false, """ "Effect": "Deny", "Action": "*:Erase", "Resource": "*" """);
        byte[] policy = Encoding.UTF8.GetBytes("""
            {"Statement": {"Effect": "Allow", "Principal": "*", "Action": ["s3:*", "undo:*"],
             "Resource": "arn:aws:s3:::bucket*"}}
            """);
        (await World.SendAsync("PUT", "/bucket", [("policy", "")], body: policy)).Status.ShouldBe(204);

        (await AskAllAsync("user")).ShouldBe("200 200 403");
        (await AskAllAsync(GatewayWorld.StrangerKey)).ShouldBe("403 403 403");
    }

    [Theory]
    [InlineData("GET", "marker=!")]
    [InlineData("GET", "since=soon")]
    [InlineData("POST", "id=1")]
    [InlineData("POST", "acls=yes")]
    [InlineData("POST", "at=2020-01-01")]
    [InlineData("POST", "at=2090-01-01")]
    [InlineData("DELETE", "key=a&prefix=b")]
    [InlineData("DELETE", "since=2020-01-01")]
    public async Task A_wrong_parameter_is_refused(string method, string query) =>
        (await AskAsync(method, query)).Code.ShouldBe("InvalidArgument");

    [Fact]
    public async Task A_read_with_such_a_parameter_is_answered_as_before()
    {
        await World.PutAsync("/bucket/live", "text");

        (await World.QueryAsync("/bucket/live", ("undo", ""))).Text.ShouldBe("text");
        (await World.QueryAsync("/bucket", ("undo", "1"))).Values("Key").ShouldBe(["live"]);
    }

    private protected override async Task PrepareAsync()
    {
        await _shards.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        await World.CreateBucketAsync();
        foreach (string key in (string[])["a/1", "a/2", "b"])
        {
            await World.PutAsync($"/bucket/{key}", key, ("x-amz-tagging", $"name={key[0]}"));
            await World.SendAsync("DELETE", $"/bucket/{key}");
        }
    }

    private void AddUser(bool isMinio, params string[] statements)
    {
        string text = $$"""{"Statement": [{ {{string.Join("}, {", statements)}} }]}""";
        Policy? policy;
        bool isValid = isMinio
            ? Policy.TryParseMinio(text, out policy, out _)
            : Policy.TryParse(text, PolicyKind.Identity, out policy, out _);
        isValid.ShouldBeTrue();
        var root = World.Callers[GatewayWorld.AccessKey];
        World.Callers["user"] = new(PrincipalKind.User, root.Account, "user")
        {
            AccountNumber = root.AccountNumber,
            Policies = [new("own", policy!)],
        };
    }

    private async Task<string> AskAllAsync(string key) => $"{(await AskAsync("GET", "", key)).Status} "
        + $"{(await AskAsync("POST", "", key)).Status} {(await AskAsync("DELETE", "", key)).Status}";

    private Task<Answer> AskAsync(string method, string query, string key = GatewayWorld.AccessKey) => World.SendAsync(
        method,
        "/bucket",
        [.. $"undo=&{query}".TrimEnd('&').Split('&').Select(pair => (pair.Split('=')[0], pair.Split('=')[1]))],
        accessKey: key);
}
