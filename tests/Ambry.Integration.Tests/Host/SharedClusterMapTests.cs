using Ambry.Disks;
using Ambry.Node.Cluster;
using Ambry.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Host;

/// <summary>Two processes whose cluster maps are agreed upon through one setting.</summary>
public sealed class SharedClusterMapTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-shared-map-").FullName;
    private readonly MemorySettings _settings = new();
    private readonly List<FileDisk> _disks = [];
    private ClusterMapStore _one = null!;
    private ClusterMapStore _two = null!;

    public async Task InitializeAsync() => (_one, _two) = (await OpenAsync("one"), await OpenAsync("two"));

    public Task DisposeAsync()
    {
        _one.Dispose();
        _two.Dispose();
        _disks.ForEach(disk => disk.Dispose());
        Directory.Delete(_folder, recursive: true);
        return Task.CompletedTask;
    }

    [Fact]
    public async Task An_edit_reaches_the_others_through_the_setting()
    {
        await Shared(_one).RefreshAsync(default);
        await Shared(_two).RefreshAsync(default);
        (await Shared(_one).OfferAsync(Version(4), 3, default)).Result.ShouldBe(MapResult.Taken);
        _one.Live.Current.Layout.Version.ShouldBe(4);
        _two.Live.Current.Layout.Version.ShouldBe(3);

        await Shared(_two).RefreshAsync(default);

        _two.Live.Current.Layout.Version.ShouldBe(4);
        (_one.Fault ?? _two.Fault).ShouldBeNull();
    }

    [Fact]
    public async Task Of_two_edits_of_one_version_at_different_processes_one_is_refused_and_changes_nothing()
    {
        await Shared(_one).RefreshAsync(default);
        (await Shared(_one).OfferAsync(Version(4), 3, default)).Result.ShouldBe(MapResult.Taken);

        MapAnswer late = await Shared(_two).OfferAsync(Version(4, "other"), 3, default);

        (late.Result, late.Version).ShouldBe((MapResult.Outdated, 4));
        _two.Live.Current.Layout.Version.ShouldBe(3);
    }

    [Fact]
    public async Task Of_two_edits_at_the_very_moment_one_is_refused()
    {
        await Shared(_one).RefreshAsync(default);
        _settings.BeforeWrite = () => _settings
            .PutAsync(SharedClusterMap.SettingName, Version(4), null, default).AsTask().IsCompletedSuccessfully
            .ShouldBeTrue();

        (await Shared(_two).OfferAsync(Version(4, "other"), 3, default)).Result.ShouldBe(MapResult.Outdated);

        await Shared(_two).RefreshAsync(default);
        _two.Json.ToArray().ShouldBe(Version(4));
    }

    [Fact]
    public async Task A_process_is_given_the_edit_that_became_the_setting_and_has_not_heard_of_it()
    {
        await Shared(_one).RefreshAsync(default);
        await Shared(_one).OfferAsync(Version(4), 3, default);

        (await Shared(_two).OfferAsync(Version(4), 3, default)).Result.ShouldBe(MapResult.Taken);
        _two.Live.Current.Layout.Version.ShouldBe(4);
    }

    [Fact]
    public async Task A_setting_that_is_missing_or_older_is_made_from_the_own_map()
    {
        await Shared(_one).RefreshAsync(default);
        await _two.OfferAsync(Version(5), "a test", null, default);
        await Shared(_two).RefreshAsync(default);
        await Shared(_one).RefreshAsync(default);

        _one.Live.Current.Layout.Version.ShouldBe(5);
    }

    [Fact]
    public async Task Without_the_mapping_nothing_is_changed()
    {
        await Shared(_one).RefreshAsync(default);
        _settings.IsDown = true;

        MapAnswer answer = await Shared(_one).OfferAsync(Version(4), 3, default);

        answer.Result.ShouldBe(MapResult.Unavailable);
        answer.Faults.ShouldHaveSingleItem().ShouldContain("no leader");
        _one.Live.Current.Layout.Version.ShouldBe(3);
    }

    [Fact]
    public async Task What_is_no_map_is_left_alone()
    {
        await _settings.PutAsync(SharedClusterMap.SettingName, "nonsense"u8.ToArray(), null, default);
        await Shared(_one).RefreshAsync(default);
        _one.Live.Current.Layout.Version.ShouldBe(3);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(100_000)]
    public void A_value_comes_back_as_it_was_however_long(int length)
    {
        byte[] json = new byte[length];
        Array.Fill(json, (byte)' ');
        json[0] = (byte)'{';

        byte[] value = SharedClusterMap.Encode(json);

        value.Length.ShouldBeLessThanOrEqualTo(Math.Min(length, 64 * 1024));
        SharedClusterMap.TryDecode(value).ShouldBe(json);
    }

    private static byte[] Version(int version, string rack = "rack-a") =>
        ClusterMapStoreTests.Version(version, rack).ToJson();

    private SharedClusterMap Shared(ClusterMapStore mapStore) => new(_settings, mapStore, NullLogger.Instance);

    private async Task<ClusterMapStore> OpenAsync(string name)
    {
        var disk = new FileDisk(Path.Combine(_folder, name));
        _disks.Add(disk);
        string given = Path.Combine(_folder, name + ".json");
        await File.WriteAllBytesAsync(given, Version(3));
        return await ClusterMapStore.OpenAsync(disk, given, new DataCenterId(1), NullLogger.Instance, default);
    }
}
