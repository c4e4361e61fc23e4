using System.Text;
using System.Text.Json;
using Ambry.Identity.AccessFile;
using Ambry.Identity.Accounts;
using Ambry.Integration.Tests.Support;
using Ambry.S3.Auth;
using Ambry.S3.Minio;

namespace Ambry.Integration.Tests.Minio;

/// <summary>Where MinIO's admin API meets IAM and the disk. The suite `differential` has the calls.</summary>
public sealed class MinioAdminTests(MinioStore store) : IClassFixture<MinioStore>
{
    [Fact]
    public async Task Users_their_limits_and_the_dialect_survive_a_kill()
    {
        Task audited = store.Ambry.Output.WaitForAsync("service account lister of alice", TimeSpan.FromMinutes(2));
        await WritePolicyAsync("all.json", "s3:*");
        await WritePolicyAsync("list.json", "s3:ListBucket");
        await store.SucceedAsync(
            "mb s3/media s3/private",
            "admin policy create s3 media ~/all.json",
            "admin user add s3 alice alicesecret",
            "admin user add s3 gone gonesecret",
            "admin policy attach s3 media --user alice",
            "admin policy attach s3 media --user gone",
            "admin user disable s3 gone",
            "admin user svcacct add s3 alice --access-key lister --secret-key listersecret --policy ~/list.json");
        store.AddAlias("alice", "alicesecret");
        store.AddAlias("gone", "gonesecret");
        store.AddAlias("lister", "listersecret");

        await audited;
        store.Ambry.Output.ToString().ShouldNotContain("listersecret");
        await store.Ambry.KillAsync();
        await store.Ambry.StartAsync();

        await store.SucceedAsync("cp ~/all.json alice/media/", "ls lister/media");
        (await store.SucceedAsync("ls alice")).Trim().Split('\n').ShouldHaveSingleItem().ShouldEndWith("media/");
        await store.FailAsync("cp ~/all.json lister/media/", "AccessDenied");
        await store.FailAsync("ls gone/media", "InvalidAccessKeyId");
    }

    [Fact]
    public async Task A_configured_target_hides_its_secret_and_outlives_a_restart()
    {
        await store.SucceedAsync("admin config set s3 notify_webhook:1 endpoint=http://127.0.0.1:9 auth_token=hidden");
        store.AddAlias("boss", "the-secret-of-boss");
        await store.FailAsync("admin service restart boss", "AccessDenied");
        File.Delete(store.PathOf("address"));

        await store.SucceedAsync("admin service restart s3 --wait");

        File.Exists(store.PathOf("address")).ShouldBeTrue("only a start writes the file");
        (await store.SucceedAsync("admin config get s3 notify_webhook:1")).ShouldContain("auth_token=(secret)");
        await store.FailAsync("admin config set s3 notify_webhook:1 endpoint=http://127.0.0.1:10", "auth_token again");
        await store.FailAsync("admin config set s3 region name=x", "'region'");
    }

    [Fact]
    public async Task A_long_list_shows_no_limited_key_without_a_policy()
    {
        var root = new S3Credential(AmbryProcess.AccessKey, Encoding.UTF8.GetBytes(AmbryProcess.SecretKey), "", "");
        var client = new SignedClient(store.Ambry);
        var resources = Enumerable.Range(0, 5).Select(number => $"arn:aws:s3:::media/{number}{new string('k', 1000)}");
        var policy = new { Statement = new[] { new { Effect = "Allow", Action = "s3:*", Resource = resources } } };
        byte[] body = MinioPayload.Seal(root, JsonSerializer.SerializeToUtf8Bytes(new { policy }));
        for (int count = 0; count < 28; count++)
        {
            (await client.SendAsync("PUT", "/minio/admin/v3/add-service-account", body: body)).Status.ShouldBe(200);
        }

        byte[] list = (await client.SendAsync("GET", "/minio/admin/v3/list-service-accounts")).Body;

        string text = Encoding.UTF8.GetString((await MinioPayload.TryOpenAsync(root, list))!);
        text.ShouldNotContain("\"policy\":null");
        text.ShouldContain("left out");
    }

    [Fact]
    public async Task An_iam_administrator_gains_no_access_and_a_file_keeps_its_users()
    {
        store.AddAlias("boss", "the-secret-of-boss");

        await store.SucceedAsync("ls boss");
        await store.FailAsync("admin user list boss", "AccessDenied");
        await store.FailAsync("admin accesskey create boss", "AccessDenied");
        await store.FailAsync("admin user add s3 boss anothersecret", "managed by the access file");
        await store.FailAsync("admin user remove s3 boss", "managed by the access file");
        (await store.SucceedAsync("admin user info s3 reader")).ShouldContain("readonly");
    }

    [Fact]
    public async Task A_service_account_whose_policy_has_no_effect_here_may_do_nothing()
    {
        await WritePolicyAsync("kms.json", "kms:Status");
        await store.SucceedAsync(
            "admin accesskey create s3 --access-key kms --secret-key kmssecret --policy ~/kms.json");
        store.AddAlias("kms", "kmssecret");

        await store.FailAsync("mb kms/any", "AccessDenied");
    }

    [Fact]
    public async Task A_new_user_of_an_old_name_inherits_no_service_account()
    {
        await store.SucceedAsync(
            "admin user add s3 carol carolsecret",
            "admin user svcacct add s3 carol --access-key ofcarol --secret-key ofcarolsecret",
            "admin user remove s3 carol",
            "admin user add s3 carol carolsecret",
            "admin policy attach s3 readwrite --user carol");
        store.AddAlias("ofcarol", "ofcarolsecret");

        await store.FailAsync("ls ofcarol", "InvalidAccessKeyId");
        await store.FailAsync("admin user svcacct add s3 carol --expiry 2020-01-01", "future");
    }

    [Fact]
    public void A_service_account_expires_and_hides_its_secret_from_earlier_releases()
    {
        var record = new CredentialRecord("key", "the-secret", IsEnabled: true, DateTimeOffset.UnixEpoch, "")
        {
            Service = new ServiceAccount("", null, DateTimeOffset.UnixEpoch.AddDays(1)),
        };
        var root = new Identity.Iam.IamAccount(Account.Root("root", "root"));

        CredentialRecord.TryParse(record.SettingName, record.ToJson()).ShouldBe(record);
        Encoding.UTF8.GetString(record.ToJson()).ShouldNotContain("\"secretKey\"");
        new CachedKey(record, "the-secret").Resolve(root)!.ExpiresAt.ShouldBe(record.Service.ExpiresAt);
    }

    [Fact]
    public void An_access_file_names_the_line_of_a_wrong_value_in_a_policy() => Should.Throw<AccessFileException>(() =>
        AccessFileReader.Read(
            "policies:\n  p:\n    document:\n      Statement:\n        - Action: '*'\n          Effect: ALLOW\n",
            new Dictionary<string, string>())).Message.ShouldContain("line 6");

    /// <summary>With a byte order mark, as some editors save it.</summary>
    private Task WritePolicyAsync(string name, string action) => File.WriteAllTextAsync(
        store.PathOf(name),
        $$"""{"Statement":[{"Effect":"Allow","Action":["{{action}}"],"Resource":["arn:aws:s3:::media/*"]}]}""",
        Encoding.UTF8);
}
