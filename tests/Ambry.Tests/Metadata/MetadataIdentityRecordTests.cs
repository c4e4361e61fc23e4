using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public sealed class MetadataIdentityRecordTests
{
    [Fact]
    public void Only_the_identity_is_forgotten_and_its_version_stays()
    {
        var identity = new KnownIds(DateTimeOffset.UnixEpoch, [new Guid(1, 2, 3, [4, 5, 6, 7, 8, 9, 10, 11])]);
        var setting = new Setting(MetadataIdentityRecord.Setting, 7, MetadataIdentityRecord.Encode(identity));
        var item = new ShardItem(StateKeys.Setting(setting.Name), SettingCodec.Encode(setting));
        var other = new ShardItem(StateKeys.Setting("mapping/idle"), SettingCodec.Encode(setting));

        var forgotten = MetadataIdentityRecord.Forget(item);

        SettingCodec.TryDecode(setting.Name, forgotten.Value.Span, out var left).ShouldBeTrue();
        (left.Version, left.Value.Length).ShouldBe((7UL, 0));
        forgotten.Key.ToArray().ShouldBe(item.Key.ToArray());
        MetadataIdentityRecord.Decode(left.Value.Span).ShouldBeNull();
        MetadataIdentityRecord.Decode(setting.Value.Span)!.Ids.ShouldBe(identity.Ids);
        MetadataIdentityRecord.Forget(other).ShouldBe(other);
    }

    [Fact]
    public void The_first_form_had_one_id()
    {
        var id = new Guid(1, 2, 3, [4, 5, 6, 7, 8, 9, 10, 11]);
        var writer = new RecordWriter();
        writer.Id(id);
        writer.Time(DateTimeOffset.UnixEpoch);

        var known = MetadataIdentityRecord.Decode(writer.Finish())!;

        (known.BornAt, known.Ids.ShouldHaveSingleItem()).ShouldBe((DateTimeOffset.UnixEpoch, id));
    }

    [Fact]
    public void As_many_ids_are_remembered_as_fit_the_newest_ones()
    {
        var ids = new SequentialIds(seed: 4);
        var first = ids.NextId();
        var known = new KnownIds(DateTimeOffset.UnixEpoch, [first]);
        for (int i = 0; i < MetadataIdentityRecord.MaxIds; i++)
        {
            known = known.With(ids.NextId());
        }

        var read = MetadataIdentityRecord.Decode(MetadataIdentityRecord.Encode(known))!;

        read.Ids.ShouldBe(known.Ids);
        read.Ids.Count.ShouldBe(MetadataIdentityRecord.MaxIds);
        read.Ids.ShouldNotContain(first);
    }

    [Fact]
    public async Task A_folder_that_was_copied_back_does_not_know_who_wrote_since()
    {
        var disk = new SimDisk();
        var before = await IdentityAsync(disk);
        var copy = disk.Copy();
        var since = await IdentityAsync(disk);
        since.Covers(before.Id).ShouldBeTrue();

        var back = await IdentityAsync(copy);

        back.Covers(before.Id).ShouldBeTrue();
        back.Covers(since.Id).ShouldBeFalse();
        back.BornAt.ShouldBe(before.BornAt);
    }

    [Fact]
    public async Task A_mapping_that_forgot_its_identity_gets_one_other()
    {
        await using var store = InMemoryMetadataStore.Create(
            new MetadataOptions { ShardCount = 2 }, new SequentialIds(seed: 3), TimeProvider.System);
        var first = await store.GetIdentityAsync(default);
        (await store.GetIdentityAsync(default)).ShouldBe(first);

        await store.Settings.PutAsync(MetadataIdentityRecord.Setting, default, expectedVersion: null, default);
        var second = await store.GetIdentityAsync(default);

        second.Id.ShouldNotBe(first.Id);
        second.Covers(first.Id).ShouldBeFalse();
        (await store.GetIdentityAsync(default)).ShouldBe(second);
    }

    private static async Task<MetadataIdentity> IdentityAsync(SimDisk disk)
    {
        await using var store = await LocalMetadataStore.OpenAsync(
            disk, "mapping", new MetadataOptions { ShardCount = 2 }, TimeProvider.System, NullLoggerFactory.Instance,
            default);
        return await store.GetIdentityAsync(default);
    }
}
