using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Ambry.Objects.Backups;
using Ambry.Objects.Consistency;
using Ambry.Objects.Losses;
using Ambry.Objects.Passes;
using Ambry.Objects.Undo;

namespace Ambry.Objects;

/// <summary>The records of automatic backups and scans: docs/formats.md, "Metadata: background work".</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LeaseRecord))]
[JsonSerializable(typeof(ClockRecord))]
[JsonSerializable(typeof(BackupLabel))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(BackupCatalog))]
[JsonSerializable(typeof(DeletionLogState))]
[JsonSerializable(typeof(GarbageScanPass))]
[JsonSerializable(typeof(KeyCheckState))]
[JsonSerializable(typeof(LostKey[]))]
internal sealed partial class WorkJson : JsonSerializerContext
{
    /// <summary>Returns null for an absent or unreadable record.</summary>
    public static T? TryRead<T>(ReadOnlyMemory<byte>? bytes, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return bytes is { } present ? JsonSerializer.Deserialize(present.Span, type) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
