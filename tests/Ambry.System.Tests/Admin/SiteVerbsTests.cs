using System.Text.Json.Nodes;
using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Admin;

/// <summary>`ambryctl site` against two servers. `compat-tests/run --suite sites` covers the clients' side.</summary>
public sealed class SiteVerbsTests : IAsyncLifetime
{
    private readonly AmbryProcess _east = new();
    private readonly AmbryProcess _west = new();

    public Task InitializeAsync() => Task.WhenAll(StartAsync(_east), StartAsync(_west));

    public async Task DisposeAsync()
    {
        await _east.DisposeAsync();
        await _west.DisposeAsync();
    }

    [Fact]
    public async Task A_site_joins_is_verified_and_takes_the_place_of_a_lost_primary()
    {
        var (east, west) = (new SignedClient(_east), new SignedClient(_west));
        (await east.SendAsync("PUT", "/plain")).Status.ShouldBe(200);
        (await east.SendAsync("PUT", "/plain/key", body: [1, 2, 3])).Status.ShouldBe(200);
        await ExpectAsync(_east, "site status", 0, "no group");
        await ExpectAsync(_east, "site verify", 1, "no group");
        await ExpectAsync(_east, "site add any", 1, "cannot name one");

        string invitation = await ExpectAsync(_east, "site add west --own-name east", 0, "writes wins: plain");
        await ExpectAsync(_west, $"site join {invitation[..40]}", 1, "not a whole invitation");
        await ExpectAsync(_west, $"site join {invitation}", 0, "joined as west");
        await ExpectAsync(_east, "site verify --peer West", 0, "differences 0, versions at west 1, versions here 1");
        await ExpectAsync(_west, "site repair --bucket plain", 0, "checked 1, checked bytes 3");
        await ExpectAsync(_west, "site status", 0, "site west: secondary, the primary is east");
        await ExpectAsync(_east, "target list", 0, "there are no targets");
        await ExpectAsync(_east, "mapping rebuild --yes", 1, "site repair");
        await ExpectAsync(_east, $"import start --from {_west.DataFolder}", 1, "a site cannot import");
        await ExpectAsync(_east, "site give-up west plain", 1, "no failed version");
        await ExpectAsync(_west, "site compare", 0, "has begun");

        await ExpectAsync(_west, "site bucket plain --writing-site east --peer-reads off", 0, "east, peer reads off");
        (await west.SendAsync("PUT", "/plain/other", body: [1])).Status.ShouldNotBe(200);
        await ExpectAsync(_east, "site bucket plain", 0, "east, peer reads off");

        await _east.KillAsync();
        await ExpectAsync(_west, "site promote", 2, "--yes");
        await ExpectAsync(_west, "site remove east --yes", 1, "run 'site promote' first");
        await ExpectAsync(_west, "site promote --yes", 0, "is the primary");
        await ExpectAsync(_west, "site remove east --yes", 0, "is removed");
        await ExpectAsync(_west, "site bucket plain --writing-site any", 0, "writing site any");
        (await west.SendAsync("PUT", "/plain/other", body: [1])).Status.ShouldBe(200);

        await ExpectAsync(_west, "site block SOMEKEY", 0, "is blocked");
        JsonNode status = JsonNode.Parse(await ExpectAsync(_west, "site status --json", 0, "SOMEKEY"))!;
        $"{status["site"]!["primary"]} {status["site"]!["epoch"]}".ShouldBe("west 2");
        await ExpectAsync(_west, "site unblock SOMEKEY", 0, "no longer");
        await ExpectAsync(_west, "site unblock SOMEKEY", 1, "not blocked");
        $"{_east.Output}{_west.Output}".ShouldNotContain(invitation[..40]);
    }

    [Fact]
    public async Task An_invitation_is_listed_until_it_is_withdrawn_and_a_removed_site_until_its_secrets_are_replaced()
    {
        foreach (string line in (string[])["site remove West --yes", "site withdraw west"])
        {
            string invitation = await ExpectAsync(_east, "site add west", 0, "secret");
            await ExpectAsync(_east, "site status", 0, "invitation for west");
            await ExpectAsync(_east, line, 0, "is withdrawn");
            await ExpectAsync(_west, $"site join {invitation}", 1, "withdrawn");
        }

        await ExpectAsync(_west, $"site join {await ExpectAsync(_east, "site add west", 0, "secret")}", 0, "joined");
        await ExpectAsync(_east, "site withdraw west", 1, "no open invitation");
        await ExpectAllAsync("credential create --access-key KNOWN --secret-key old-secret", "kms create one");
        await ExpectAllAsync("session revoke --all", "site remove west --yes --force", "credential create");
        string status = await ExpectAsync(_east, "site status", 0, "1 access key: KNOWN");
        status.ShouldContain("kms rotate one");
        status.ShouldContain("key of sessions");

        await ExpectAllAsync("session revoke --all", "kms rotate one", "credential delete KNOWN");
        await ExpectAllAsync("credential create --access-key KNOWN --secret-key new-secret");
        (await ExpectAsync(_east, "site status", 0, "primary")).ShouldNotMatch("KNOWN|rotate one|sessions|invitation");

        async Task ExpectAllAsync(params string[] lines)
        {
            foreach (string line in lines)
            {
                await ExpectAsync(_east, line, 0, "");
            }
        }
    }

    [Fact]
    public async Task A_secondary_removes_a_setting_through_the_primary()
    {
        await ExpectAsync(_west, $"site join {await ExpectAsync(_east, "site add west", 0, "secret")}", 0, "joined");
        (await new SignedClient(_west).SendAsync("PUT", "/plain")).Status.ShouldBe(200);
        await ExpectAsync(_west, "site bucket plain --peer-reads off", 0, "peer reads off");

        await ExpectAsync(_west, "site bucket plain --peer-reads on", 0, "peer reads on");
    }

    [Fact]
    public async Task A_primary_that_returns_from_a_copy_at_another_address_is_reported_and_recovers()
    {
        var (east, west) = (new SignedClient(_east), new SignedClient(_west));
        await ExpectAsync(_west, $"site join {await ExpectAsync(_east, "site add west", 0, "secret")}", 0, "joined");
        (await west.SendAsync("PUT", "/deleted")).Status.ShouldBe(200);
        await _east.KillAsync();
        string copy = Path.Combine(_west.DataFolder, "copy-of-east");
        CopyFolder(_east.DataFolder, copy);
        string scanner = $"av=clamd://127.0.0.1:{FreePorts.Next()}";
        await _east.StartAsync("--site-listen", $"127.0.0.1:{FreePorts.Next()}", "--scanner", scanner);
        (await east.SendAsync("PUT", "/later")).Status.ShouldBe(200);
        (await east.SendAsync("PUT", "/later/key", body: [1])).Status.ShouldBe(200);
        (await east.SendAsync("DELETE", "/deleted")).Status.ShouldBe(204);
        await ExpectAsync(_east, "scan enable --bucket later --scanner av", 0, "checks new uploads");
        await UntilAsync(_west, "status", 1, "lacks the scanner av");
        await ExpectAsync(_east, "scan disable --bucket later", 0, "not checked");
        await ExpectAsync(_east, "site verify", 0, "versions at west 1");

        await _east.KillAsync();
        Directory.Delete(_east.DataFolder, recursive: true);
        Directory.Move(copy, _east.DataFolder);
        string address = $"127.0.0.1:{FreePorts.Next()}";
        await _east.StartAsync("--site-listen", address);

        await ExpectAsync(_west, $"site address main {address}", 0, "answers at");
        await ExpectAsync(_east, "site status", 1, "rolled back");
        await ExpectAsync(_east, "site promote --yes", 1, "Promote another site");
        await UntilAsync(_west, "site status", 1, "site promote --yes");
        await ExpectAsync(_west, "site promote --yes", 0, "is the primary");
        await UntilAsync(_east, "site status", 0, "last rollback");
        await ExpectAsync(_east, "site verify", 0, "versions here 1");
        (await west.SendAsync("HEAD", "/deleted")).Status.ShouldBe(404);
        await ExpectAsync(_west, "site retry main", 0, "0 versions");
        await ExpectAsync(_west, "site remove main --yes --force", 0, "is removed");
        await UntilAsync(_east, "health", 1, "removed from its group");
    }

    private static void CopyFolder(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string folder in Directory.GetDirectories(from))
        {
            CopyFolder(folder, Path.Combine(to, Path.GetFileName(folder)));
        }

        foreach (string file in Directory.GetFiles(from))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }
    }

    private static Task UntilAsync(AmbryProcess ambry, string line, int exitCode, string text) => Poll.UntilAsync(
        async () => await Record.ExceptionAsync(() => ExpectAsync(ambry, line, exitCode, text)) is null,
        TimeSpan.FromSeconds(60),
        $"'{line}' never prints '{text}' with exit code {exitCode}");

    private static Task StartAsync(AmbryProcess ambry) =>
        ambry.StartAsync("--site-listen", $"127.0.0.1:{FreePorts.Next()}");

    /// <summary>Returns standard output; the text may also be in standard error.</summary>
    private static async Task<string> ExpectAsync(AmbryProcess ambry, string line, int exitCode, string text)
    {
        using StringWriter output = new(), error = new();
        string[] words = [.. line.Split(' '), "--admin", ambry.AdminEndpoint];

        int exit = await ControlLine.RunAsync(words, new(output, error, false, TimeProvider.System), default);

        $"{output}{error}".ShouldContain(text, customMessage: $"{output}{error}");
        exit.ShouldBe(exitCode, $"{output}{error}");
        return $"{output}".Trim();
    }
}
