using System.Diagnostics.Metrics;
using Ambry.Access.Records;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Gateway.AccessLogs;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.AccessLogs;

/// <summary>
/// The access log and the live traces of a process. A request only copies its line into a bounded buffer, and a worker
/// writes the files. Lines that meet a full buffer or a failing disk are dropped and counted. Thread safe:
/// <c>_writing</c> admits one writer.
/// </summary>
internal sealed class AccessLog(
    IDisk disk, AccessLogSettings settings, IIdSource ids, TimeProvider time, ILogger logger)
    : IAccessSink, IAsyncDisposable
{
    /// <summary>Holds about 40,000 lines, which is 200,000 requests a second at the worker's interval.</summary>
    private const long BufferBytes = 16 << 20;

    private static readonly LoopInterval Interval =
        LoopInterval.WhenFewerThan(10_000, TimeSpan.FromMilliseconds(200)).OrUntilWork();
    private static readonly TimeSpan FlushLimit = TimeSpan.FromSeconds(3);

    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly SemaphoreSlim _searching = new(2, 2);
    private readonly Category[] _categories =
    [
        .. Enum.GetValues<AccessCategory>().Select(category => new Category(
            new LogFiles(disk, category, settings.SizeBytes),
            new LineBuffer(MemoryBudget.OfProcess.Scale(
                category is AccessCategory.Deletions or AccessCategory.Requests ? BufferBytes : BufferBytes / 4)))),
    ];

    private long _reportedDrops;
    private DateTimeOffset _reportedAt;
    private string? _fault;

    /// <summary>Wakes the worker; null without one.</summary>
    public ProcessActivity? Activity { get; private set; }

    public AccessLogMode Mode => settings.Mode;

    public LiveTraces Traces { get; } = new(ids, time);

    /// <summary>The records that were lost since the process started.</summary>
    public long DroppedCount => _categories.Sum(category => category.Dropped);

    public static AccessLog Open(NodeContext node, IDisk disk)
    {
        var log = node.Lifetime.Own(new AccessLog(disk, node.Options.AccessLog, node.Ids, node.Time, node.WorkerLog));
        if (node.Meters is { } meters)
        {
            log.Watch(meters);
        }

        if (log.Mode != AccessLogMode.Off)
        {
            log.Activity = node.Activity;
            node.Drive("access log", log.RunOnceAsync, Interval);
        }

        return log;
    }

    public void Watch(IMeterFactory meters)
    {
        Meter meter = meters.Create("Ambry.AccessLog");
        Count("ambry.access_log.written", "Records written to the access log", category => category.Written);
        Count("ambry.access_log.dropped", "Records lost to a full, failing or slow disk", category => category.Dropped);

        void Count(string name, string description, Func<Category, long> value) => meter.CreateObservableCounter(
            name,
            () => _categories.Select(category => new Measurement<long>(
                value(category), new KeyValuePair<string, object?>("category", category.Files.Name))),
            "{record}",
            description);
    }

    public bool Wants(AccessCategory category) => Stores(category) || Traces.IsActive;

    public void Add(AccessCategory category, AccessRecord record)
    {
        Activity?.Note();
        Traces.Offer(record);
        if (Stores(category) && !_categories[(int)category].Buffer.TryAdd(AccessLines.Format(record)))
        {
            _categories[(int)category].Drop(1);
        }
    }

    /// <summary>Writes the buffered lines and returns their number. Only the wait for its turn is cancelled.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        await _writing.WaitAsync(token);
        try
        {
            int written = 0;
            foreach (Category category in _categories)
            {
                written += await WriteAsync(category);
            }

            ReportDrops();
            return written;
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <summary>Also finds the lines that were still buffered.</summary>
    /// <exception cref="FormatException">The cursor is not one of a search.</exception>
    public async Task<LogPage> SearchAsync(LogQuery query, CancellationToken token)
    {
        await _searching.WaitAsync(token);
        try
        {
            await RunOnceAsync(token);
            return await new LogSearch(disk, [.. _categories.Select(c => c.Files)], query, time).RunAsync(token);
        }
        finally
        {
            _searching.Release();
        }
    }

    public async ValueTask DisposeAsync() =>
        await RunOnceAsync(CancellationToken.None).AsTask().WaitAsync(FlushLimit, time);

    private bool Stores(AccessCategory category) =>
        Mode == AccessLogMode.All || (Mode == AccessLogMode.Changes && category != AccessCategory.Requests);

    private async ValueTask<int> WriteAsync(Category category)
    {
        if (category.Buffer.Take() is not { Length: > 0 } blocks)
        {
            return 0;
        }

        (int total, int written) = (blocks.Sum(block => block.LineCount), 0);
        try
        {
            foreach (LineBuffer.Block[] batch in blocks.Chunk(category.Files.BlocksMax))
            {
                await category.Files.AppendAsync(
                    [.. batch.Select(block => block.Bytes.AsMemory(0, block.Length))], CancellationToken.None);
                written += batch.Sum(block => block.LineCount);
            }
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            WorkerStatus.Fail(_fault = fault.Message);
        }
        finally
        {
            category.Written += written;
            category.Drop(total - written);
            category.Buffer.Return(blocks, isReusable: written == total);
        }

        return written;
    }

    private void ReportDrops()
    {
        long dropped = DroppedCount;
        if (dropped > _reportedDrops && time.GetUtcNow() - _reportedAt >= TimeSpan.FromMinutes(1))
        {
            Log.AccessRecordsDropped(logger, dropped - _reportedDrops, _fault ?? "the disk is too slow");
            (_reportedDrops, _reportedAt, _fault) = (dropped, time.GetUtcNow(), null);
        }
    }

    private sealed class Category(LogFiles files, LineBuffer buffer)
    {
        private long _dropped;

        public LogFiles Files => files;

        public LineBuffer Buffer => buffer;

        public long Written { get; set; }

        public long Dropped => Volatile.Read(ref _dropped);

        public void Drop(int count) => Interlocked.Add(ref _dropped, count);
    }
}
