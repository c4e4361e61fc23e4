using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Host;

public sealed class OwnInstrumentsTests
{
    [Fact]
    public async Task A_server_counts_no_request_of_another_one_in_its_process()
    {
        const string Requests = "ambry_gateway_request_duration_seconds_count{";
        await using var idle = new InProcessServer();
        await using var busy = new InProcessServer();
        await idle.StartAsync();
        await busy.StartAsync();
        using var http = new HttpClient();

        (await http.GetAsync(new Uri($"{busy.Endpoint}/bucket/key"))).Dispose();

        await Poll.UntilAsync(
            async () => (await ScrapeAsync(busy)).Contains(Requests, StringComparison.Ordinal), Poll.Limit, "counted");
        (await ScrapeAsync(idle)).ShouldNotContain(Requests);

        Task<string> ScrapeAsync(TestServer server) => http.GetStringAsync(new Uri($"{server.AdminEndpoint}/metrics"));
    }
}
