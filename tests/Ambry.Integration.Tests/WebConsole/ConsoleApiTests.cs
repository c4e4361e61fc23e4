using System.Text.Json.Nodes;
using Ambry.Integration.Tests.Minio;
using Ambry.Integration.Tests.Support;
using Ambry.WebConsole.Endpoints;

namespace Ambry.Integration.Tests.WebConsole;

/// <summary>Requests that no page makes. The pages themselves are tested in compat-tests/console.</summary>
public sealed class ConsoleApiTests(MinioStore store) : IClassFixture<MinioStore>
{
    [Theory]
    [InlineData("GET buckets")]
    [InlineData("GET s3?path=")]
    [InlineData("PUT s3?path=forged")]
    [InlineData("POST iam")]
    [InlineData("GET admin/users")]
    [InlineData("DELETE session")]
    public async Task A_call_needs_both_the_cookie_and_its_token(string line)
    {
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        using var stranger = new ConsoleClient(store.Ambry) { Token = root.Token };

        (await stranger.StatusOfAsync(line)).ShouldBe(401);
        foreach (string? token in (string?[])["wrong", null])
        {
            root.Token = token;
            (await root.StatusOfAsync(line)).ShouldBe(401);
        }
    }

    [Fact]
    public async Task A_token_in_the_url_only_reads()
    {
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        (string proof, root.Token) = ($"console-token={root.Token}", null);

        (await root.StatusOfAsync($"GET s3?path=&{proof}")).ShouldBe(200);
        (await root.StatusOfAsync($"PUT s3?path=forged&{proof}")).ShouldBe(401);
    }

    [Fact]
    public async Task A_ticket_reads_only_its_own_path()
    {
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        using HttpResponseMessage head = await root.SendAsync("HEAD s3?path=absent/a");
        string ticket = root.Token = head.Headers.GetValues("X-Console-Ticket").Single();

        (await root.StatusOfAsync("PUT s3?path=absent/a")).ShouldBe(401);
        root.Token = null;
        (await root.StatusOfAsync($"GET s3?path=absent/a&console-token={ticket}")).ShouldBe(404);
        (await root.StatusOfAsync($"GET s3?path=absent/b&console-token={ticket}")).ShouldBe(401);
    }

    [Fact]
    public async Task Admin_operations_follow_the_policies_and_never_export_secrets()
    {
        using ConsoleClient boss = await ConsoleClient.SignInAsync(store.Ambry, "boss", "the-secret-of-boss");
        await store.SucceedAsync("admin user add s3 ops the-secret-of-ops");
        using ConsoleClient ops = await ConsoleClient.SignInAsync(store.Ambry, "ops", "the-secret-of-ops");
        const string grant = """{"Statement":{"Effect":"Allow","Action":"ambry:*","Resource":"*"}}""";
        await boss.StatusOfAsync("POST iam", $"Action=PutUserPolicy&UserName=ops&PolicyName=p&PolicyDocument={grant}");

        (await boss.StatusOfAsync("GET admin/users")).ShouldBe(403);
        (await ops.StatusOfAsync("GET admin/users")).ShouldBe(200);
        (await ops.StatusOfAsync("PUT s3?path=of-ops")).ShouldBe(403);
        (await ops.StatusOfAsync("GET admin/kms/export")).ShouldBe(404);
        (await ops.StatusOfAsync("GET admin/mapping/backup")).ShouldBe(404);
    }

    [Fact]
    public async Task Another_account_is_no_operator_and_sees_no_foreign_bucket()
    {
        await store.SucceedAsync("mb s3/open", "anonymous set public s3/open");
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        JsonNode key = await root.ReadAsync("POST admin/users", new { id = "tenant" });
        using ConsoleClient tenant =
            await ConsoleClient.SignInAsync(store.Ambry, $"{key["accessKey"]}", $"{key["secretKey"]}");

        (await tenant.StatusOfAsync("GET admin/users")).ShouldBe(403);
        (await tenant.ReadAsync("GET buckets"))["buckets"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task A_revocation_ends_the_sessions_of_its_key_only()
    {
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        using ConsoleClient before = await ConsoleClient.SignInAsync(store.Ambry, "reader", "the-secret-of-reader");

        (await root.StatusOfAsync("POST admin/sessions/revoke?of=root/reader")).ShouldBe(200);
        using ConsoleClient after = await ConsoleClient.SignInAsync(store.Ambry, "reader", "the-secret-of-reader");

        (await before.StatusOfAsync("GET buckets")).ShouldBe(401);
        (await after.StatusOfAsync("GET buckets")).ShouldBe(200);
        (await root.StatusOfAsync("GET buckets")).ShouldBe(200);
    }

    [Fact]
    public async Task The_access_log_has_a_refused_operation_and_the_target_of_a_padded_change()
    {
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        using ConsoleClient reader = await ConsoleClient.SignInAsync(store.Ambry, "reader", "the-secret-of-reader");

        await reader.StatusOfAsync("DELETE admin/users/wanted");
        await root.StatusOfAsync("POST iam", $"Action=CreateGroup&GroupName=hidden&UserName={new string('a', 5000)}");

        string log = (await root.ReadAsync("GET admin/activity/log")).ToJsonString();
        log.ShouldContain("/users/wanted");
        log.ShouldContain("GroupName=hidden");
    }

    [Theory]
    [InlineData("POST session", "null")]
    [InlineData("POST session", """{"accessKey": null, "secretKey": "s"}""")]
    [InlineData("POST allowed", "{")]
    [InlineData("POST policy-check", "{}")]
    [InlineData("POST share", """{"bucket": "b", "key": "k", "seconds": 604801}""")]
    [InlineData("POST share", """{"bucket": "b", "key": "a/../k", "seconds": 60}""")]
    [InlineData("POST archive", """{"name": "n", "bucket": "b", "prefix": "", "objects": [null]}""")]
    public async Task A_malformed_body_is_a_bad_request(string line, string body)
    {
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);

        (await root.StatusOfAsync(line, body)).ShouldBe(400);
    }

    [Fact]
    public async Task Archives_are_bounded_and_fetched_once_by_their_own_session()
    {
        static ArchivePlan Plan(int count) =>
            new("n", "none", "", [.. Enumerable.Repeat(new ArchivedObject("k"), count)]);
        using ConsoleClient boss = await ConsoleClient.SignInAsync(store.Ambry, "boss", "the-secret-of-boss");
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        (await boss.StatusOfAsync("POST archive", Plan(ArchiveEndpoints.ObjectsMax + 1))).ShouldBe(400);
        string fetch = "";
        for (int i = 0; i < ArchiveEndpoints.ArchivesOfCallerMax; i++)
        {
            fetch = $"GET archive?id={(await boss.ReadAsync("POST archive", Plan(1)))["id"]}";
        }

        (await boss.StatusOfAsync("POST archive", Plan(1))).ShouldBe(429);
        (await root.StatusOfAsync(fetch)).ShouldBe(404);
        (await boss.StatusOfAsync(fetch)).ShouldBe(200);
        (await boss.StatusOfAsync(fetch)).ShouldBe(404);
        (await boss.StatusOfAsync("POST archive", Plan(1))).ShouldBe(200);
    }

    [Fact]
    public async Task A_share_link_is_signed_for_the_public_address()
    {
        await using var server = new InProcessServer();
        await server.StartAsync("--console-s3-url", "HTTPS://Files.Example.com:443/");
        using ConsoleClient root = await ConsoleClient.SignInAsync(server);
        await root.StatusOfAsync("PUT s3?path=shared");
        await root.StatusOfAsync("PUT s3?path=shared/a%20%2B%C3%BC", "content");
        var link = new { bucket = "shared", key = "a +ü", seconds = 600 };

        string url = $"{(await root.ReadAsync("POST share", link))["url"]}";

        url.ShouldStartWith("https://files.example.com/shared/");
        using var proxy = new HttpClient { DefaultRequestHeaders = { Host = "files.example.com" } };
        (await proxy.GetStringAsync(server.Endpoint + new Uri(url).PathAndQuery)).ShouldBe("content");
    }

    [Fact]
    public async Task Admin_actions_open_the_matching_calls_and_no_others()
    {
        using ConsoleClient admin = await AddUserAsync("ada", "consoleAdmin");
        using ConsoleClient watcher = await AddUserAsync("dan", "diagnostics");
        (string Line, string? Body, int OfAdmin, int OfWatcher)[] calls =
        [
            ("GET admin/workers", null, 200, 200),
            ("GET admin/activity/log", null, 200, 200),
            ("GET admin/targets", null, 200, 403),
            ("POST iam", "Action=ListUsers", 200, 403),
            ("GET minio/list-users", null, 200, 403),
            ("GET minio/config", null, 404, 404),
            ("GET admin/credentials", null, 403, 403),
            ("POST admin/credentials", null, 403, 403),
            ("DELETE admin/users/root/quota", null, 403, 403),
            ("POST iam", "Action=CreateAccessKey&UserName=dan", 403, 403),
            ("POST iam", "Action=ListRoles", 403, 403),
        ];
        foreach ((string line, string? body, int ofAdmin, int ofWatcher) in calls)
        {
            (await admin.StatusOfAsync(line, body), await watcher.StatusOfAsync(line, body))
                .ShouldBe((ofAdmin, ofWatcher), $"{line} {body}");
        }

        JsonNode key = (await admin.ReadAsync("PUT minio/add-service-account", "{}"))["credentials"]!;
        using var job = await ConsoleClient.SignInAsync(store.Ambry, $"{key["accessKey"]}", $"{key["secretKey"]}");
        (await job.StatusOfAsync("GET admin/workers")).ShouldBe(403);
        (await job.StatusOfAsync("GET minio/list-users")).ShouldBe(403);

        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        const string deny = """{"Statement":{"Effect":"Deny","Action":["ambry:*","iam:*"],"Resource":"*"}}""";
        await root.StatusOfAsync("POST iam", $"Action=PutUserPolicy&UserName=ada&PolicyName=p&PolicyDocument={deny}");
        (await admin.StatusOfAsync("GET admin/workers")).ShouldBe(403);
        (await admin.StatusOfAsync("POST iam", "Action=ListUsers")).ShouldBe(403);
    }

    [Fact]
    public async Task A_user_changes_only_its_own_password_and_needs_the_current_one()
    {
        const string next = "a-better-password";
        using ConsoleClient pat = await AddUserAsync("pat", "readwrite");

        (await pat.StatusOfAsync("PUT minio/add-user?accessKey=pat", new { secretKey = next })).ShouldBe(403);
        (await pat.StatusOfAsync("PUT minio/add-user?accessKey=new", new { secretKey = next })).ShouldBe(403);
        (await pat.StatusOfAsync("PUT minio/add-service-account", new { targetUser = "boss" })).ShouldBe(403);
        (await pat.StatusOfAsync("POST password", new { current = next, next })).ShouldBe(403);
        (await pat.StatusOfAsync("POST password", new { current = "the-secret-of-pat", next })).ShouldBe(200);
        (await pat.StatusOfAsync("GET buckets")).ShouldBe(401);
        using ConsoleClient again = await ConsoleClient.SignInAsync(store.Ambry, "pat", next);
    }

    [Fact]
    public async Task Only_listed_gateways_are_asked_and_only_the_shared_host_gets_the_sandbox()
    {
        await using var server = new InProcessServer();
        string absent = $"http://127.0.0.1:{FreePorts.Next()}";
        await server.StartAsync(
            "--console-gateways", $"{server.AdminEndpoint},{absent}", "--console-url", "http://files.test/minio/ui/");
        using var root = new ConsoleClient(server);
        var keys = new { AmbryProcess.AccessKey, AmbryProcess.SecretKey };
        JsonNode session = await root.ReadAsync("POST session", keys);
        root.Token = $"{session["token"]}";

        (await root.ReadAsync($"GET admin/activity/log?gateway={session["gateways"]![0]}"))["mode"].ShouldNotBeNull();
        (await root.StatusOfAsync($"GET admin/activity/log?gateway={absent}")).ShouldBe(502);
        (await root.StatusOfAsync($"GET admin/activity/log?gateway={server.Endpoint}")).ShouldBe(503);
        foreach (string host in (string[])["files.test", "files.test:80", "files.test:81", "other.test"])
        {
            using var visitor = new HttpClient { DefaultRequestHeaders = { Host = host } };
            using HttpResponseMessage page = await visitor.GetAsync($"{server.Endpoint}/bucket/page");
            page.Headers.Contains("Content-Security-Policy").ShouldBe(host is "files.test" or "files.test:80", host);
        }
    }

    [Fact]
    public async Task A_console_that_is_off_is_not_served()
    {
        await using var server = new InProcessServer();
        await server.StartAsync("--console-enabled", "false");
        using var client = new ConsoleClient(server);

        (await client.StatusOfAsync("GET session")).ShouldBe(404);
        (await client.StatusOfAsync("GET ../")).ShouldBe(404);
    }

    private async Task<ConsoleClient> AddUserAsync(string name, string policy)
    {
        await store.SucceedAsync(
            $"admin user add s3 {name} the-secret-of-{name}", $"admin policy attach s3 {policy} --user {name}");
        return await ConsoleClient.SignInAsync(store.Ambry, name, $"the-secret-of-{name}");
    }
}
