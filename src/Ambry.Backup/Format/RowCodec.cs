using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Unicode;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Encryption;

namespace Ambry.Backup.Format;

/// <summary>A row as one line of JSON; docs/formats.md, "Backups". Pure.</summary>
internal static class RowCodec
{
    public static readonly JsonWriterOptions Options =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    public static void Write(Utf8JsonWriter json, BackupRow row)
    {
        ObjectVersion version = row.Version;
        json.WriteStartObject();
        json.WritePropertyName("key"u8);
        WriteKey(json, row.Key);
        json.WriteString("version"u8, row.VersionId);
        WriteFlag(json, "marker"u8, version.IsDeleteMarker);
        WriteFlag(json, "encrypted"u8, version.IsEncrypted());
        WriteFlag(json, "null"u8, version.IsNull);
        json.WriteNumber("number"u8, version.Number);
        json.WriteString("reference"u8, version.ReferenceId);
        json.WriteNumber("size"u8, version.SizeBytes);
        json.WriteString("etag"u8, version.ETag);
        json.WriteString("modified"u8, version.LastModified.UtcDateTime);
        json.WriteString("owner"u8, version.Owner);
        WriteList(json, "headers"u8, version.Headers, WritePair);
        WriteList(json, "metadata"u8, version.UserMetadata, WritePair);
        WriteList(json, "tags"u8, version.Tags, WritePair);
        WriteList(json, "parts"u8, version.Parts, WritePart);
        WriteList(json, "fields"u8, version.Fields, WriteField);
        if (version.Checksum is { } checksum)
        {
            json.WriteStartArray("checksum"u8);
            json.WriteStringValue(checksum.Algorithm);
            json.WriteStringValue(checksum.Value);
            json.WriteBooleanValue(checksum.IsComposite);
            json.WriteEndArray();
        }

        if (version.UploadId is { } upload)
        {
            json.WriteString("upload"u8, upload);
        }

        if (row.Content.Sha256 is { } hash)
        {
            json.WriteString("sha256"u8, hash);
            json.WriteNumber("source"u8, row.Content.Source);
        }

        WriteList(json, "extents"u8, row.Content.Extents, WriteExtent);
        json.WriteEndObject();
    }

    /// <summary>Returns null if the line is no row, or contradicts itself.</summary>
    public static BackupRow? TryRead(string bucket, ReadOnlyMemory<byte> line)
    {
        try
        {
            using var document = JsonDocument.Parse(line);
            JsonElement json = document.RootElement;
            var content = new StoredContent(
                json.TryGetProperty("sha256"u8, out JsonElement hash) ? Text(hash) : null,
                ReadList(json, "extents"u8, ReadExtent))
            {
                Source = json.TryGetProperty("source"u8, out JsonElement source) ? source.GetUInt64() : 0,
            };
            var row = new BackupRow(bucket, ReadKey(json.GetProperty("key"u8)), ReadVersion(json), content);
            return IsConsistent(row) ? row : null;
        }
        catch (Exception fault) when (fault is JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException or IndexOutOfRangeException or OverflowException)
        {
            return null;
        }
    }

    public static void WriteKey(Utf8JsonWriter json, ObjectKey key)
    {
        if (Utf8.IsValid(key.Span))
        {
            json.WriteStringValue(key.Span);
            return;
        }

        json.WriteStartObject();
        json.WriteBase64String("base64"u8, key.Span);
        json.WriteEndObject();
    }

    public static ObjectKey ReadKey(JsonElement json) => new(json.ValueKind == JsonValueKind.Object
        ? json.GetProperty("base64"u8).GetBytesFromBase64()
        : Encoding.UTF8.GetBytes(Text(json)));

    public static long StoredBytesOf(ObjectVersion version) =>
        version.IsDeleteMarker ? 0 : SiteContent.StoredBytesOf(version);

    private static bool IsConsistent(BackupRow row) =>
        row.Key.Span.Length is > 0 and <= ObjectKey.MaxBytes
        && row.Version.SizeBytes >= 0 && row.Version.Parts.All(part => part.SizeBytes >= 0)
        && row.Content.Extents.All(extent => extent is { Offset: >= 0, Length: > 0 })
        && row.Content.SizeBytes == StoredBytesOf(row.Version)
        && row.Content.Sha256?.Length == (row.Content.Extents.Count == 0 ? null : 64);

    private static ObjectVersion ReadVersion(JsonElement json) => new()
    {
        Kind = ReadFlag(json, "marker"u8) ? VersionKind.DeleteMarker : VersionKind.Object,
        IsNull = ReadFlag(json, "null"u8),
        Number = json.GetProperty("number"u8).GetUInt64(),
        ReferenceId = json.GetProperty("reference"u8).GetGuid(),
        Blob = BackupRow.NoBlob,
        SizeBytes = json.GetProperty("size"u8).GetInt64(),
        ETag = Text(json.GetProperty("etag"u8)),
        LastModified = json.GetProperty("modified"u8).GetDateTimeOffset(),
        Owner = Text(json.GetProperty("owner"u8)),
        Headers = ReadList(json, "headers"u8, ReadPair),
        UserMetadata = ReadList(json, "metadata"u8, ReadPair),
        Tags = ReadList(json, "tags"u8, ReadPair),
        Parts = ReadList(json, "parts"u8, part =>
            new PartSummary(part[0].GetInt32(), part[1].GetInt64(), part[2].GetString(), part[3].GetString())),
        Fields = ReadList(json, "fields"u8, one => new VersionField(one[0].GetByte(), one[1].GetBytesFromBase64())),
        Checksum = json.TryGetProperty("checksum"u8, out JsonElement checksum)
            ? new ObjectChecksum(Text(checksum[0]), Text(checksum[1]), checksum[2].GetBoolean())
            : null,
        UploadId = json.TryGetProperty("upload"u8, out JsonElement upload) ? upload.GetGuid() : null,
    };

    private static string Text(JsonElement json) => json.GetString() ?? throw new JsonException();

    private static bool ReadFlag(JsonElement json, ReadOnlySpan<byte> name) =>
        json.TryGetProperty(name, out JsonElement flag) && flag.GetBoolean();

    private static KeyValuePair<string, string> ReadPair(JsonElement pair) => new(Text(pair[0]), Text(pair[1]));

    private static PackExtent ReadExtent(JsonElement json) => new(
        Text(json.GetProperty("pack"u8)),
        json.GetProperty("offset"u8).GetInt32(),
        json.GetProperty("length"u8).GetInt32());

    private static T[] ReadList<T>(JsonElement json, ReadOnlySpan<byte> name, Func<JsonElement, T> read) =>
        json.TryGetProperty(name, out JsonElement list) ? [.. list.EnumerateArray().Select(read)] : [];

    private static void WriteFlag(Utf8JsonWriter json, ReadOnlySpan<byte> name, bool isSet)
    {
        if (isSet)
        {
            json.WriteBoolean(name, true);
        }
    }

    private static void WriteList<T>(
        Utf8JsonWriter json, ReadOnlySpan<byte> name, IReadOnlyList<T> items, Action<Utf8JsonWriter, T> write)
    {
        if (items.Count == 0)
        {
            return;
        }

        json.WriteStartArray(name);
        foreach (T item in items)
        {
            write(json, item);
        }

        json.WriteEndArray();
    }

    private static void WritePair(Utf8JsonWriter json, KeyValuePair<string, string> pair)
    {
        json.WriteStartArray();
        json.WriteStringValue(pair.Key);
        json.WriteStringValue(pair.Value);
        json.WriteEndArray();
    }

    private static void WritePart(Utf8JsonWriter json, PartSummary part)
    {
        json.WriteStartArray();
        json.WriteNumberValue(part.Number);
        json.WriteNumberValue(part.SizeBytes);
        json.WriteStringValue(part.Checksum);
        json.WriteStringValue(part.Salt);
        json.WriteEndArray();
    }

    private static void WriteField(Utf8JsonWriter json, VersionField field)
    {
        json.WriteStartArray();
        json.WriteNumberValue(field.Number);
        json.WriteBase64StringValue(field.Value.Span);
        json.WriteEndArray();
    }

    private static void WriteExtent(Utf8JsonWriter json, PackExtent extent)
    {
        json.WriteStartObject();
        json.WriteString("pack"u8, extent.Pack);
        json.WriteNumber("offset"u8, extent.Offset);
        json.WriteNumber("length"u8, extent.Length);
        json.WriteEndObject();
    }
}
