using System.Text;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Admin;

/// <summary>`ambryctl status` shows the problems of the other `status` verbs, and the checks that failed.</summary>
public sealed class StatusAgreementTests
{
    [Fact]
    public async Task A_dead_scanner_a_failed_inventory_and_a_failed_check_need_attention()
    {
        const string Inventory = """
            <InventoryConfiguration><Id>all</Id><IsEnabled>true</IsEnabled>
            <Destination><S3BucketDestination><Bucket>arn:aws:s3:::gone</Bucket><Format>CSV</Format>
            </S3BucketDestination></Destination><Schedule><Frequency>Daily</Frequency></Schedule>
            <IncludedObjectVersions>Current</IncludedObjectVersions></InventoryConfiguration>
            """;
        await using var server = new InProcessServer();
        await server.StartAsync("--scanner", $"av=clamd://127.0.0.1:{FreePorts.Next()}");
        var client = new SignedClient(server);
        await client.SendAsync("PUT", "/media");
        await client.SendAsync("PUT", "/gone");
        byte[] document = Encoding.UTF8.GetBytes(Inventory);
        (await client.SendAsync("PUT", "/media", [("inventory", ""), ("id", "all")], body: document))
            .Status.ShouldBeInRange(200, 204);
        (await client.SendAsync("DELETE", "/gone")).Status.ShouldBe(204);
        await ControlAsync("inventory run --bucket media --id all").ShouldExitAsync(0);
        await Poll.UntilAsync(
            async () => (await ControlAsync("inventory status --bucket media")).Output.Contains("failed at"),
            Poll.Limit,
            "the inventory does not fail");
        await ControlAsync("scan status").ShouldExitAsync(1);
        await server.Node.MetadataStore.Settings!.PutAsync("import/broken", "{"u8.ToArray(), null, default);

        string status = await ControlAsync("status").ShouldExitAsync(1);

        status.ShouldContain("The scanner av is unavailable");
        status.ShouldContain("The inventory all of media has failed");
        status.ShouldContain("The check of the imports failed");

        Task<(int Exit, string Output)> ControlAsync(string line) =>
            Programs.ControlAsync([.. line.Split(' '), "--admin", new Uri(server.AdminEndpoint).Authority]);
    }
}
