using System.Buffers;
using System.Buffers.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Ambry.Access.Records;

namespace Ambry.Node.AccessLogs;

/// <summary>
/// Writes and reads the lines of the access log; see docs/formats.md. Writing is on the path of every logged request,
/// so it copies the names and plain values as they are. Thread safe.
/// </summary>
internal static class AccessLines
{
    private const int NumberBytesMax = 40;

    private static readonly SearchValues<char> Plain =
        SearchValues.Create([.. Enumerable.Range(' ', 95).Select(code => (char)code).Except("\"\\")]);

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private static readonly ThreadLocal<ArrayBufferWriter<byte>> Buffers = new(() => new(1024));

    private static ReadOnlySpan<byte> Head => "{\"time\":\""u8;

    /// <summary>The line is valid until this thread formats the next.</summary>
    public static ReadOnlySpan<byte> Format(AccessRecord record)
    {
        ArrayBufferWriter<byte> line = Buffers.Value!;
        line.ResetWrittenCount();
        Append(line, Head);
        record.Time.UtcDateTime.TryFormat(line.GetSpan(NumberBytesMax), out int length, "O");
        line.Advance(length);
        Append(line, "\",\"api\":\""u8, record.Api);
        Append(line, "\",\"operation\":\""u8, record.Operation);
        Append(line, "\",\"principal\":\""u8, record.Principal);
        Append(line, "\",\"arn\":\""u8, record.Arn);
        Append(line, "\",\"account\":\""u8, record.Account);
        Append(line, "\",\"accessKey\":\""u8, record.AccessKey);
        Append(line, "\",\"address\":\""u8, record.Address);
        Append(line, "\",\"method\":\""u8, record.Method);
        Append(line, "\",\"bucket\":\""u8, record.Bucket);
        Append(line, "\",\"key\":\""u8, record.Key);
        Append(line, "\",\"versionId\":\""u8, record.VersionId);
        Append(line, "\",\"sourceBucket\":\""u8, record.SourceBucket);
        Append(line, "\",\"sourceKey\":\""u8, record.SourceKey);
        Append(line, "\",\"sourceVersionId\":\""u8, record.SourceVersionId);
        Append(line, "\",\"detail\":\""u8, record.Detail);
        Append(line, "\",\"requestId\":\""u8, record.RequestId);
        Append(line, "\",\"userAgent\":\""u8, record.UserAgent);
        Append(line, "\",\"error\":\""u8, record.Error);
        Append(line, "\",\"status\":"u8, record.Status);
        Append(line, ",\"bytesIn\":"u8, record.BytesIn);
        Append(line, ",\"bytesOut\":"u8, record.BytesOut);
        Append(line, ",\"microseconds\":"u8, record.Microseconds);
        Append(line, record.IsDeleteMarker ? ",\"isDeleteMarker\":true"u8 : default);
        Append(line, record.IsItem ? ",\"isItem\":true}\n"u8 : "}\n"u8);
        return line.WrittenSpan;
    }

    /// <summary>Returns a text as it appears in a line. A lone surrogate becomes U+FFFD.</summary>
    public static ReadOnlySpan<byte> Escape(string text) => JsonEncodedText
        .Encode(System.Text.Encoding.UTF8.GetBytes(text), JavaScriptEncoder.UnsafeRelaxedJsonEscaping).EncodedUtf8Bytes;

    public static bool TryReadTime(ReadOnlySpan<byte> line, out DateTimeOffset time)
    {
        time = default;
        return line.StartsWith(Head) && Utf8Parser.TryParse(line[Head.Length..], out time, out _, 'O');
    }

    /// <summary>Returns null for a damaged line.</summary>
    public static AccessRecord? Parse(ReadOnlySpan<byte> line)
    {
        try
        {
            return JsonSerializer.Deserialize<AccessRecord>(line, Json);
        }
        catch (JsonException)
        {
            // A crash or a full disk can tear a line.
            return null;
        }
    }

    private static void Append(ArrayBufferWriter<byte> line, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(line.GetSpan(bytes.Length));
        line.Advance(bytes.Length);
    }

    private static void Append(ArrayBufferWriter<byte> line, ReadOnlySpan<byte> name, long value)
    {
        Append(line, name);
        Utf8Formatter.TryFormat(value, line.GetSpan(NumberBytesMax), out int length);
        line.Advance(length);
    }

    /// <summary>The next name closes the value's quotes.</summary>
    private static void Append(ArrayBufferWriter<byte> line, ReadOnlySpan<byte> name, string? value)
    {
        if (value is null)
        {
            return;
        }

        Append(line, name);
        if (value.AsSpan().ContainsAnyExcept(Plain))
        {
            Append(line, Escape(value));
            return;
        }

        System.Text.Ascii.FromUtf16(value, line.GetSpan(value.Length), out int length);
        line.Advance(length);
    }
}
