using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Ambry.Admin.Metrics;
using Ambry.Configuration;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Metadata.Placement;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Shapes;

/// <summary>Whole nodes in this process, with real connections. Each has all roles and one disk.</summary>
[Collection(nameof(AloneCollection))]
[Trait("Form", "Long")]
public sealed class IdleRequestsTests(ITestOutputHelper output)
{
    /// <summary>Every periodic request falls into it at least once.</summary>
    private const int WindowSeconds = 30;

    private const int Members = 3;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);

    /// <summary>
    /// This process holds both ends of each connection, and after their start all nodes call each other within seconds.
    /// For a hundred nodes these are 19,800 sockets, so unused ones must close early to stay within a limit of 20,000
    /// open files. The nodes also share the cores.
    /// </summary>
    private static readonly PeerTimeouts Timeouts =
        new(Answer: TimeSpan.FromSeconds(10), Connect: TimeSpan.FromSeconds(5)) { Idle = TimeSpan.FromSeconds(2) };

    [Theory]
    [InlineData(30)]
    [InlineData(100)]
    public async Task With_more_than_ten_machines_the_idle_requests_of_one_at_most_double(int machines) =>
        (await MeasureAsync(machines: 10) / await MeasureAsync(machines)).ShouldBeGreaterThanOrEqualTo(0.5);

    private async Task<double> MeasureAsync(int machines)
    {
        await using var files =
            new ShapedStore(Shape.OwnMap, machines: machines) { Shards = 36, Partitions = machines };
        files.Members = [.. files.Machines.Take(Members)];
        using var metrics = new MetricsText();
        List<TestNode> nodes = [];
        try
        {
            foreach (StoreMachine machine in files.Machines)
            {
                machine.ElectionTimeout = TimeSpan.FromSeconds(2);
                string[] words = ["server", .. await files.WordsOfAsync(machine)];
                var options = await machine.ReadOptionsAsync(words, default);
                options = options with { MetadataStore = options.MetadataStore with { PeerTimeouts = Timeouts } };
                nodes.Add(new TestNode(options) { PlansLayout = true, SharedMetrics = metrics });
            }

            await Task.WhenAll(nodes.Select(node => node.OpenAsync()));
            await PlaceAsync(nodes);
            var counts = await CountRequestsAsync();
            double scale = 1.0 / WindowSeconds / machines;
            output.WriteLine($"{machines} machines, requests of one a second: {counts.Values.Sum() * scale:F1}; "
                + string.Join(", ", counts.OrderBy(one => one.Key).Select(one => $"{one.Key} {one.Value * scale:F2}")));
            return counts.Values.Sum() * scale;
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.StopAsync()));
        }
    }

    /// <summary>Returns once every node has a shard, serves and is idle.</summary>
    private static async Task PlaceAsync(List<TestNode> nodes)
    {
        // The other nodes are not ready before they have a shard.
        await Poll.UntilAsync(
            () => Task.FromResult(nodes.Take(Members).All(node => node.Node.Fault is null)), Limit, "no leaders");
        var store = (IMetadataAdmin)await nodes[0].Node.MetadataStore.StoreAsync(default);
        DataNodeId[] all = [.. nodes.Select(node => node.Node.Local.All[0].Id)];
        await Poll.UntilAsync(
            async () => await store.Placements.PlaceAsync(replicas: 3, all, default) is null, Limit, "no placement");
        await Poll.UntilAsync(
            () => Task.FromResult(store.Placements.Current!.IsSettled
                && nodes.All(node => node.Node is { Workers.Activity.IsIdle: true, Fault: null })),
            Limit,
            () => DescribeUnrest(store.Placements.Current!, nodes));
        store.Placements.Current!.Holders.ShouldBe(all, ignoreOrder: true);
    }

    private static string DescribeUnrest(ShardPlacement placement, List<TestNode> nodes)
    {
        var faults = nodes
            .SelectMany(node => node.Node.Workers.ToReports()
                .Where(worker => worker.IsFailing)
                .Select(worker => $"{worker.Name}: {worker.LastError}")
                .Append(node.Node.Fault))
            .OfType<string>()
            .CountBy(fault => fault)
            .Select(fault => $"{fault.Value} times {fault.Key}");
        return string.Join('\n', [
            $"the nodes do not come to rest: {nodes.Count(node => !node.Node.Workers.Activity.IsIdle)} are active",
            $"the placement is {(placement.IsSettled ? "settled" : "not settled")}: {placement.Fault}",
            .. placement.Moves.Select(move => $"{move}"),
            .. faults]);
    }

    private static async Task<ConcurrentDictionary<string, int>> CountRequestsAsync()
    {
        ConcurrentDictionary<string, int> counts = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "ambry.network.request.duration")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, _, tags, _) =>
        {
            if (tags is [{ Value: "client" }, { Value: string operation }, ..])
            {
                counts.AddOrUpdate(operation, 1, (_, count) => count + 1);
            }
        });
        listener.Start();
        await Pauses.ForAsync(WindowSeconds * 1000);
        return counts;
    }
}
