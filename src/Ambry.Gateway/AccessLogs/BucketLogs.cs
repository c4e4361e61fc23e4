using System.Diagnostics.CodeAnalysis;
using System.Text;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.S3.Errors;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway.AccessLogs;

/// <summary>
/// Collects the server access log of each bucket in memory, and delivers it in batches. A line that finds the buffer
/// full is dropped and counted. Thread safe: <c>_gate</c> guards the batches, and one delivery pass runs at a time.
/// </summary>
public sealed class BucketLogs
{
    /// <summary>An estimate of a batch's own memory, so that many small batches are bounded too.</summary>
    private const int BatchOverheadBytes = 1024;

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _delivering = new(1, 1);
    private readonly Dictionary<(BucketRecord Source, DateTime Day), BucketLogBatch> _open = [];
    private readonly List<BucketLogBatch> _batches = [];
    private readonly Dictionary<BucketId, long> _heldBySource = [];
    private readonly BucketLogWriter _writer;
    private readonly GatewayOptions _options;
    private readonly GatewayMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private long _heldBytes;
    private DateTimeOffset _warnedAt;

    internal BucketLogs(
        BucketLogWriter writer, GatewayOptions options, GatewayMetrics metrics, TimeProvider time, ILogger logger)
    {
        (_writer, _options, _metrics, _time, _logger) = (writer, options, metrics, time, logger);
    }

    /// <summary>Delivers the batches that are full or old enough. Returns their number.</summary>
    public ValueTask<int> RunOnceAsync(CancellationToken token) => DeliverAsync(_options.BucketLogInterval, token);

    /// <summary>Delivers all batches, as far as the time limit allows.</summary>
    public async Task FlushAsync(TimeSpan limit)
    {
        using var stop = new CancellationTokenSource(limit, _time);
        try
        {
            await DeliverAsync(TimeSpan.MinValue, stop.Token);
        }
        catch (Exception fault)
        {
            Log.BucketLogsNotFlushed(_logger, fault.Message);
        }
    }

    internal static bool IsOn([NotNullWhen(true)] BucketRecord? bucket) =>
        bucket?.HasSetting(BucketSettingNames.Logging) == true;

    internal void Add(BucketRecord source, string line, DateTimeOffset now)
    {
        lock (_gate)
        {
            // One busy bucket, or one failing target, leaves a quarter to the others.
            var own = _heldBySource.GetValueOrDefault(source.Id) + line.Length;
            if (_heldBytes + line.Length > _options.BucketLogBytesMax || own > _options.BucketLogBytesMax / 4 * 3)
            {
                _metrics.BucketLogLines("dropped", 1);
                return;
            }

            if (!_open.TryGetValue((source, now.UtcDateTime.Date), out var batch))
            {
                _batches.Add(batch = new BucketLogBatch(source, now));
                _open.Add((source, batch.Day), batch);
                _heldBytes += BatchOverheadBytes;
            }

            Encoding.ASCII.GetBytes(line, batch.Content);
            batch.LineCount++;
            _heldBySource[source.Id] = own;
            _heldBytes += line.Length;
            if (batch.Content.WrittenCount >= _options.BucketLogBytesMax / 8)
            {
                CloseLocked(batch);
            }
        }
    }

    private void CloseLocked(BucketLogBatch batch)
    {
        batch.IsClosed = true;
        _open.Remove((batch.Source, batch.Day));
    }

    private List<(BucketLogBatch Batch, bool IsDue)> CloseOlderThan(TimeSpan age)
    {
        lock (_gate)
        {
            var (now, isTight) = (_time.GetUtcNow(), _heldBytes > _options.BucketLogBytesMax / 2);
            _open.Values.Where(batch => isTight || now - batch.BeganAt >= age).ToList().ForEach(CloseLocked);
            return [.. _batches.Select(batch => (batch, batch.IsClosed))];
        }
    }

    private async ValueTask<int> DeliverAsync(TimeSpan age, CancellationToken token)
    {
        await _delivering.WaitAsync(token);
        try
        {
            var finished = 0;
            foreach (var (batch, isDue) in CloseOlderThan(age))
            {
                WorkerStatus.KeepActive();
                if (await AdvanceAsync(batch, isDue, token) is { } outcome)
                {
                    _metrics.BucketLogLines(outcome, batch.LineCount);
                    finished++;
                    lock (_gate)
                    {
                        _batches.Remove(batch);
                        _heldBytes -= batch.Content.WrittenCount + BatchOverheadBytes;
                        if ((_heldBySource[batch.Source.Id] -= batch.Content.WrittenCount) == 0)
                        {
                            _heldBySource.Remove(batch.Source.Id);
                        }
                    }
                }
            }

            return finished;
        }
        finally
        {
            _delivering.Release();
        }
    }

    /// <summary>Returns the outcome of the batch's lines; null while the batch must stay.</summary>
    private async ValueTask<string?> AdvanceAsync(BucketLogBatch batch, bool isDue, CancellationToken token)
    {
        try
        {
            // Read early, because the setting may be changed, or deleted with its bucket, before the batch is due.
            batch.Target ??= await _writer.FindTargetAsync(batch.Source, token);
            if (!isDue || batch.Target is null)
            {
                return isDue ? "dropped" : null;
            }

            await _writer.WriteAsync(batch, batch.Target, token);
            return "delivered";
        }
        catch (S3Exception refusal) when (isDue && refusal.Error.Status < 500)
        {
            if (_time.GetUtcNow() - _warnedAt >= TimeSpan.FromMinutes(1))
            {
                _warnedAt = _time.GetUtcNow();
                Log.BucketLogRefused(_logger, batch.Source.Name, batch.Target?.Bucket, refusal.Error.Code);
            }

            return "refused";
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            // One failing target must neither hold up the others nor occupy the buffer for ever.
            WorkerStatus.Fail($"bucket {batch.Source.Name}: {fault.Message}");
            var isStale = _time.GetUtcNow() - batch.BeganAt > _options.BucketLogInterval + TimeSpan.FromMinutes(15);
            return isDue && isStale ? "dropped" : null;
        }
    }
}
