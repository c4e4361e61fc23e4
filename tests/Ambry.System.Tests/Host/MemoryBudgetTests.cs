using Ambry.Configuration;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Host;

/// <summary>The executable under the heap limit that the runtime sets in a small container.</summary>
public sealed class MemoryBudgetTests
{
    private const string HeapLimit = "DOTNET_GCHeapHardLimit";
    private const string OfSmallContainer = "0xC000000";

    [Theory]
    [InlineData(64, 20, 5, 1_250)]
    [InlineData(192, 20, 5, 1_250)]
    [InlineData(384, 80, 20, 5_000)]
    [InlineData(640, 160, 40, 10_000)]
    [InlineData(1 << 20, 160, 40, 10_000)]
    public void Defaults_shrink_with_the_heap_to_an_eighth(long heap, long router, long cache, int connections)
    {
        var memory = new MemoryBudget(heap << 20);

        memory.DefaultOf(ServerSettings.RouterMemory).ShouldBe(router << 20);
        memory.DefaultOf(MetadataSettings.CacheKey).ShouldBe(cache << 20);
        memory.ConnectionsMax.ShouldBe(connections);
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task Forty_large_uploads_at_once_fit_into_a_container_of_256_mebibytes()
    {
        await using var ambry = new AmbryProcess { Variables = { [HeapLimit] = OfSmallContainer } };
        await ambry.StartAsync();
        var client = new SignedClient(ambry);
        (await client.SendAsync("PUT", "/small")).Status.ShouldBe(200);
        byte[] content = TestContent.Bytes(1, 12 << 20);

        RawResponse[] puts = await Task.WhenAll(Enumerable.Range(0, 40).Select(number =>
            client.SendAsync(client.Sign("PUT", $"/small/{number}", payloadHash: "UNSIGNED-PAYLOAD"), content)));

        puts.ShouldAllBe(put => put.Status == 200 || put.Code == "SlowDown", ambry.Output.ToString());
        RawResponse read = await client.SendAsync("GET", $"/small/{Array.FindIndex(puts, put => put.Status == 200)}");
        read.Body.AsSpan().SequenceEqual(content).ShouldBeTrue();
        ambry.Output.ToString().ShouldNotContain("OutOfMemory");
    }

    [Theory]
    [InlineData("0x6000000", "--hard-delete", "give its container at least 256 MiB")]
    [InlineData(OfSmallContainer, "--router-memory=200MiB", "--router-memory and --metadata-cache allow 205 MiB")]
    [InlineData(OfSmallContainer, "--metadata-cache=40MiB", "--router-memory and --metadata-cache allow 72 MiB")]
    public async Task Too_little_memory_for_the_server_or_its_flags_is_a_warning(string heap, string flag, string text)
    {
        await using var ambry = new AmbryProcess { Variables = { [HeapLimit] = heap } };

        await ambry.StartAsync(flag);

        SpinWait.SpinUntil(() => ambry.Output.ToString().Contains(text, StringComparison.Ordinal), 60_000)
            .ShouldBeTrue(ambry.Output.ToString());
    }

    [Fact]
    public async Task A_configuration_gets_smaller_defaults_and_keeps_its_own_values()
    {
        await using var ambry = new AmbryProcess { Variables = { [HeapLimit] = OfSmallContainer } };
        string file = Path.Combine(ambry.DataFolder, "node.json");
        await File.WriteAllTextAsync(file, """
            { "roles": ["gateway", "metadata"], "dataDir": "data", "dataCenter": 1, "admin": "127.0.0.1:6101",
              "s3": { "listen": "127.0.0.1:6102" }, "metadata": { "cache": "40MiB" } }
            """);
        ambry.CommandLine = ["server", "--config", file, "--check"];

        (await ambry.RunAsync()).ShouldBe(0, ambry.Output.ToString());

        ambry.Output.ToString().ShouldContain("router.memory = 20MiB (by default)");
        ambry.Output.ToString().ShouldContain("metadata.cache = 40MiB");
    }
}
