using System.Globalization;
using System.Text;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Admin;

/// <summary>A restore gives the earlier state, names what it leaves out, and publishes nothing.</summary>
public sealed class UndoRestoreTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    private const string Versioning = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";

    private const string Restriction = "<PublicAccessBlockConfiguration><RestrictPublicBuckets>true"
        + "</RestrictPublicBuckets></PublicAccessBlockConfiguration>";

    private const string Ownership =
        "<OwnershipControls><Rule><ObjectOwnership>ObjectWriter</ObjectOwnership></Rule></OwnershipControls>";

    private const string Lifecycle = "<LifecycleConfiguration><Rule><ID>old</ID><Filter/><Status>Enabled</Status>"
        + "<Expiration><Days>30</Days></Expiration></Rule></LifecycleConfiguration>";

    [Theory]
    [InlineData(true, true, "", 0)]
    [InlineData(true, false, "", 0)]
    [InlineData(false, false, "", 0)]
    [InlineData(true, false, " --since 1h", 1)]
    [InlineData(false, false, " --since 1h", 1)]
    public async Task A_restored_public_bucket_does_not_show_an_object_that_was_deleted_before(
        bool isVersioned, bool wasPublic, string flags, int exit)
    {
        await (isVersioned ? SetAsync("versioning", Versioning) : Task.CompletedTask);
        await (wasPublic ? PublishAsync() : Task.CompletedTask);
        await WriteAsync("open", "secret");
        await DeleteAsync("secret");
        await PublishAsync();
        await PublishAsync();
        var before = await ListVersionsAsync("Key");
        await DeleteBucketAsync();

        (await ControlAsync($"undo restore-bucket {Bucket}{flags}", exit)).ShouldContain("left 'secret'");

        (await ReadAsStrangerAsync("open"), await ReadAsStrangerAsync("secret")).ShouldBe((200, 404));
        (await ListVersionsAsync("Key")).ShouldBe(before);
    }

    [Fact]
    public async Task A_restored_bucket_has_its_quota_and_its_disabled_lifecycle_rules()
    {
        await SetAsync("lifecycle", Lifecycle);
        await WriteAsync("key");
        await ControlAsync($"quota set --bucket {Bucket} --objects 1", 0);
        await DeleteBucketAsync();

        (await ControlAsync($"undo restore-bucket {Bucket}", 0)).ShouldContain("lifecycle rule 'old'");

        var rules = await Client.SendAsync("GET", $"/{Bucket}", [("lifecycle", "")]);
        (rules.Element("Status"), rules.Element("Days")).ShouldBe(("Disabled", "30"));
        (await GetAsync("key")).Status.ShouldBe(200);
        (await PutAsync("other", [1])).Status.ShouldNotBe(200);
    }

    [Fact]
    public async Task Removed_noncurrent_versions_return_with_their_ids()
    {
        await SetAsync("versioning", Versioning);
        await WriteAsync("key", "key", "key");
        var before = await ListVersionsAsync("VersionId");
        foreach (string id in before.Skip(1))
        {
            await Client.SendAsync("DELETE", $"/{Bucket}/key", [("versionId", id)]);
        }

        (await ControlAsync($"undo restore {Bucket} --since 1h", 0)).ShouldContain("restored 1");

        (await ListVersionsAsync("VersionId")).ShouldBe(before);
    }

    [Fact]
    public async Task A_bucket_that_was_created_again_names_the_deleted_one()
    {
        await WriteAsync("key");
        await DeleteBucketAsync();
        await Fixture.S3.PutBucketAsync(Bucket);
        await WriteAsync("new");
        await DeleteAsync("new");

        string listed = await ControlAsync($"undo list {Bucket}", 0);
        string earlier = listed[listed.IndexOf($"{Bucket}@", StringComparison.Ordinal)..].Split('`')[0];
        (await ControlAsync($"undo restore {Bucket} --since 1h", 1)).ShouldContain($"{earlier} --to {Bucket}");

        await ControlAsync($"undo restore {earlier} --to {Bucket}", 0);
        await ControlAsync($"undo restore {Bucket} --since 1h", 0);
        (await KeysAsync()).ShouldBe(["key", "new"]);
    }

    [Fact]
    public async Task Keys_that_were_written_again_are_named()
    {
        await WriteAsync("twice", "overwritten", "overwritten", "back");
        await DeleteAsync("twice");
        await DeleteAsync("back");
        await WriteAsync("twice", "twice");

        string output = await ControlAsync($"undo restore {Bucket} --since 1h", 0);

        output.ShouldContain("skipped 'twice': it has a newer version");
        output.ShouldContain("left 'overwritten'");
    }

    [Fact]
    public async Task A_moment_returns_although_versioning_was_enabled_after_the_accident()
    {
        await PutAsync("key", "good"u8.ToArray());
        string moment = await NowAsync();
        await PutAsync("key", "bad"u8.ToArray());
        await WriteAsync("new");
        await SetAsync("versioning", Versioning);

        (await ControlAsync($"undo restore {Bucket} --at {moment}", 0)).ShouldContain("left 'new'");

        (await GetAsync("key")).Text.ShouldBe("good");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_acl_is_named_and_returns_on_request(bool isVersioned)
    {
        await (isVersioned ? SetAsync("versioning", Versioning) : Task.CompletedTask);
        await SetAsync("ownershipControls", Ownership);
        (await PutAsync("key", [1], ("x-amz-acl", "public-read"))).Status.ShouldBe(200);
        await EmptyAsync();

        (await ControlAsync($"undo restore {Bucket}", 0)).ShouldContain("left 'key': its ACL");
        (await ReadAsStrangerAsync("key")).ShouldBe(403);

        (await ControlAsync($"undo restore {Bucket} --acls", 0)).ShouldNotContain("left");
        (await ReadAsStrangerAsync("key")).ShouldBe(200);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_names_an_acl_and_restores_it_with_acls(bool isVersioned)
    {
        await (isVersioned ? SetAsync("versioning", Versioning) : Task.CompletedTask);
        await SetAsync("ownershipControls", Ownership);
        (await PutAsync("key", [1], ("x-amz-acl", "public-read"))).Status.ShouldBe(200);
        await EmptyAsync();

        var first = await UndoAsync("POST");
        (first.Element("Count"), first.Element("Key"), first.Element("Code")).ShouldBe(("1", "key", "Acl"));
        (await ReadAsStrangerAsync("key")).ShouldBe(403);

        (await UndoAsync("POST", ("acls", "true"))).Values("Left").ShouldBeEmpty();
        (await ReadAsStrangerAsync("key")).ShouldBe(200);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_leaves_out_what_was_deleted_before_the_bucket_became_public(bool isVersioned)
    {
        await (isVersioned ? SetAsync("versioning", Versioning) : Task.CompletedTask);
        await WriteAsync("secret");
        await EmptyAsync();
        await PublishAsync();
        await WriteAsync("open");
        await EmptyAsync();

        var answer = await UndoAsync("POST");

        (await ReadAsStrangerAsync("open"), await ReadAsStrangerAsync("secret")).ShouldBe((200, 404));
        (answer.Element("Count"), answer.Element("Key"), answer.Element("Code")).ShouldBe(("1", "secret", "NotPublic"));
    }

    [Theory]
    [InlineData("policy", 404)]
    [InlineData("block", 404)]
    [InlineData("nothing", 200)]
    public async Task A_restore_leaves_out_what_only_a_later_change_has_opened(string opened, int status)
    {
        await (opened == "policy" ? PublishAsync("open/*") : PublishAsync());
        await (opened == "block" ? SetAsync("publicAccessBlock", Restriction) : Task.CompletedTask);
        await WriteAsync("secret");
        await EmptyAsync();
        await PublishAsync();
        (await Client.SendAsync("DELETE", $"/{Bucket}", [("publicAccessBlock", "")])).Status.ShouldBe(204);

        await UndoAsync("POST");

        (await ReadAsStrangerAsync("secret")).ShouldBe(status);
    }

    [Theory]
    [InlineData("open/img/*", new[] { "closed/b", "open/img/a" })]
    [InlineData("*", new[] { "open/img/a" })]
    public async Task A_changed_policy_withholds_only_the_keys_that_it_has_opened(string keys, string[] restored)
    {
        await PublishAsync("open/*");
        await WriteAsync("open/img/a", "closed/b");
        await EmptyAsync();
        await PublishAsync(keys);

        await UndoAsync("POST");

        (await KeysAsync()).ShouldBe(restored);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_private_key_does_not_return_into_a_public_successor_of_its_bucket(bool wasPartlyPublic)
    {
        await (wasPartlyPublic ? PublishAsync("open/*") : Task.CompletedTask);
        await WriteAsync("secret");
        await DeleteBucketAsync();
        await Fixture.S3.PutBucketAsync(Bucket);
        await PublishAsync();
        string listed = await ControlAsync($"undo list {Bucket}", 0);
        string earlier = listed[listed.IndexOf($"{Bucket}@", StringComparison.Ordinal)..].Split('`')[0];

        (await ControlAsync($"undo restore {earlier} --to {Bucket}", 1)).ShouldContain("public only since");

        (await ReadAsStrangerAsync("secret")).ShouldBe(404);
    }

    [Fact]
    public async Task A_request_keeps_the_owner_of_a_strangers_object()
    {
        await SetAsync("ownershipControls", Ownership);
        (await Client.SendAsync("PUT", $"/{Bucket}", [("acl", "")], [("x-amz-acl", "public-read-write")]))
            .Status.ShouldBe(200);
        using var stranger = new HttpClient();
        stranger.DefaultRequestHeaders.Add("x-amz-acl", "bucket-owner-full-control");
        using var put = await stranger.PutAsync(new Uri($"http://{Client.Host}/{Bucket}/key"), content: null);
        put.EnsureSuccessStatusCode();
        var before = await Client.SendAsync("GET", $"/{Bucket}/key", [("acl", "")]);
        await EmptyAsync();

        (await UndoAsync("POST")).Element("Count").ShouldBe("1");

        before.Values("ID").Distinct().Count().ShouldBe(2);
        (await Client.SendAsync("GET", $"/{Bucket}/key", [("acl", "")])).Text.ShouldBe(before.Text);
    }

    [Fact]
    public async Task A_request_restores_only_the_deletions_of_a_span_and_a_caller()
    {
        await WriteAsync("early", "late");
        await DeleteAsync("early");
        string until = await NowAsync();
        await DeleteAsync("late");
        string by = (await UndoAsync("GET")).Values("DeletedBy")[0];

        (await UndoAsync("POST", ("by", "another"))).Element("Count").ShouldBe("0");
        await UndoAsync("POST", ("by", by), ("until", until));

        (await KeysAsync()).ShouldBe(["early"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_erasure_releases_the_kept_delete_markers(bool isOperator)
    {
        await SetAsync("versioning", Versioning);
        await WriteAsync("key");
        await DeleteAsync("key");
        await DeleteAsync("only-a-marker");
        await EmptyAsync();

        if (isOperator)
        {
            (await ControlAsync($"undo erase {Bucket} --yes", 0)).ShouldContain("erased 1");
        }
        else
        {
            (await UndoAsync("DELETE")).Element("Count").ShouldBe("1");
        }

        await UndoAsync("POST");
        (await ListVersionsAsync("Key")).ShouldBeEmpty();
    }

    private async Task<RawResponse> UndoAsync(string method, params (string, string)[] query)
    {
        var answer = await Client.SendAsync(method, $"/{Bucket}", [("undo", ""), .. query]);
        answer.Status.ShouldBe(200, answer.Text);
        return answer;
    }

    private async Task SetAsync(string selector, string document)
    {
        byte[] body = Encoding.UTF8.GetBytes(document);
        string digest = Convert.ToBase64String(System.Security.Cryptography.SHA256.HashData(body));
        var answer = await Client.SendAsync(
            "PUT", $"/{Bucket}", [(selector, "")], [("x-amz-checksum-sha256", digest)], body);
        answer.Status.ShouldBeInRange(200, 204, answer.Text);
    }

    private async Task PublishAsync(string keys = "*")
    {
        await NowAsync();
        await SetAsync("policy", $$"""
            {"Statement":[{"Effect":"Allow","Principal":"*","Action":["s3:GetObject","s3:ListBucket"],
            "Resource":["arn:aws:s3:::{{Bucket}}","arn:aws:s3:::{{Bucket}}/{{keys}}"]}]}
            """);
    }

    /// <summary>Returns a millisecond that is after the previous request and before the next one.</summary>
    private async Task<string> NowAsync()
    {
        var now = TimeProvider.System.GetUtcNow().AddMilliseconds(1);
        while (TimeProvider.System.GetUtcNow() < now.AddMilliseconds(2))
        {
            await HeadAsync("none");
        }

        return now.UtcDateTime.ToString("O", CultureInfo.InvariantCulture);
    }

    private async Task WriteAsync(params string[] keys)
    {
        foreach (string key in keys)
        {
            (await PutAsync(key, "text"u8.ToArray())).Status.ShouldBe(200);
        }
    }

    private async Task<List<string>> ListVersionsAsync(string element) =>
        [.. (await Client.SendAsync("GET", $"/{Bucket}", [("versions", "")])).Values(element)];

    private async Task EmptyAsync()
    {
        foreach (var (key, id) in (await ListVersionsAsync("Key")).Zip(await ListVersionsAsync("VersionId")))
        {
            (await Client.SendAsync("DELETE", $"/{Bucket}/{key}", [("versionId", id)])).Status.ShouldBe(204);
        }
    }

    private async Task DeleteBucketAsync()
    {
        await EmptyAsync();
        await Fixture.S3.DeleteBucketAsync(Bucket);
    }

    private async Task<int> ReadAsStrangerAsync(string key)
    {
        using var stranger = new HttpClient();
        using var answer = await stranger.GetAsync(new Uri($"http://{Client.Host}/{Bucket}/{key}"));
        return (int)answer.StatusCode;
    }

    private Task<string> ControlAsync(string line, int exit) => Programs
        .ControlAsync([.. line.Split(' '), "--admin", new Uri(Fixture.Ambry.AdminEndpoint).Authority])
        .ShouldExitAsync(exit);
}
