using System.Net;
using Ambry.Access;
using Ambry.Configuration;

namespace Ambry.Integration.Tests.Access;

/// <summary>Who is answered by the operators' listener.</summary>
public sealed class AdminAccessTests
{
    private const string Operator = "operator-0123456789";
    private const string Reader = "reader-0123456789ab";
    private const string Scraper = "scraper-0123456789a";

    private static readonly AdminTokenSetting[] Tokens =
    [
        AdminTokenSetting.First(Operator),
        new("people", OperatorRight.Read, Reader, null),
        new("prometheus", OperatorRight.Metrics, Scraper, null),
    ];

    [Theory]
    [InlineData("localhost", true)]
    [InlineData("LOCALHOST:1", true)]
    [InlineData("127.0.0.1:9001", true)]
    [InlineData("127.8.9.1", true)]
    [InlineData("[::1]:9001", true)]
    [InlineData("[::ffff:127.0.0.1]", true)]
    [InlineData("pages.example", false)]
    [InlineData("pages.example:9001", false)]
    [InlineData("127.0.0.1.pages.example", false)]
    [InlineData("localhost.pages.example", false)]
    [InlineData("10.0.0.1:9001", false)]
    [InlineData("0.0.0.0:9001", false)]
    public async Task Without_a_token_only_requests_that_name_this_machine_are_answered(string host, bool isAnswered)
    {
        await using AdminListener admin = await AdminListener.StartAsync();
        HttpStatusCode wanted = isAnswered ? HttpStatusCode.OK : HttpStatusCode.Forbidden;

        foreach (string target in (string[])["GET /mapping/backup", "GET /users", "GET /metrics", "POST /users"])
        {
            (await admin.AskAsync(target, null, ("Host", host))).Status.ShouldBe(wanted, target);
        }

        (await admin.AskAsync("GET /health/live", null, ("Host", host))).ShouldBe((HttpStatusCode.OK, "live"));
    }

    [Theory]
    [InlineData(Operator, "admin", 200, 200, 200, 200)]
    [InlineData(Reader, "people", 200, 200, 403, 403)]
    [InlineData(Scraper, "prometheus", 200, 403, 403, 403)]
    [InlineData("none-of-them-0123456789", "", 401, 401, 401, 401)]
    [InlineData(null, "", 401, 401, 401, 401)]
    public async Task A_token_opens_what_its_right_covers(
        string? token, string name, int metrics, int users, int change, int backup)
    {
        await using AdminListener admin = await AdminListener.StartAsync(Tokens);
        foreach ((string target, int status) in ((string, int)[])
            [
                ("GET /metrics", metrics), ("GET /users", users), ("POST /users", change),
                ("GET /mapping/backup", backup),
            ])
        {
            (HttpStatusCode answered, string text) = await admin.AskAsync(target, token, ("Host", "ambry.example"));
            ((int)answered).ShouldBe(status, target);
            if (status == 200)
            {
                text.ShouldBe(name);
            }
        }
    }

    [Theory]
    [InlineData("X-Forwarded-For")]
    [InlineData("x-forwarded-host")]
    [InlineData("X-Real-IP")]
    [InlineData("Forwarded")]
    [InlineData("Via")]
    [InlineData("CF-Connecting-IP")]
    public async Task A_forwarded_request_gets_only_health_and_metrics(string name)
    {
        await using AdminListener admin = await AdminListener.StartAsync();

        foreach (string target in (string[])["GET /mapping/backup", "GET /users", "POST /users"])
        {
            (await admin.AskAsync(target, null, (name, "127.0.0.1"))).Status.ShouldBe(HttpStatusCode.Unauthorized);
            (await admin.AskAsync(target, Reader, (name, "127.0.0.1"))).Status.ShouldBe(HttpStatusCode.Unauthorized);
            (await admin.AskAsync(target)).Status.ShouldBe(HttpStatusCode.OK);
        }

        (await admin.AskAsync("GET /metrics", null, (name, "127.0.0.1"))).Status.ShouldBe(HttpStatusCode.OK);
        (await admin.AskAsync("GET /health/live", null, (name, "127.0.0.1"))).Status.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task With_a_token_set_those_on_this_machine_show_it_too()
    {
        await using AdminListener admin = await AdminListener.StartAsync(Tokens);

        (await admin.AskAsync("GET /users")).Status.ShouldBe(HttpStatusCode.Unauthorized);
    }

    [Fact]
    public async Task A_token_that_nobody_asked_for_does_no_harm()
    {
        await using AdminListener admin = await AdminListener.StartAsync();

        (await admin.AskAsync("GET /users", Reader)).ShouldBe((HttpStatusCode.OK, "local"));
    }

    [Theory]
    [InlineData("POST /users", "Origin", "http://localhost:3000", 403)]
    [InlineData("GET /mapping/backup", "Sec-Fetch-Site", "cross-site", 403)]
    [InlineData("GET /mapping/backup", "Sec-Fetch-Site", "same-site", 403)]
    [InlineData("GET /mapping/backup", "Sec-Fetch-Site", "none", 200)]
    [InlineData("GET /mapping/backup", "Sec-Fetch-Site", "same-origin", 200)]
    public async Task A_page_from_elsewhere_is_refused(string target, string header, string value, int status)
    {
        await using AdminListener admin = await AdminListener.StartAsync();

        ((int)(await admin.AskAsync(target, null, (header, value))).Status).ShouldBe(status);
    }
}
