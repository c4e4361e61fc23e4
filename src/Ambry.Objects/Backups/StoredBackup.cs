using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Protocol;

namespace Ambry.Objects.Backups;

/// <summary>A complete backup of the metadata store in the blob store. Immutable.</summary>
/// <param name="Blob">The text of its blob id.</param>
/// <param name="SizeBytes">Its compressed size.</param>
public sealed record StoredBackup(BackupLabel Label, string Blob, long SizeBytes)
{
    [JsonIgnore]
    public BlobId BlobId =>
        BlobId.TryParse(Blob, out var id) ? id : throw new InvalidDataException($"'{Blob}' is not a blob id.");
}

/// <summary>The metadata of a backup's blob and of its chunks. Immutable.</summary>
/// <param name="Order">Sorts backups: the time of taking, but always later than in the store's previous backup.</param>
/// <param name="Series">When the store began its backups. A restored or new store begins another series.</param>
/// <param name="Items">The keys, parts, references and settings in the backup; 0 in a chunk.</param>
public sealed record BackupLabel(
    Guid Id, DateTimeOffset TakenAt, DateTimeOffset Order, DateTimeOffset Series, long Items)
{
    /// <summary>Marks a blob with one shard, or with the end, of a backup in parts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPart { get; init; }

    /// <summary>The size of the parts that the blob lists; 0 if it holds the backup itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long PartBytes { get; init; }

    internal static BackupLabel? TryDecode(ReadOnlyMemory<byte> bytes) =>
        WorkJson.TryRead(bytes, WorkJson.Default.BackupLabel);

    internal ReadOnlyMemory<byte> Encode() => JsonSerializer.SerializeToUtf8Bytes(this, WorkJson.Default.BackupLabel);
}
