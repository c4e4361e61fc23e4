using Shouldly;
using Xunit;

namespace Ambry.Tests.Control;

/// <summary>`ambryctl mapping` against a listener that answers what the test says.</summary>
public sealed class ControlMetadataTests : IAsyncDisposable
{
    private const string Running = """
        { "id": "a1", "kind": "verify", "state": "running", "startedAt": "2026-01-02T03:04:05Z",
          "counters": { "names": 10 }, "findingCount": 0, "findings": [] }
        """;

    private readonly FakeNode _node = new();

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task The_status_shows_leaders_and_who_lags()
    {
        ControlRun run = await RunAsync(_ => ("200 OK", Status("\"10.0.0.1:6001\"", "null")), "status");

        run.ExitCode.ShouldBe(0, run.Error);
        run.Output.ShouldBe("""
            MEMBER         LEADS  LAGS  STATE
            10.0.0.1:6001  1      0     well
            10.0.0.2:6001  0      1     well

            SHARD  LEADER         TERM  COMMITTED  BEHIND
            0      10.0.0.1:6001  3     5000       10.0.0.2:6001 by 4000

            """);
    }

    [Theory]
    [InlineData("null", "null")]
    [InlineData("\"10.0.0.1:6001\"", "\"does not answer\"")]
    public async Task A_shard_without_a_leader_or_a_silent_member_is_not_well(string leader, string fault)
    {
        ControlRun run = await RunAsync(_ => ("200 OK", Status(leader, fault)), "status");

        run.ExitCode.ShouldBe(1);
        run.Output.ShouldContain(leader == "null" ? "none" : "does not answer");
    }

    [Fact]
    public async Task The_status_as_json_is_what_came()
    {
        string status = Status("null", "null");
        (await RunAsync(_ => ("200 OK", status), "status", "--json")).Output.ShouldBe(status);
    }

    [Theory]
    [InlineData("<html>")]
    [InlineData("[]")]
    [InlineData("""{ "members": [] }""")]
    public async Task What_is_no_status_is_told_in_a_line(string body)
    {
        ControlRun run = await RunAsync(_ => ("200 OK", body), "status");

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain("its answer is no status of a metadata store");
    }

    [Theory]
    [InlineData("done", 0, "verify: 20 names (names 20)\n")]
    [InlineData("found", 1, "a/b has no blob\\u000a\\u001b[31m\nand 1 more\nverify found: 20 names (names 20)\n")]
    public async Task A_job_is_followed_to_its_end(string state, int exit, string output)
    {
        int asked = 0;
        string findings = state == "found" ? "\"a/b has no blob\\n\\u001b[31m\"" : "";
        ControlRun run = await RunAsync(
            request => request switch
            {
                "POST /mapping/verify" => ("202 Accepted", Running),
                "GET /jobs?id=a1" when ++asked < 3 => ("200 OK", Running),
                "GET /jobs?id=a1" => ("200 OK", $$"""
                    { "id": "a1", "kind": "verify", "state": "{{state}}", "startedAt": "2026-01-02T03:04:05Z",
                      "line": "20 names", "counters": { "names": 20 },
                      "findingCount": {{(state == "found" ? 2 : 0)}}, "findings": [{{findings}}] }
                    """),
                _ => ("404 Not Found", ""),
            },
            "verify");

        run.ShouldBe(new ControlRun(exit, output, ""));
    }

    [Fact]
    public async Task A_job_that_failed_is_told_as_an_error()
    {
        ControlRun run = await RunAsync(
            request => request.StartsWith("POST", StringComparison.Ordinal)
                ? ("202 Accepted", Running)
                : ("200 OK", Running.Replace("running", "failed")
                    .Replace("\"counters\"", "\"line\": \"no\", \"counters\"")),
            "verify");

        run.ShouldBe(new ControlRun(1, "", "ambryctl: verify failed: no (names 10)\n"));
    }

    [Fact]
    public async Task A_job_of_which_a_restarted_process_knows_nothing_is_lost()
    {
        ControlRun run = await RunAsync(
            request => request.StartsWith("POST", StringComparison.Ordinal)
                ? ("202 Accepted", Running)
                : ("200 OK", Running.Replace("a1", "b2")),
            "verify");

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain("the process was started anew");
    }

    [Theory]
    [InlineData("done", 0, "verify (names 10)\n", "")]
    [InlineData("interrupted", 1, "", "ambryctl: verify interrupted (names 10)\n")]
    public async Task A_job_is_followed_through_a_restart(string state, int exit, string output, string error)
    {
        int asked = 0;
        ControlRun run = await RunAsync(
            _ => ++asked switch
            {
                1 => ("202 Accepted", Running),
                < 40 => ("503 Service Unavailable", "starting"),
                _ => ("200 OK", Running.Replace("running", state)),
            },
            "verify");

        run.ShouldBe(new ControlRun(exit, output, error));
    }

    [Fact]
    public async Task Another_job_than_the_named_one_is_not_cancelled()
    {
        ControlRun run = await RunAsync(_ => ("200 OK", Running), "job", "b2", "--cancel");

        run.Error.ShouldContain("there is no such job");
        _node.Requests.ShouldHaveSingleItem().ShouldStartWith("GET /jobs?id=b2 ");
    }

    [Fact]
    public async Task A_refused_job_is_told_as_it_came()
    {
        ControlRun run = await RunAsync(_ => ("409 Conflict", "not now: the job orphans runs"), "balance");

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldContain("409 Conflict not now: the job orphans runs");
    }

    [Theory]
    [InlineData("POST /mapping/members/10.0.0.4%3A6001/add", "add-member", "10.0.0.4:6001")]
    [InlineData("POST /mapping/members/10.0.0.4%3A6001/remove", "remove-member", "10.0.0.4:6001")]
    [InlineData("POST /mapping/balance", "balance")]
    [InlineData("POST /mapping/orphans ", "orphans")]
    [InlineData("POST /mapping/orphans?delete=true&minAge=2d", "orphans", "--delete", "--min-age", "2d")]
    [InlineData("POST /mapping/orphans?giveUp=a%2Cb", "orphans", "--give-up", "a", "--give-up", "b")]
    [InlineData("POST /mapping/rebuild", "rebuild", "--yes")]
    public async Task Verbs_ask_for_what_they_say(string request, params string[] words)
    {
        (await RunAsync(_ => ("202 Accepted", Running), [.. words, "--detach"])).Output
            .ShouldBe("job a1 runs; see 'ambryctl jobs' and 'ambryctl mapping job a1'\n");

        _node.Requests.ShouldHaveSingleItem().ShouldStartWith(request);
    }

    [Theory]
    [InlineData("rebuild")]
    [InlineData("add-member", "10.0.0.4")]
    public async Task Words_that_would_do_harm_or_mean_nothing_are_refused(params string[] words)
    {
        (await RunAsync(_ => ("200 OK", ""), words)).ExitCode.ShouldBe(2);
        _node.Requests.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_running_job_is_stopped_although_a_later_one_has_ended()
    {
        string ended = Running.Replace("a1", "b2").Replace("running", "done");

        await RunAsync(
            request => ("200 OK", request.Contains("/jobs/all") ? $$"""{"jobs": [{{ended}}, {{Running}}]}"""
                : request.Contains("a1") ? Running : ended),
            "job",
            "--cancel");

        _node.Requests[^1].ShouldStartWith("DELETE /jobs/a1 ");
    }

    [Fact]
    public async Task A_job_is_stopped_by_its_id()
    {
        ControlRun run = await RunAsync(_ => ("200 OK", Running), "job", "--cancel");

        run.Output.ShouldBe("verify stops\n");
        _node.Requests[1].ShouldStartWith("DELETE /jobs/a1 ");
    }

    [Fact]
    public async Task A_backup_is_a_file_only_when_it_came_whole()
    {
        string folder = Directory.CreateTempSubdirectory("ambryctl-").FullName;
        try
        {
            string file = Path.Combine(folder, "b");
            (await RunAsync(_ => ("503 Service Unavailable", "no"), "backup", file)).ExitCode.ShouldBe(1);
            Directory.GetFileSystemEntries(folder).ShouldBeEmpty();

            (await RunAsync(_ => ("200 OK", "all of it"), "backup", file)).ExitCode.ShouldBe(0);
            (await File.ReadAllTextAsync(file)).ShouldBe("all of it");
            Directory.GetFileSystemEntries(folder).ShouldHaveSingleItem();

            ControlRun again = await RunAsync(_ => ("200 OK", "other"), "backup", file);
            again.ExitCode.ShouldBe(2);
            again.Error.ShouldContain("is there already");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static string Status(string leader, string fault) => $$"""
        { "place": "replicated",
          "members": [
            { "node": "10.0.0.1:6001", "fault": null }, { "node": "10.0.0.2:6001", "fault": {{fault}} }],
          "shards": [{ "shard": 0, "leader": {{leader}}, "term": 3, "committed": 5000, "members": [
            { "node": "10.0.0.1:6001", "applied": 5000 }, { "node": "10.0.0.2:6001", "applied": 1000 }] }] }
        """;

    private Task<ControlRun> RunAsync(Func<string, (string, string)> answer, params string[] words)
    {
        if (_node.Script is null)
        {
            _node.Serve();
        }

        _node.Script = (request, _) => answer(request);
        var time = new JumpingTime(DateTimeOffset.UnixEpoch);
        return ControlRun.OfAsync(time, ["mapping", .. words, "--admin", _node.Admin]);
    }
}
