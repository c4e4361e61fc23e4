using System.Text;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Control;

/// <summary>`ambryctl credential` against a listener that answers what the test says.</summary>
public sealed class ControlCredentialTests : IAsyncDisposable
{
    private readonly FakeNode _node = new();
    private string _body = "";

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task A_new_key_is_shown_with_its_secret()
    {
        ControlRun run = await RunAsync(
            "200 OK", """{ "accessKey": "AKX", "secretKey": "sss" }""", "create", "--note", "for \"tests\"");

        run.ShouldBe(new ControlRun(0, "access key  AKX\nsecret key  sss\n", ""));
        _node.Requests.ShouldHaveSingleItem().ShouldStartWith("POST /credentials ");
        _body.ShouldBe("""{"note":"for \u0022tests\u0022","user":null,"accessKey":null,"secretKey":null}""");
    }

    [Fact]
    public async Task Keys_are_listed_without_secrets()
    {
        ControlRun run = await RunAsync(
            "200 OK",
            """
            { "credentials": [
              { "accessKey": "AKX", "isEnabled": true, "createdAt": "2026-01-02T03:04:05Z", "note": "n",
                "lastUsedAt": "2026-02-03T04:05:06Z", "lastUsedService": "s3" },
              { "accessKey": "AKY", "user": "ann", "isEnabled": false, "createdAt": "2026-01-02T03:04:05Z",
                "note": "" }] }
            """,
            "list");

        run.Output.ShouldBe("""
            ACCESS KEY  USER  STATE     CREATED                   NOTE
            AKX         root  enabled   2026-01-02T03:04:05.000Z  n
            AKY         ann   disabled  2026-01-02T03:04:05.000Z

            """);
    }

    [Fact]
    public async Task Sealing_tells_what_it_did_and_what_it_could_not_open()
    {
        ControlRun run = await RunAsync("200 OK", """{ "keyId": "ab12", "sealed": 2, "unreadable": [] }""", "seal");
        run.ShouldBe(new ControlRun(0, "2 secrets sealed with key ab12\n", ""));
        _node.Requests.ShouldHaveSingleItem().ShouldStartWith("POST /credentials/seal ");

        run = await RunAsync("200 OK", """{ "keyId": "ab12", "sealed": 0, "unreadable": ["AKX"] }""", "seal");
        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain("access key AKX is sealed with a key that is not in the ring");
    }

    [Fact]
    public async Task A_note_stays_in_its_row()
    {
        ControlRun run = await RunAsync(
            "200 OK",
            """
            { "credentials": [
              { "accessKey": "AKX", "isEnabled": true, "createdAt": "2026-01-02T03:04:05Z",
                "note": "n\nAKY  \u001b[8m" }] }
            """,
            "list");

        run.Output.TrimEnd().Split('\n').Length.ShouldBe(2);
        run.Output.ShouldContain("n\\u000aAKY  \\u001b[8m");
    }

    [Theory]
    [InlineData("disable", "POST /credentials/AK%2F1/disable ")]
    [InlineData("enable", "POST /credentials/AK%2F1/enable ")]
    [InlineData("delete", "DELETE /credentials/AK%2F1 ")]
    public async Task A_key_is_changed_by_its_name(string verb, string request)
    {
        (await RunAsync("200 OK", "AK/1 done\n", verb, "AK/1")).ShouldBe(new ControlRun(0, "AK/1 done\n", ""));

        _node.Requests.ShouldHaveSingleItem().ShouldStartWith(request);
    }

    [Fact]
    public async Task A_refusal_is_told_as_it_came()
    {
        ControlRun run = await RunAsync("404 Not Found", "there is no such access key", "enable", "AKZ");

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain("there is no such access key");
    }

    [Theory]
    [InlineData("create")]
    [InlineData("list")]
    public async Task An_answer_of_something_else_is_told_in_a_line(string verb)
    {
        (await RunAsync("200 OK", "<html>", verb)).ShouldSatisfyAllConditions(
            run => run.ExitCode.ShouldBe(1), run => run.Error.ShouldContain("its answer is no"));
    }

    private Task<ControlRun> RunAsync(string status, string answer, params string[] words)
    {
        _node.Script = (_, body) =>
        {
            _body = Encoding.UTF8.GetString(body);
            return (status, answer);
        };
        _node.Serve();
        return ControlRun.OfAsync(["credential", .. words, "--admin", _node.Admin]);
    }
}
