using Ambry.Admin.Api;
using Ambry.Admin.Metrics;
using Ambry.Admin.Status;
using Ambry.Integration.Tests.Support;
using Ambry.Testing;

namespace Ambry.Integration.Tests.Admin;

public sealed class HistoryTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Minutes = TimeSpan.FromMinutes(15);

    private readonly SimDisk _disk = new();
    private readonly RecordingLogger _log = new();

    [Fact]
    public void The_format_has_the_buckets_of_the_metrics() =>
        MetricSeries.Bounds.ShouldBe(
            [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30]);

    [Fact]
    public void A_long_step_has_the_percentiles_of_all_its_requests()
    {
        var rings = new HistoryRings(null);
        rings.Add(Noon, Sample(98, bucket: 1));
        rings.Add(Noon.AddMinutes(20), Sample(2, bucket: 10) with { Capacity = new(9, 8, 7) });

        HistoryPoint point = rings.ToReport(Noon.AddHours(1), HistoryRings.SpanMax).Points.ShouldHaveSingleItem();

        point.ShouldBe(new HistoryPoint(Noon, 10, 100, 2, 4, 6, 8, 0.000755, 0.75, new(9, 8, 7)));
    }

    [Fact]
    public void Old_steps_are_overwritten_and_never_shown_at_another_time()
    {
        var rings = new HistoryRings(null);
        DateTimeOffset end = Noon.AddDays(9);
        for (DateTimeOffset at = Noon; at < end; at = at.AddMinutes(5))
        {
            rings.Add(at, Sample(1));
        }

        rings.ToReport(end.AddSeconds(-1), HistoryRings.SpanMax).Points.Select(point => point.Requests)
            .ShouldBe(Enumerable.Repeat(6L, 336));
        rings.ToReport(end.AddDays(8), HistoryRings.SpanMax).Points.ShouldBeEmpty();
        rings.ToReport(end.AddHours(1), Minutes).Points.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_restart_continues_the_step_and_a_damaged_slot_costs_only_itself()
    {
        await RunAsync(Noon);
        (await RunAsync(Noon)).ShouldBe([2]);
        (await RunAsync(Noon.AddSeconds(5))).ShouldBe([2, 1]);

        _disk.FlipBit(HistoryFile.Name, HistorySample.SizeBytes + 60, 3);

        (await RunAsync(Noon.AddSeconds(10))).ShouldBe([1, 1]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(HistoryRings.SizeBytes)]
    [InlineData(HistoryRings.SizeBytes + 1)]
    public async Task A_file_with_other_bytes_is_written_anew(int length)
    {
        await RunAsync(Noon);
        _disk.Overwrite(HistoryFile.Name, Enumerable.Repeat((byte)0xFF, length).ToArray());

        (await RunAsync(Noon)).ShouldBe([1]);
        (await RunAsync(Noon)).ShouldBe([2]);
        _disk.Contents(HistoryFile.Name).Length.ShouldBe(HistoryRings.SizeBytes);
    }

    [Fact]
    public async Task A_tight_disk_gets_no_file()
    {
        _disk.CapacityBytes = 1 << 20;

        (await RunAsync(Noon)).ShouldBe([1]);
        _disk.FileExists(HistoryFile.Name).ShouldBeFalse();
    }

    [Fact]
    public async Task Failed_writes_are_logged_once_and_made_up_for()
    {
        await using (var file = new HistoryFile(_disk, _log))
        {
            await file.WriteAsync();
            (await file.OpenAsync(default)).Add(Noon, Sample(1));
            _disk.WriteFault = _ => new IOException("no space");
            await file.WriteAsync();
            await file.WriteAsync();
            _disk.WriteFault = null;
        }

        _log.Texts.ShouldHaveSingleItem().ShouldEndWith("no space");
        (await RunAsync(Noon)).ShouldBe([2]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_read_that_met_a_limit_of_the_process_is_repeated(bool isOfThreads)
    {
        await RunAsync(Noon);
        await using var file = new HistoryFile(_disk, _log);
        Exception limit = isOfThreads ? new InsufficientMemoryException() : ProcessLimits.TooManyOpenFiles();
        _disk.ReadFault = _ => throw limit;
        await Should.ThrowAsync(file.WriteAsync, limit.GetType());
        _disk.ReadFault = null;

        (await file.OpenAsync(default)).ToReport(Noon, Minutes).Points.ShouldHaveSingleItem().Requests.ShouldBe(1);
    }

    private static HistorySample Sample(long requests, int bucket = 0) => new()
    {
        Milliseconds = 5000,
        ClientErrors = 1,
        ServerErrors = 2,
        WrittenBytes = 3,
        ReadBytes = 4,
        Durations = [.. Enumerable.Range(0, HistorySample.BucketCount).Select(i => i == bucket ? requests : 0)],
    };

    /// <summary>One life of a process with one request. Its last write has only the changed pages.</summary>
    private async Task<long[]> RunAsync(DateTimeOffset at)
    {
        await using var file = new HistoryFile(_disk, _log);
        await file.WriteAsync();
        HistoryRings rings = await file.OpenAsync(default);
        rings.Add(at, Sample(1));
        return [.. rings.ToReport(at, Minutes).Points.Select(point => point.Requests)];
    }
}
