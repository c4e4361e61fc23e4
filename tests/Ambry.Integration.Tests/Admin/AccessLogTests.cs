using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Configuration;
using Ambry.Gateway.AccessLogs;
using Ambry.Node.AccessLogs;
using Ambry.Protocol;
using Ambry.Testing;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Ambry.Integration.Tests.Admin;

/// <summary>The files, the search and the traces, on a simulated disk.</summary>
public sealed class AccessLogTests
{
    private const int SizeBytes = 4 << 20;
    private const string FirstFile = "access_log/changes-00000001.jsonl";

    private readonly SimDisk _disk = new();
    private readonly FakeTimeProvider _time = new();
    private AccessLog _log;

    public AccessLogTests() => _log = Open(_disk);

    [Fact]
    public async Task Every_field_survives_a_crash_whatever_its_text()
    {
        const string Text = "a\"\\\n\u001b\u202e ä😀+<";
        AccessRecord record = Next(Text) with { IsItem = true, IsDeleteMarker = true };
        foreach (var field in typeof(AccessRecord).GetProperties())
        {
            field.SetValue(record, field.PropertyType == typeof(string) ? field.Name + Text
                : field.PropertyType == typeof(long) ? field.Name.Length : field.GetValue(record));
        }

        _log.Add(AccessCategory.Changes, record);
        await _log.RunOnceAsync(default);
        _log = Open(_disk.Crash(seed: 1));

        (await _log.SearchAsync(new(new() { Key = record.Key }, 10), default)).Records.ShouldBe([record]);
    }

    [Fact]
    public async Task A_flood_of_refusals_is_bounded_and_displaces_no_change()
    {
        _log.Add(AccessCategory.Changes, Next("kept"));
        for (int round = 0; round < 20; round++)
        {
            Add(AccessCategory.Refused, 500, new string('x', 1000));
            await _log.RunOnceAsync(default);
        }

        _disk.ListFiles("access_log").Sum(name => _disk.Contents($"access_log/{name}").Length)
            .ShouldBeInRange(SizeBytes / 2, SizeBytes + 200);
        (await FindAsync(new(new() { Key = "kept" }, 10))).ShouldBe(["kept"]);
    }

    [Fact]
    public async Task Pages_return_each_record_once_and_newest_first_over_files_and_categories()
    {
        AccessRecord[] records = [.. Enumerable.Range(0, 6000).Select(i => Next($"{i}".PadRight(i % 700, '.')))];
        foreach (var (index, record) in records.Index())
        {
            _log.Add((AccessCategory)(index % 3), record);
        }

        (await FindAsync(new(new(), 333))).ShouldBe(Enumerable.Reverse(records).Select(record => record.Key));
        (await FindAsync(new(new(), 1, null, records[7].Time, records[8].Time)))
            .ShouldBe([records[8].Key, records[7].Key]);
        await Should.ThrowAsync<FormatException>(() => FindAsync(new(new(), 1, "../1")));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300_000)]
    public async Task A_torn_line_costs_no_other_line(int zeros)
    {
        Add(AccessCategory.Changes, 2, "old");
        await _log.RunOnceAsync(default);
        _disk.Overwrite(FirstFile, [.. _disk.Contents(FirstFile)[..^20], .. new byte[zeros]]);
        Add(AccessCategory.Changes, 1, "new");

        (await FindAsync(new(new(), 10))).ShouldBe(["new", "old"]);
    }

    [Fact]
    public async Task A_full_disk_costs_counted_records_and_the_log_goes_on()
    {
        _disk.CapacityBytes = 1 << 20;
        Add(AccessCategory.Changes, 3, "lost");
        await _log.RunOnceAsync(default);
        _disk.CapacityBytes = long.MaxValue;
        Add(AccessCategory.Changes, 1, "kept");

        (await FindAsync(new(new(), 10))).ShouldBe(["kept"]);
        _log.DroppedCount.ShouldBe(3);
    }

    [Fact]
    public async Task A_hanging_disk_holds_up_no_request()
    {
        var barrier = new TaskCompletionSource();
        _disk.SyncBarrier = barrier.Task;
        Add(AccessCategory.Changes, 1, "first");
        Task<int> hanging = _log.RunOnceAsync(default).AsTask();

        Add(AccessCategory.Refused, 5000, new string('x', 1000));

        hanging.IsCompleted.ShouldBeFalse();
        _log.DroppedCount.ShouldBePositive();
        barrier.SetResult();
        (await hanging + _log.DroppedCount).ShouldBe(5001);
    }

    [Fact]
    public async Task A_trace_filters_is_bounded_and_ends_with_its_lease()
    {
        _log = Open(_disk, AccessLogMode.Off);
        var filter = new AccessFilter { Prefix = "a" };
        _log.Wants(AccessCategory.Changes).ShouldBeFalse();
        string cursor = _log.Traces.Poll(CallerId.Root, null, filter, null)!.Cursor;
        _log.Wants(AccessCategory.Requests).ShouldBeTrue();
        Add(AccessCategory.Changes, 3000, "b");
        Add(AccessCategory.Changes, LiveTrace.ItemsMax + 5, "a");

        TraceBatch batch = _log.Traces.Poll(CallerId.Root, cursor, filter, null)!;

        (batch.Cursor, batch.Records.Count, batch.Skipped).ShouldBe((cursor, LiveTrace.ItemsMax, 5));
        Enumerable.Range(0, LiveTraces.CountMax)
            .Count(_ => _log.Traces.Poll(CallerId.Root, null, filter, null) is null).ShouldBe(1);
        _time.Advance(LiveTraces.Lease);
        Add(AccessCategory.Changes, 1, "a");
        _log.Wants(AccessCategory.Requests).ShouldBeFalse();
        (await FindAsync(new(new(), 10))).ShouldBeEmpty();
    }

    private AccessLog Open(SimDisk disk, AccessLogMode mode = AccessLogMode.Changes) =>
        new(disk, new() { Mode = mode, SizeBytes = SizeBytes }, new RandomIdSource(), _time, NullLogger.Instance);

    private AccessRecord Next(string key)
    {
        _time.Advance(TimeSpan.FromMilliseconds(1));
        return new AccessRecord(_time.GetUtcNow(), "s3", "DeleteObject", "ann", 204) { Bucket = "media", Key = key };
    }

    private void Add(AccessCategory category, int count, string key)
    {
        for (int i = 0; i < count; i++)
        {
            _log.Add(category, Next(key));
        }
    }

    private async Task<List<string?>> FindAsync(LogQuery query)
    {
        LogPage page = await _log.SearchAsync(query, default);
        List<string?> rest = page.Cursor is null ? [] : await FindAsync(query with { Cursor = page.Cursor });
        return [.. page.Records.Select(record => record.Key), .. rest];
    }
}
