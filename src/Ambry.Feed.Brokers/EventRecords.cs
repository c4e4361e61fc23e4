using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Ambry.Feed.Targets;

namespace Ambry.Feed.Brokers;

/// <summary>The values that MinIO stores in Redis and PostgreSQL. A test event is its own record. Pure.</summary>
internal static class EventRecords
{
    /// <summary>The entry that a test writes and removes. No object has it, because it has no slash.</summary>
    public const string TestKey = "ambry-test";

    public static byte[] ToValue(EventMessage message) => [.. "{\"Records\":"u8, .. RecordsOf(message), .. "}"u8];

    public static byte[] ToListEntry(EventMessage message)
    {
        string time = message.Time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        byte[] end = Encoding.ASCII.GetBytes($",\"EventTime\":\"{time}\"}}]");
        return [.. "[{\"Event\":"u8, .. RecordsOf(message), .. end];
    }

    private static byte[] RecordsOf(EventMessage message)
    {
        using var body = JsonDocument.Parse(message.Body);
        return body.RootElement.TryGetProperty("Records", out JsonElement records)
            ? JsonMarshal.GetRawUtf8Value(records).ToArray()
            : [.. "["u8, .. message.Body.Span, .. "]"u8];
    }
}
