using System.Text.Json.Nodes;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Admin;

/// <summary>`ambryctl status` against a real process.</summary>
[Trait("Form", "Long")]
public sealed class StatusCommandTests
{
    [Fact]
    public async Task The_history_survives_a_restart_and_its_loss_costs_nothing_else()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        using var http = new HttpClient();
        (await http.GetAsync($"{ambry.Endpoint}/")).Dispose();
        await Poll.UntilAsync(HasRefusalAsync, TimeSpan.FromSeconds(60), "the request is in the history");

        await ambry.TerminateAsync();
        await ambry.StartAsync();
        (await HasRefusalAsync()).ShouldBeTrue();

        await ambry.KillAsync();
        await File.WriteAllTextAsync(Path.Combine(ambry.DataFolder, "admin_history"), "damaged");
        await ambry.StartAsync();
        (await HasRefusalAsync()).ShouldBeFalse();

        // The machine's own disk may be nearly full.
        JsonNode.Parse((await StatusAsync("--json")).Output)!["findings"]!.AsArray()
            .Select(finding => $"{finding!["kind"]}").ShouldBeSubsetOf(["diskSpace"]);
        (await StatusAsync()).Output.ShouldMatch("this process +up ");
        (await StatusAsync("--node", "this process").ShouldExitAsync(0)).ShouldMatch("/disk0 +serving ");
        (await StatusAsync("--node", "nonsense").ShouldExitAsync(1)).ShouldContain("no such node");
        (await StatusAsync("--history", "8d").ShouldExitAsync(1)).ShouldContain("7d or less");

        Task<(int Exit, string Output)> StatusAsync(params string[] words) =>
            Programs.ControlAsync(["status", .. words, "--admin", ambry.AdminEndpoint]);

        async Task<bool> HasRefusalAsync() =>
            JsonNode.Parse(await StatusAsync("--history", "7d", "--json").ShouldExitAsync(0))!["points"]!.AsArray()
                .Any(point => (long)point!["clientErrors"]! > 0 && point["capacity"] is not null);
    }
}
