using System.Text;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Control;

/// <summary>`ambryctl user` against a listener that answers what the test says.</summary>
public sealed class ControlUserTests : IAsyncDisposable
{
    private readonly FakeNode _node = new();
    private string _body = "";

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_new_user_is_shown_with_its_key()
    {
        ControlRun run = await RunAsync(
            "200 OK",
            """
            { "id": "ann", "name": "Ann", "email": "a@b.example", "accountId": "111122223333",
              "accessKey": "AKX", "secretKey": "sss" }
            """,
            "add", "--id", "ann", "--name", "Ann", "--email", "a@b.example", "--access-key", "AKX",
            "--secret-key", "sss");

        run.ShouldBe(new ControlRun(
            0,
            "user        ann\naccount id  111122223333\naccess key  AKX\nsecret key  sss\n",
            "ambryctl: warning: a secret of fewer than 16 characters can be guessed from one presigned URL.\n"));
        _node.Requests.ShouldHaveSingleItem().ShouldStartWith("POST /users ");
        _body.ShouldBe("{\"id\":\"ann\",\"name\":\"Ann\",\"email\":\"a@b.example\",\"accountId\":null,"
            + "\"accessKey\":\"AKX\",\"secretKey\":\"sss\"}");
    }

    [Fact]
    public async Task Users_are_listed_with_what_they_have()
    {
        ControlRun run = await RunAsync(
            "200 OK",
            """
            { "users": [{ "id": "ann", "name": "Ann", "email": "a@b.example", "accountId": "111122223333",
              "createdAt": "2026-01-02T03:04:05Z", "accessKeys": ["AKX", "AKY"], "buckets": ["b"] }] }
            """,
            "list");

        run.Output.ShouldBe("""
            ID   NAME  E-MAIL       ACCOUNT ID    KEYS  BUCKETS
            ann  Ann   a@b.example  111122223333  2     1

            """);
    }

    [Fact]
    public async Task A_user_is_removed_and_its_buckets_given_away()
    {
        (await RunAsync("200 OK", "ann removed\n", "remove", "ann", "--buckets-to", "b@c"))
            .ShouldBe(new ControlRun(0, "ann removed\n", ""));

        _node.Requests.ShouldHaveSingleItem().ShouldStartWith("DELETE /users/ann?bucketsTo=b%40c ");
    }

    [Fact]
    public async Task Keys_of_users_are_changed_here_too()
    {
        (await RunAsync("200 OK", "AKX disabled\n", "key", "disable", "AKX"))
            .ShouldBe(new ControlRun(0, "AKX disabled\n", ""));

        _node.Requests.ShouldHaveSingleItem().ShouldStartWith("POST /credentials/AKX/disable ");
    }

    [Fact]
    public async Task A_refusal_is_told_as_it_came()
    {
        ControlRun run = await RunAsync("409 Conflict", "ann owns 2 bucket(s)", "remove", "ann");

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain("ann owns 2 bucket(s)");
    }

    private Task<ControlRun> RunAsync(string status, string answer, params string[] words)
    {
        _node.Script = (_, body) =>
        {
            _body = Encoding.UTF8.GetString(body);
            return (status, answer);
        };
        _node.Serve();
        return ControlRun.OfAsync(["user", .. words, "--admin", _node.Admin]);
    }
}
