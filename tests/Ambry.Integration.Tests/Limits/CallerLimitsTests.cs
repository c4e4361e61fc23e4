using Ambry.Integration.Tests.Support;
using Ambry.Integration.Tests.WebConsole;

namespace Ambry.Integration.Tests.Limits;

/// <summary>One user leaves room for the others, and the root always has a place.</summary>
public sealed class CallerLimitsTests(SmallStore store) : IClassFixture<SmallStore>, IAsyncLifetime
{
    private const string Listen = "GET /pool?events=s3:ObjectCreated:*";
    private const string AllowAll = """{"Statement":[{"Effect":"Allow","Action":"s3:*","Resource":"*"}]}""";

    private readonly List<RawConnection> _open = [];

    private KeyClient Root => store.Root;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_open.Select(connection => connection.DisposeAsync().AsTask()));

    [Fact]
    public async Task Costly_policies_leave_the_memory_and_still_decide()
    {
        KeyClient user = await Root.AddReaderAsync("costly");
        for (int i = 0; i < 140; i++)
        {
            KeyClient key = await user.AddServiceAccountAsync($"costly-{i}", KeyClient.CostlyPolicy($"{i}-"));
            await key.SucceedAsync("GET /pool/all");
        }

        await Root.SucceedAsync("PUT /pool/0-large", new byte[4_000_000]);

        await (user with { AccessKey = "costly-0" }).SucceedAsync("GET /pool/0-large");
        (await (user with { AccessKey = "costly-1" }).SendAsync("GET /pool/0-large")).Status.ShouldBe(403);
        await ControlAsync("access explain --user costly-2 --action s3:GetObject --resource pool/all", exit: 0);
        await Root.SucceedAsync(
            "POST /minio/admin/v3/update-service-account?accessKey=costly-0",
            Root.Seal($$"""{"newPolicy":{{KeyClient.CostlyPolicy("other")}}}"""));
        (await (user with { AccessKey = "costly-0" }).SendAsync("GET /pool/0-large")).Status.ShouldBe(403);
    }

    [Fact]
    public async Task Streams_count_for_a_user_with_all_its_keys()
    {
        KeyClient user = await Root.AddReaderAsync("listener");
        for (int i = 0; i < 32; i++)
        {
            (await BeginAsync(user, Listen)).ShouldBe(200);
        }

        (await BeginAsync(await user.AddServiceAccountAsync("listener-key"), Listen)).ShouldBe(503);
        (await BeginAsync(await user.StartSessionAsync(AllowAll), Listen)).ShouldBe(503);
        (await BeginAsync(Root, Listen)).ShouldBe(200);
        (await BeginAsync(await Root.AddReaderAsync("second-listener"), Listen)).ShouldBe(200);
    }

    [Fact]
    public async Task The_root_prepares_an_archive_after_users_have_taken_every_place()
    {
        var plan = new { name = "a", bucket = "pool", prefix = "", objects = Array.Empty<object>() };
        List<int> prepared = [];
        foreach (string name in (string[])["zip-1", "zip-2", "zip-3", "zip-4", "zip-5", TestServer.AccessKey])
        {
            await (name == TestServer.AccessKey ? Task.CompletedTask : Root.AddReaderAsync(name));
            using ConsoleClient console = await ConsoleClient.SignInAsync(store.Ambry, name);
            prepared.Add(0);
            while (await console.StatusOfAsync("POST archive", plan) == 200)
            {
                prepared[^1]++;
            }
        }

        prepared.ShouldBe([3, 3, 1, 1, 0, 3]);
    }

    [Fact]
    public async Task A_user_with_every_connection_keeps_nobody_out()
    {
        KeyClient user = await Root.AddReaderAsync("connector");
        for (int i = 0; i < 1_250; i++)
        {
            (await BeginAsync(user, "HEAD /pool/all")).ShouldBe(200);
        }

        await (await Root.AddReaderAsync("latecomer")).SucceedAsync("GET /pool/all");

        await _open[0].SendAsync(user.Sign("GET /pool/all"));
        (await _open[0].ReceiveAsync()).Status.ShouldBe(200, "a connection within the user's share stays");
    }

    [Fact]
    public async Task A_users_rate_limit_binds_its_keys_and_sessions_until_it_is_removed()
    {
        KeyClient user = await Root.AddReaderAsync("hasty");
        KeyClient[] keys = [user, await user.AddServiceAccountAsync("hasty-1"), await user.StartSessionAsync(AllowAll)];
        await ControlAsync("rate-limit set --user nobody --requests 1", exit: 1);
        await ControlAsync("rate-limit set --user hasty --requests 0", exit: 1);
        (await ControlAsync("rate-limit set --user hasty --upload 1.5MB", exit: 1)).ShouldContain("'1.5MB' is no size");
        await ControlAsync("rate-limit set --user hasty --requests 1 --download 1MiB", exit: 0);

        (await ControlAsync("rate-limit list", exit: 0)).ShouldMatch("user +hasty +1 +- +1[.0]* MiB");
        foreach (KeyClient key in keys)
        {
            await Poll.UntilAsync(
                async () => (await key.SendAsync("GET /pool/all")).Code == "SlowDown", Poll.Limit, key.AccessKey);
            await Root.SucceedAsync("GET /pool/all");
        }

        await ControlAsync("rate-limit remove --user root/hasty", exit: 0);
        await Task.WhenAll(keys.Select(key => key.SucceedAsync("GET /pool/all")));
        await ControlAsync("rate-limit remove --user hasty", exit: 1);
    }

    private Task<string> ControlAsync(string line, int exit) => Programs
        .ControlAsync([.. line.Split(' '), "--admin", $"127.0.0.1:{store.Ambry.AdminPort}"]).ShouldExitAsync(exit);

    private async Task<int> BeginAsync(KeyClient key, string line)
    {
        _open.Add(await RawConnection.OpenAsync(store.Ambry));
        await _open[^1].SendAsync(key.Sign(line));
        return (await _open[^1].ReceiveAsync(isHead: true)).Status;
    }
}
