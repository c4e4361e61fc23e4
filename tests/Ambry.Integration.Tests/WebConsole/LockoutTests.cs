using Ambry.Integration.Tests.Minio;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.WebConsole;

/// <summary>The states of keys, lock-outs and share links, through the console, `mc` and `ambryctl`.</summary>
public sealed class LockoutTests(MinioStore store) : IClassFixture<MinioStore>
{
    private const string Secret = "a-secret-of-enough-length";
    private static readonly HttpClient Visitor = new(new SocketsHttpHandler { UseCookies = false, UseProxy = false });

    [Fact]
    public async Task Every_report_has_the_state_of_a_disabled_user()
    {
        await AddUserAsync("gone", "gone-job");
        await store.SucceedAsync("admin user disable s3 gone");
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        const string question = "--action s3:GetObject --resource any/key";

        (await ControlAsync("credential list")).ShouldMatch("gone-job +root/gone +user-disabled");
        (await ControlAsync("credential enable gone")).ShouldContain("still refused because the user is disabled");
        (await ControlAsync($"access explain --user root/gone {question}")).ShouldStartWith("denied because the user");
        (await ControlAsync($"access explain --user gone-job {question}")).ShouldStartWith("denied because the user");
        (await ControlAsync($"access who {question}")).ShouldNotContain("user/gone");
        (await ControlAsync("user disabled")).ShouldContain("root/gone");
        using HttpResponseMessage listed = await root.SendAsync("POST iam", "Action=ListAccessKeys&UserName=gone");
        (await listed.Content.ReadAsStringAsync()).ShouldContain("<State>user-disabled<");
    }

    [Theory]
    [InlineData("ann", "admin user enable s3 ann")]
    [InlineData("bob", $"admin user add s3 bob {Secret}")]
    public async Task Enabling_brings_back_the_keys_but_no_sign_in_and_no_link(string name, string enable)
    {
        await AddUserAsync(name, $"{name}-job");
        using ConsoleClient job = await ConsoleClient.SignInAsync(store.Ambry, $"{name}-job", Secret);
        string link = await ShareAsync(job, $"of-{name}");

        await store.SucceedAsync($"admin user disable s3 {name}", enable);

        (await StatusOfAsync(link)).ShouldBe(400);
        (await job.StatusOfAsync("GET buckets")).ShouldBe(401);
        using ConsoleClient again = await ConsoleClient.SignInAsync(store.Ambry, $"{name}-job", Secret);
        await ShareAsync(again, $"of-{name}");
    }

    [Fact]
    public async Task A_user_of_the_access_file_stays_disabled_and_links_and_sign_ins_outlast_a_restart()
    {
        using ConsoleClient staying = await ConsoleClient.SignInAsync(store.Ambry);
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        string link = await ShareAsync(root, "lasting");
        await root.StatusOfAsync("DELETE session");
        await ControlAsync("user disable root/reader");
        await ControlAsync("user disable root", exit: 1);
        await ControlAsync("user disable root/nobody", exit: 1);

        await store.Ambry.TerminateAsync();
        await store.Ambry.StartAsync();

        (await ControlAsync("credential list")).ShouldMatch("root/reader +user-disabled");
        (await staying.StatusOfAsync("GET buckets")).ShouldBe(200);
        (await StatusOfAsync(link)).ShouldBe(200);
    }

    [Fact]
    public async Task A_link_names_no_password_and_ends_with_a_revocation()
    {
        using ConsoleClient root = await ConsoleClient.SignInAsync(store.Ambry);
        string[] links = [await ShareAsync(root, "revoked"), await ShareAsync(root, "revoked", "a*?${aws:userid}")];

        links[0].ShouldNotContain(AmbryProcess.AccessKey);
        (await StatusOfAsync($"{links[0].Split('?')[0]}?{links[1].Split('?')[1]}")).ShouldBe(403);
        (await ControlAsync($"session revoke {links[0]}")).ShouldNotContain("Signature");
        (await Task.WhenAll(links.Select(StatusOfAsync))).ShouldBe([400, 200]);
        await ControlAsync("session revoke --all");
        (await StatusOfAsync(links[1])).ShouldBe(400);
    }

    [Fact]
    public async Task A_service_account_named_root_does_not_pass_for_the_root()
    {
        await AddUserAsync("eve", "root");
        store.AddAlias("root", Secret);
        Task logged = store.Ambry.Output.WaitForAsync("PutBucketPolicy on of-eve", Poll.Limit);

        await store.SucceedAsync("admin user svcacct add root eve");
        await store.SucceedAsync("mb root/of-eve", "anonymous set public root/of-eve");

        await logged;
        string log = store.Ambry.Output.ToString();
        log.ShouldNotContain(" root at ");
        log.Split("user/eve(root) at ").Length.ShouldBe(3);
    }

    [Theory]
    [InlineData("443=files.test/kept", "files.test", true)]
    [InlineData("443=files.test/kept", "upstream", true)]
    [InlineData("8443=files.test/kept", "files.test:8443", true)]
    [InlineData("8443=files.test/rewritten", "files.test", true)]
    [InlineData("8443=files.test/kept", "files.test", false)]
    [InlineData("443=files.test/rewritten", "files.test:8443", false)]
    [InlineData("broken", "files.test", false)]
    public async Task Only_the_origin_of_a_console_gets_the_sandbox(string mark, string host, bool isSandboxed)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{store.Ambry.Endpoint}/bucket/page");
        request.Headers.Host = host;
        request.Headers.Add("Cookie", $"ambry-console-{mark}; ambry-console-443=planted");

        using HttpResponseMessage response = await Visitor.SendAsync(request);

        response.Headers.Contains("Content-Security-Policy").ShouldBe(isSandboxed);
    }

    private static async Task<int> StatusOfAsync(string link)
    {
        using HttpResponseMessage response = await Visitor.GetAsync(link);
        return (int)response.StatusCode;
    }

    private static async Task<string> ShareAsync(ConsoleClient maker, string bucket, string key = "a-key")
    {
        await maker.StatusOfAsync($"PUT s3?path={bucket}");
        await maker.StatusOfAsync($"PUT s3?path={bucket}/{Uri.EscapeDataString(key)}", "content");
        string link = $"{(await maker.ReadAsync("POST share", new { bucket, key, seconds = 604_800 }))["url"]}";
        (await StatusOfAsync(link)).ShouldBe(200);
        return link;
    }

    private Task<string> AddUserAsync(string name, string serviceAccount) => store.SucceedAsync(
        $"admin user add s3 {name} {Secret}",
        $"admin policy attach s3 readwrite --user {name}",
        $"admin user svcacct add s3 {name} --access-key {serviceAccount} --secret-key {Secret}");

    private Task<string> ControlAsync(string line, int exit = 0) => Programs.ControlAsync(
    [
        .. line.Split(' '), "--admin", $"127.0.0.1:{store.Ambry.AdminPort}",
        "--token", File.ReadAllText(Path.Combine(store.Ambry.DataFolder, "admin-token")).Trim(),
    ]).ShouldExitAsync(exit);
}
