using System.Net.Sockets;
using Ambry.Configuration;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Host;

/// <summary>The executable with the processor count and the heap of a large machine.</summary>
public sealed class LargeMachineTests
{
    [Theory]
    [InlineData(7, 5, 256, 160, 64, 2)]
    [InlineData(8, 1, 256, 320, 128, 4)]
    [InlineData(4, 12, 256, 640, 256, 8)]
    [InlineData(64, 12, 3, 160, 64, 2)]
    [InlineData(64, 12, 6, 480, 192, 6)]
    [InlineData(256, 90, 1024, 2560, 1024, 8)]
    public void Limits_grow_with_cores_or_disks_as_far_as_memory_allows(
        int cores, int disks, long gibibytes, long router, long peers, int connections)
    {
        var memory = new MemoryBudget(gibibytes << 30, cores) { Disks = disks };

        (memory.RouterBytes >> 20, memory.PeerContentBytes >> 20, memory.BulkConnections)
            .ShouldBe((router, peers, connections));
    }

    [Theory]
    [InlineData("64", "0x400000000", null, true)]
    [InlineData("64", "0x400000000", "0", false)]
    [InlineData("64", "0x40000000", null, false)]
    [InlineData("4", "0x400000000", null, false)]
    [Trait("Form", "Long")]
    public async Task The_machine_chooses_the_collector_unless_the_operator_does(
        string cores, string heap, string? choice, bool isParallel)
    {
        await using var ambry = new AmbryProcess
        {
            Variables = { ["DOTNET_PROCESSOR_COUNT"] = cores, ["DOTNET_GCHeapHardLimit"] = heap },
        };
        if (choice is not null)
        {
            ambry.Variables["DOTNET_gcServer"] = choice;
        }

        DirectoryInfo links = Directory.CreateTempSubdirectory("ambry-link-");
        ambry.Executable = File.CreateSymbolicLink($"{links}/minio", $"{Programs.Folder}/ambry").FullName;
        await ambry.StartAsync();
        links.Delete(recursive: true);

        Directory.GetDirectories($"/proc/{ambry.ProcessId}/task").Any(IsOfParallelCollector).ShouldBe(isParallel);
        (await File.ReadAllTextAsync($"/proc/{ambry.ProcessId}/comm")).ShouldBe("minio\n");
        var client = new SignedClient(ambry);
        byte[] content = TestContent.Bytes(1, 9 << 20);
        (await client.SendAsync("PUT", "/large")).Status.ShouldBe(200);
        await client.SendAsync(client.Sign("PUT", "/large/one", payloadHash: "UNSIGNED-PAYLOAD"), content);
        (await client.SendAsync("GET", "/large/one")).Body.AsSpan().SequenceEqual(content).ShouldBeTrue();

        // Diagnostic tools can still connect.
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(Directory
            .GetFiles(Path.GetTempPath(), $"dotnet-diagnostic-{ambry.ProcessId}-*").MaxBy(File.GetLastWriteTimeUtc)!));
        (await ambry.TerminateAsync()).ShouldBe(0, ambry.Output.ToString());
    }

    private static bool IsOfParallelCollector(string thread)
    {
        try
        {
            return File.ReadAllText($"{thread}/comm").StartsWith(".NET Server GC", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            // The thread has ended.
            return false;
        }
    }
}
