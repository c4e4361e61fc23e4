namespace Ambry.Log;

/// <summary>A record to append. The parts' memory must stay unchanged until the append completes.</summary>
/// <param name="Kind">1 to 255.</param>
/// <param name="Durable">Notified once the record is durable by the log's mode, before the append completes.</param>
public readonly record struct LogAppend(
    byte Kind,
    ReadOnlyMemory<byte> Part0,
    ReadOnlyMemory<byte> Part1 = default,
    ReadOnlyMemory<byte> Part2 = default,
    ReadOnlyMemory<byte> Part3 = default,
    ILogAppendObserver? Durable = null);

/// <summary>
/// Receives durable records one at a time, in LSN order, on the append loop. It must be fast and must not block or
/// throw. An index updated here is never ahead of the log and has no gaps.
/// </summary>
public interface ILogAppendObserver
{
    void OnDurable(in LogRecordHeader header, LogPosition position);
}
