using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Cluster;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

public sealed class ClusterMapStoreTests : IDisposable
{
    private static readonly DataCenterId Here = new(1);

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-map-").FullName;
    private readonly FileDisk _disk;

    public ClusterMapStoreTests() => _disk = new FileDisk(Path.Combine(_folder, "data"));

    private string Given => Path.Combine(_folder, "given.json");

    public void Dispose()
    {
        _disk.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task The_first_map_is_kept_and_found_again_without_its_file()
    {
        using (var first = await OpenAsync(Version(3)))
        {
            first.Live.Current.Layout.Version.ShouldBe(3);
        }

        File.Delete(Given);
        using var again = await ClusterMapStore.OpenAsync(_disk, null, Here, NullLogger.Instance, default);
        again.Live.Current.Layout.Version.ShouldBe(3);
    }

    [Theory]
    [InlineData(3, 5)]
    [InlineData(5, 3)]
    public async Task The_newer_of_the_kept_and_the_given_map_counts(int kept, int given)
    {
        (await OpenAsync(Version(kept))).Dispose();
        using var mapStore = await OpenAsync(Version(given));
        mapStore.Live.Current.Layout.Version.ShouldBe(5);
        mapStore.Fault.ShouldBeNull();
    }

    [Fact]
    public async Task Without_any_map_the_start_fails() => (await Should.ThrowAsync<StartupException>(
        () => ClusterMapStore.OpenAsync(_disk, null, Here, NullLogger.Instance, default)))
        .Message.ShouldContain("clusterMap");

    [Fact]
    public async Task A_map_without_this_data_centre_fails_the_start()
    {
        await File.WriteAllBytesAsync(Given, Version(3).ToJson());
        (await Should.ThrowAsync<StartupException>(() => ClusterMapStore.OpenAsync(
            _disk, Given, new DataCenterId(9), NullLogger.Instance, default))).Message.ShouldContain("id 9");
    }

    [Fact]
    public async Task A_newer_map_is_durable_before_anybody_follows_it()
    {
        using var mapStore = await OpenAsync(Version(3));
        long durable = 0;
        mapStore.Use(async (view, token) =>
        {
            byte[]? kept = await _disk.TryReadAllAsync(ClusterMapStore.FileName, 1 << 20, token);
            durable = ClusterLayout.Parse(kept).Layout!.Version;
            view.ShouldBeSameAs(mapStore.Live.Current);
        });

        (await OfferAsync(mapStore, Version(4), editedFrom: 3)).Result.ShouldBe(MapResult.Taken);

        durable.ShouldBe(4);
        ClusterLayout.Parse(mapStore.Json).Layout!.Version.ShouldBe(4);
    }

    [Fact]
    public async Task A_map_is_refused_when_it_is_older_or_was_made_from_an_older_one()
    {
        using var mapStore = await OpenAsync(Version(5));

        (await OfferAsync(mapStore, Version(4), null)).Result.ShouldBe(MapResult.Outdated);
        (await OfferAsync(mapStore, Version(6), editedFrom: 4)).ShouldBe(
            new MapAnswer(MapResult.Outdated, 5, 6, []), new SameAnswer());
        (await OfferAsync(mapStore, Version(5), editedFrom: 5)).Result.ShouldBe(MapResult.Known);
        mapStore.Live.Current.Layout.Version.ShouldBe(5);
    }

    [Fact]
    public async Task A_node_that_missed_a_map_takes_a_later_one()
    {
        using var mapStore = await OpenAsync(Version(3));
        (await OfferAsync(mapStore, Version(7), editedFrom: 6)).Result.ShouldBe(MapResult.Taken);
    }

    [Fact]
    public async Task Two_maps_of_one_version_are_a_fault_until_a_newer_one_comes()
    {
        using var mapStore = await OpenAsync(Version(3));

        (await OfferAsync(mapStore, Version(3, "rack-b"), null)).Result.ShouldBe(MapResult.Split);
        mapStore.Fault.ShouldBe("two different cluster maps have version 3");
        (await OfferAsync(mapStore, Version(4), null)).Result.ShouldBe(MapResult.Taken);
        mapStore.Fault.ShouldBeNull();
    }

    [Theory]
    [InlineData(false, "Outdated")]
    [InlineData(true, "Known")]
    public async Task An_edit_that_a_concurrent_one_has_overtaken_is_no_fault(bool isEqual, string result)
    {
        using var mapStore = await OpenAsync(Version(3));
        byte[] edit = (isEqual ? Version(3) : Version(3, "rack-b")).ToJson();

        MapAnswer answer = await mapStore.OfferAsync(edit, "A test", editedFrom: 2, default, agree: _ => default);

        ($"{answer.Result}", mapStore.Fault).ShouldBe((result, null));
    }

    [Fact]
    public async Task A_map_of_another_cluster_or_with_faults_is_not_taken()
    {
        using var mapStore = await OpenAsync(Version(3));
        ClusterLayout other = Version(4) with
        {
            HardwareLayout = Version(4).HardwareLayout with { ClusterName = "other" },
            PartitionLayout = Version(4).PartitionLayout with { ClusterName = "other" },
        };

        (await OfferAsync(mapStore, other, null)).Faults.ShouldHaveSingleItem().ShouldContain("clusterName");
        (await mapStore.OfferAsync("{"u8.ToArray(), "test", null, default)).Result.ShouldBe(MapResult.Invalid);
        mapStore.Live.Current.Layout.Version.ShouldBe(3);
    }

    [Fact]
    public async Task What_could_not_be_followed_is_tried_again()
    {
        using var mapStore = await OpenAsync(Version(3));
        var fails = true;
        mapStore.Use((_, _) => fails ? throw new IOException("no room") : ValueTask.CompletedTask);

        (await OfferAsync(mapStore, Version(4), null)).Result.ShouldBe(MapResult.Taken);
        mapStore.Fault.ShouldBe("cluster map 4 is not followed: no room");
        fails = false;
        await mapStore.FollowAsync(default);
        mapStore.Fault.ShouldBeNull();
    }

    internal static ClusterLayout Version(int version, string rack = "rack-a")
    {
        ClusterLayout layout = EmbeddedLayout.Create(Here, new DataNodeId("localhost", 1), "/d", 1, 1L << 30);
        DatacenterLayout here = layout.HardwareLayout.Datacenters[0];
        return layout with
        {
            HardwareLayout = layout.HardwareLayout with
            {
                Version = version - layout.PartitionLayout.Version,
                Datacenters = [here with { DataNodes = [here.DataNodes[0] with { RackId = rack }] }],
            },
        };
    }

    private static ValueTask<MapAnswer> OfferAsync(ClusterMapStore mapStore, ClusterLayout map, long? editedFrom) =>
        mapStore.OfferAsync(map.ToJson(), "test", editedFrom, default);

    private async Task<ClusterMapStore> OpenAsync(ClusterLayout given)
    {
        await File.WriteAllBytesAsync(Given, given.ToJson());
        return await ClusterMapStore.OpenAsync(_disk, Given, Here, NullLogger.Instance, default);
    }

    private sealed class SameAnswer : IEqualityComparer<MapAnswer>
    {
        public bool Equals(MapAnswer? x, MapAnswer? y) =>
            (x?.Result, x?.Version, x?.Offered) == (y?.Result, y?.Version, y?.Offered);

        public int GetHashCode(MapAnswer answer) => answer.Version.GetHashCode();
    }
}
