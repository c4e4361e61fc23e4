using System.Text.Json;
using System.Text.Json.Serialization;

namespace Ambry.Access.Records;

/// <summary>One line of the change feed, as clients get it. Its texts come from clients. Immutable.</summary>
/// <param name="Kind">added, removed, updated, bucket, setting, restored, blob or gap; else cursor or error.</param>
public sealed record ChangeRecord(string Kind)
{
    /// <summary>The kind of a line that has only the cursor after all lines before it.</summary>
    public const string CursorKind = "cursor";

    /// <summary>The kind of the last line if the feed cannot go on. Its cursor is a fresh one.</summary>
    public const string ErrorKind = "error";

    public int? Shard { get; init; }

    /// <summary>16 hexadecimal digits that grow within a shard, and so for each key.</summary>
    public string? Sequencer { get; init; }

    public DateTimeOffset? Time { get; init; }

    public string? Cause { get; init; }

    public string? Bucket { get; init; }

    /// <summary>Of an object; else the name of a setting, or the id of a blob.</summary>
    public string? Key { get; init; }

    /// <summary>Null in a bucket that never had versioning.</summary>
    public string? VersionId { get; init; }

    public bool? DeleteMarker { get; init; }

    /// <summary>Whether an added version has replaced the key's null version.</summary>
    public bool? Replaced { get; init; }

    public long? Size { get; init; }

    public string? ETag { get; init; }

    /// <summary>What an update changed: tags, acl, lock, encryption or other.</summary>
    public string? Attribute { get; init; }

    public string? Principal { get; init; }

    public string? AccessKey { get; init; }

    public string? Address { get; init; }

    public string? RequestId { get; init; }

    public string? Cursor { get; init; }

    /// <summary>CursorExpired or CursorDiverged.</summary>
    public string? Error { get; init; }

    /// <summary>Returns null for a line that is no record.</summary>
    public static ChangeRecord? TryParse(string line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, ChangeRecordJson.Default.ChangeRecord) is { Kind: not null } record
                ? record
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void WriteTo(Utf8JsonWriter json) =>
        JsonSerializer.Serialize(json, this, ChangeRecordJson.Default.ChangeRecord);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy =
        JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ChangeRecord))]
internal sealed partial class ChangeRecordJson : JsonSerializerContext;
