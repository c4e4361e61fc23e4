using Ambry.Log;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Storage;
using Ambry.Testing;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>Logs that were never written so: they are refused, each with what is wrong.</summary>
public sealed class RaftLogDamageTests
{
    private readonly SimDisk _disk = new();

    public static TheoryData<string> Wrongs => [.. Cases.Keys];

    private static CancellationToken Token => CancellationToken.None;

    private static Dictionary<string, (byte Kind, byte[] Header, byte[] Content)[]> Cases { get; } = new()
    {
        ["is not of a known kind and version"] = [(77, new byte[40], [])],
        ["has a false flag"] = [Change(Entries(0, 1, 1), 1, 1)],
        ["is of shard 3 of 3"] = [Entries(3, 1, 1)],
        ["has a wrong entry count"] = [Change(Entries(0, 1, 1), 12, 2)],
        ["has a false entry"] = [Change(Entries(0, 1, 1), 16 + 8, 9)],
        ["has more bytes than entries"] = [Change(Entries(0, 1, 1), 16 + 8, 1)],
        ["lacks entries of shard 0"] = [Entries(0, 2, 1)],
        ["begins at or below the base"] = [Base(0, 5, 1, isEmpty: true), Entries(0, 5, 1)],
        ["takes the base back"] = [Base(0, 5, 1, isEmpty: true), Base(0, 4, 1, isEmpty: false)],
        ["has another term than its entry"] = [Entries(0, 1, 1), Base(0, 1, 2, isEmpty: false)],
        ["goes back from term 5 to 4"] = [Term(0, 5), Term(0, 4)],
        ["is of a single member, behind records of groups"] = [Term(0, 5), (1, new byte[] { 1, 0, 0, 0 }, [])],
        ["is of a group that did not take over"] = [(1, new byte[] { 1, 0, 0, 0 }, []), Term(0, 5)],
        ["takes over what groups have written already"] = [Term(0, 5), Migration(1, 2, 3)],
        ["does not take over all shards"] = [Migration(1, 2)],
    };

    [Theory]
    [MemberData(nameof(Wrongs))]
    public async Task A_record_that_makes_no_sense_is_refused(string wrong)
    {
        await using (var log = await OpenLogAsync())
        {
            foreach (var (kind, header, content) in Cases[wrong])
            {
                await log.AppendAsync(new LogAppend(kind, header, Part3: content), Token);
            }
        }

        var refused = await Should.ThrowAsync<CorruptRecordException>(() => RaftLogNode.OpenAsync(_disk));
        refused.Message.ShouldContain(wrong);
    }

    [Fact]
    public async Task A_cut_log_without_the_vote_of_a_group_is_refused()
    {
        await using (var node = await RaftLogNode.OpenAsync(_disk))
        {
            for (int i = 1; i < 40; i++)
            {
                await RaftLogTests.AppendAsync(node.For(0), i, 1, count: 1, bytes: 6000);
            }

            await node.AppendLog.TruncateBelowAsync(node.AppendLog.DurableLsn, Token);
        }

        var refused = await Should.ThrowAsync<CorruptRecordException>(() => RaftLogNode.OpenAsync(_disk));
        refused.Message.ShouldContain("no base or no vote of shard 0");
    }

    [Fact]
    public async Task A_changed_bit_in_the_midst_of_the_log_is_found_and_a_torn_tail_is_not_damage()
    {
        await using (var node = await RaftLogNode.OpenAsync(_disk))
        {
            await RaftLogTests.AppendAsync(node.For(0), 1, 1, count: 1, bytes: 3000);
            await RaftLogTests.AppendAsync(node.For(0), 2, 1, count: 1, bytes: 3000);
        }

        string path = $"{RaftLogNode.Folder}/{_disk.ListFiles(RaftLogNode.Folder)[0]}";
        var damaged = _disk.Copy();
        damaged.FlipBit(path, 1000, 3);
        await Should.ThrowAsync<CorruptRecordException>(() => RaftLogNode.OpenAsync(damaged));

        // Without the mark of a clean end the last record may be one that was never answered.
        var torn = _disk.Copy();
        byte[] bytes = torn.Contents(path);
        int end = bytes.AsSpan().LastIndexOfAnyExcept((byte)0);
        bytes.AsSpan(end - 1500).Clear();
        torn.Overwrite(path, bytes);
        await using var after = await RaftLogNode.OpenAsync(torn);
        after.For(0).LastIndex.ShouldBe(1);
    }

    [Fact]
    public async Task Damage_met_by_a_read_is_an_error_of_that_read()
    {
        await using var node = await RaftLogNode.OpenAsync(_disk, options: RaftLogNode.Small(cache: 0));
        await RaftLogTests.AppendAsync(node.For(0), 1, 1, count: 1, bytes: 3000);
        await RaftLogTests.AppendAsync(node.For(0), 2, 1, count: 1, bytes: 3000);
        _disk.FlipBit($"{RaftLogNode.Folder}/{_disk.ListFiles(RaftLogNode.Folder)[0]}", 1000, 3);

        await Should.ThrowAsync<CorruptRecordException>(async () => await node.For(0).ReadAsync(1, 1, 1, Token));
        (await node.For(0).ReadAsync(2, 2, 1, Token)).Count.ShouldBe(1);
    }

    [Fact]
    public void Records_are_as_the_formats_say()
    {
        RaftLogEntry[] entries = [new(258, 3, 0, new byte[] { 1 }), new(259, 4, 2, default)];
        Convert.ToHexString(GroupRecordCodec.WriteEntries(5, 258, entries)).ShouldBe(
            "01000500" + "0201000000000000" + "02000000" + "03000000000000000100000000"
            + "04000000000000000000000002");
        Convert.ToHexString(GroupRecordCodec.WriteTerm(5, 9, [0xAB, 0xCD])).ShouldBe(
            "01000500" + "0900000000000000" + "ABCD");
        Convert.ToHexString(GroupRecordCodec.WriteBase(5, 7, 6, isEmpty: false)).ShouldBe(
            "01000500" + "0700000000000000" + "0600000000000000");
        Convert.ToHexString(GroupRecordCodec.WriteBase(5, 7, 6, isEmpty: true)).ShouldBe(
            "01010500" + "0700000000000000" + "0600000000000000");
        Convert.ToHexString(GroupRecordCodec.WriteMigration(1, [8, 9])).ShouldBe(
            "01000200" + "0100000000000000" + "0800000000000000" + "0900000000000000");
    }

    private static (byte Kind, byte[] Header, byte[] Content) Entries(int shard, long start, long term) =>
        (NodeLogKind.Entries,
            GroupRecordCodec.WriteEntries(shard, start, [RaftLogModel.Entry(start, term, 1, 2, 3)]),
            [1, 2, 3]);

    private static (byte Kind, byte[] Header, byte[] Content) Term(int shard, long term) =>
        (NodeLogKind.Term, GroupRecordCodec.WriteTerm(shard, term, []), []);

    private static (byte Kind, byte[] Header, byte[] Content) Base(int shard, long index, long term, bool isEmpty) =>
        (NodeLogKind.Base, GroupRecordCodec.WriteBase(shard, index, term, isEmpty), []);

    private static (byte Kind, byte[] Header, byte[] Content) Migration(params long[] indexes) =>
        (NodeLogKind.Migration, GroupRecordCodec.WriteMigration(1, indexes), []);

    private static (byte Kind, byte[] Header, byte[] Content) Change(
        (byte Kind, byte[] Header, byte[] Content) record, int offset, byte value)
    {
        record.Header[offset] = value;
        return record;
    }

    private async Task<AppendLog> OpenLogAsync() => await AppendLog.OpenAsync(
        _disk, RaftLogNode.Folder, RaftLogNode.LogOptions(), new FakeTimeProvider(), null, Token);
}
