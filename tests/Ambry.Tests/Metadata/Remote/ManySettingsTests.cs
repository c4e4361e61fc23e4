using System.Globalization;
using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Raft.Remote;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>More settings than the first releases take, in a mapping whose members may be of those.</summary>
public sealed class ManySettingsTests : IAsyncLifetime
{
    private const int FirstMax = 10_000;

    private readonly ScriptedMembers _members = new(3, 2);
    private ClusterMetadataStore _store = null!;

    public async Task InitializeAsync() => _store = await ClusterMetadataStore.OpenAsync(
        new ClusterMetadataSetup
        {
            Seeds = _members.Names,
            Client = _members.ClientOf(null),
            Ids = new SequentialIds(1),
            Time = RunningTime.Instance,
            Logs = NullLoggerFactory.Instance,
        },
        default);

    public async Task DisposeAsync()
    {
        await _store.DisposeAsync();
        await _members.DisposeAsync();
    }

    [Fact]
    public async Task They_wait_until_every_member_knows_them_and_then_no_older_one_can_join()
    {
        await FillAsync(_store.Settings);
        _members.Script = (_, to, request) =>
            request is LevelRequest && to == _members.Names[1] ? WireFault.RequestLost : WireFault.None;
        (await PutAsync("one-more")).ShouldBe(MetadataError.TooLarge);
        (await PutAsync("s1")).ShouldBe(MetadataError.None, "it is there already");
        (await _store.Settings.FindAsync(CommandLevel.SettingName, default)).ShouldBeNull();
        (await _store.AddMemberAsync(_members.Names[1], null, default)).Failure.ShouldBeNull();

        _members.Script = (_, _, _) => WireFault.None;
        (await PutAsync("one-more")).ShouldBe(MetadataError.None);
        (await PutAsync("and-more")).ShouldBe(MetadataError.None);
        (await _store.Settings.FindAsync(CommandLevel.SettingName, default)).ShouldNotBeNull();

        _members.Script = (_, to, request) =>
            request is LevelRequest && to == _members.Names[1] ? WireFault.RequestLost : WireFault.None;
        (await PutAsync("and-yet-more")).ShouldBe(MetadataError.None, "it is known once and for all");
        (await _store.AddMemberAsync(_members.Names[1], null, default)).Failure.ShouldNotBeNull()
            .ShouldContain("upgrade it first");
    }

    [Fact]
    public async Task A_mapping_without_other_members_takes_them_at_once()
    {
        await using var alone = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 1 });
        await FillAsync(alone.Settings);
        (await alone.Settings.PutAsync("one-more", default, null, default)).Error.ShouldBe(MetadataError.None);
        (await alone.Settings.ListAsync("", default)).Count.ShouldBe(FirstMax + 2);
        (await alone.Settings.DeleteAsync("one-more", null, default)).Error.ShouldBe(MetadataError.None);
    }

    private static Task FillAsync(ISystemSettings settings) => Parallel.ForEachAsync(
        Enumerable.Range(0, FirstMax),
        new ParallelOptions { MaxDegreeOfParallelism = 64 },
        async (number, token) =>
        {
            string name = string.Create(CultureInfo.InvariantCulture, $"s{number}");
            (await settings.PutAsync(name, default, null, token)).Error.ShouldBe(MetadataError.None);
        });

    private async Task<MetadataError> PutAsync(string name) =>
        (await _store.Settings.PutAsync(name, default, null, default)).Error;
}
