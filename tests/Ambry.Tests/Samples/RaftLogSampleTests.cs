using Ambry.Metadata.Raft.Groups;
using Ambry.Testing;
using Ambry.Tests.Metadata.Raft;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Samples;

/// <summary>
/// A node log that groups took over from a single member, cut, with every kind of record. Written with
/// AMBRY_WRITE_SAMPLES=1, and read for ever.
/// </summary>
public sealed class RaftLogSampleTests
{
    private const string Sample = "v3/group-log.zip";

    private static CancellationToken Token => CancellationToken.None;

    [Fact]
    public async Task A_log_of_groups_is_made()
    {
        var made = await MakeAsync();
        byte[] packed = SampleArchive.Pack(made);
        await ShouldHoldAsync(made.Copy());
        if (Environment.GetEnvironmentVariable("AMBRY_WRITE_SAMPLES") == "1")
        {
            SampleArchive.Write(Sample, packed);
        }
    }

    [Fact]
    public async Task A_log_of_groups_reads_back() => await ShouldHoldAsync(await SampleArchive.LoadAsync(Sample));

    private static async Task<SimDisk> MakeAsync()
    {
        var disk = new SimDisk();
        await RaftLogMigrationTests.WriteAloneAsync(disk, 30, 100);
        await using var node = await RaftLogNode.OpenAsync(disk);
        await node.Groups.MigrateAsync([28, 29, 30], Token);
        await node.For(0).SetTermAsync(2, "node-a:6667"u8.ToArray(), Token);
        for (int index = 29; index < 60; index++)
        {
            await RaftLogTests.AppendAsync(node.For(0), index, 2, count: 1, bytes: 4000);
            await node.For(0).TruncateToAsync(index - 3, Token);
        }

        await RaftLogTests.AppendAsync(node.For(0), 58, 3, count: 1, bytes: 10);
        await node.For(1).ResetAsync(500, 4, Token);
        RaftLogEntry[] kinds = [new(501, 4, 2, default), new(502, 5, 1, new byte[] { 1, 2, 3 })];
        await node.For(1).AppendAsync(501, kinds, Token);
        return disk;
    }

    private static async Task ShouldHoldAsync(SimDisk disk)
    {
        await using var node = await RaftLogNode.OpenAsync(disk);
        node.Groups.FirstLsn.ShouldBeGreaterThan(31);
        var log = node.For(0);
        (log.Term, log.LastIndex, log.TermAt(57), log.TermAt(58)).ShouldBe((2, 58, 2, 3));
        log.Vote.ToArray().ShouldBe("node-a:6667"u8.ToArray());
        log.BaseIndex.ShouldBeInRange(29, 56);
        var read = await log.ReadAsync(log.BaseIndex + 1, 58, 1 << 20, Token);
        read.Select(entry => entry.Payload.ToArray()).ShouldBe(read.Select(
            entry => RaftLogTests.Payload(entry.Index, entry.Term, entry.Index == 58 ? 10 : 4000)));
        log = node.For(1);
        (log.BaseIndex, log.BaseTerm, log.LastIndex, log.Term).ShouldBe((500, 4, 502, 1));
        (await log.ReadAsync(501, 502, 100, Token)).Select(entry => (entry.Term, entry.Kind, entry.Payload.Length))
            .ShouldBe([(4L, (byte)2, 0), (5L, (byte)1, 3)]);
        log = node.For(2);
        (log.BaseIndex, log.BaseTerm, log.LastIndex, log.Term).ShouldBe((30, 1, 30, 1));
    }
}
