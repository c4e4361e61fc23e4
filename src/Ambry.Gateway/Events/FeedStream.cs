using System.Buffers;
using System.Text;
using System.Text.Json;
using Ambry.Access.Records;
using Ambry.Metadata.Feed;

namespace Ambry.Gateway.Events;

/// <summary>
/// Writes the feed as JSON lines or as server-sent events. A cursor follows each group of records, and comes about
/// every second while there are none. Used once.
/// </summary>
public sealed class FeedStream(ChangeFeed feed, FeedSelection selection, TimeProvider time)
{
    public const string LinesType = "application/x-ndjson";
    public const string EventsType = "text/event-stream";

    private const int KeptBytesMax = 32 * 1024;

    private static readonly TimeSpan CursorInterval = TimeSpan.FromMilliseconds(900);

    private ArrayBufferWriter<byte> _buffer = new();

    /// <summary>False ends the stream at the head of the feed.</summary>
    public bool Follows { get; init; } = true;

    public bool SendsEvents { get; init; }

    /// <summary>Waits for the memory of a large page; null for no limit.</summary>
    public Func<Task<IDisposable>>? Reserve { get; init; }

    /// <summary>Is asked before each write. False ends the stream.</summary>
    public Func<ValueTask<bool>> GoesOn { get; init; } = () => new(true);

    /// <exception cref="IOException">A shard stays unavailable.</exception>
    public async Task WriteAsync(Stream target, FeedCursor cursor, CancellationToken token)
    {
        await using var json = new Utf8JsonWriter(_buffer);
        long sentAt = await SendAsync(new(ChangeRecord.CursorKind) { Cursor = $"{cursor}" });
        try
        {
            await foreach (var batch in feed.ReadAllAsync(cursor, Follows, Reserve, token))
            {
                if (!await GoesOn())
                {
                    break;
                }

                cursor = batch.After;
                foreach (var record in batch.Records.Where(selection.Includes))
                {
                    Add(json, ChangeRecords.Of(record, feed.NameOf(record)));
                }

                if (_buffer.WrittenCount > 0 || time.GetElapsedTime(sentAt) >= CursorInterval)
                {
                    sentAt = await SendAsync(new(ChangeRecord.CursorKind) { Cursor = $"{cursor}" });
                }
            }

            await SendAsync(new(ChangeRecord.CursorKind) { Cursor = $"{cursor}" });
        }
        catch (FeedCursorException fault)
        {
            await SendAsync(new(ChangeRecord.ErrorKind) { Error = fault.Code, Cursor = $"{fault.Fresh}" });
        }

        async ValueTask<long> SendAsync(ChangeRecord last)
        {
            Add(json, last);
            await target.WriteAsync(_buffer.WrittenMemory, token);
            await target.FlushAsync(token);
            _buffer.ResetWrittenCount();
            if (Reserve is not null && _buffer.Capacity > KeptBytesMax)
            {
                _buffer = new();
            }

            json.Reset(_buffer);
            return time.GetTimestamp();
        }
    }

    /// <summary>An error's cursor is no event id, because a browser would reconnect with it and skip the gap.</summary>
    private void Add(Utf8JsonWriter json, ChangeRecord record)
    {
        if (SendsEvents)
        {
            _buffer.Write(Encoding.ASCII.GetBytes(
                record.Kind == ChangeRecord.CursorKind ? $"id: {record.Cursor}\ndata: " : "data: "));
        }

        json.Reset();
        record.WriteTo(json);
        json.Flush();
        _buffer.Write(SendsEvents ? "\n\n"u8 : "\n"u8);
    }
}
