using Ambry.Log;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.State;

/// <summary>
/// The metadata store's identity, stored as a system setting. A store that was rolled back lacks the keys of newer
/// blobs that carry its id. A restore therefore calls <see cref="Forget"/> on every item of the system shard, and the
/// store gets a new id before it garbage-collects or writes a blob. A folder that was copied back lacks the ids of the
/// processes that wrote since. Neither case depends on clocks. Pure.
/// </summary>
internal static class MetadataIdentityRecord
{
    public const string Setting = "mapping/id";

    /// <summary>
    /// The setting that marks a store rebuilt from blobs, or restored from a backup without references. A restore keeps
    /// it.
    /// </summary>
    public const string Rebuilt = "mapping/rebuilt";

    /// <summary>
    /// The most ids retained; each process start adds one. Blobs with an evicted id are kept forever.
    /// </summary>
    public const int MaxIds = 4096;

    public static readonly byte[] Key = StateKeys.Setting(Setting);

    public static byte[] Encode(KnownIds known)
    {
        var writer = new RecordWriter();
        writer.Id(known.Ids[0]);
        writer.Time(known.BornAt);
        writer.Count(known.Ids.Count - 1, MaxIds);
        foreach (var id in known.Ids.Skip(1))
        {
            writer.Id(id);
        }

        return writer.Finish();
    }

    /// <summary>Returns null for a cleared identity.</summary>
    /// <exception cref="CorruptRecordException">The value does not decode.</exception>
    public static KnownIds? Decode(ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty)
        {
            return null;
        }

        var reader = new RecordReader(value);
        List<Guid> ids = [reader.Id()];
        var bornAt = reader.Time();

        // The first format had a single id.
        for (int more = reader.AtEnd ? 0 : reader.Count(MaxIds); more > 0 && !reader.Failed; more--)
        {
            ids.Add(reader.Id());
        }

        return reader.AtEnd
            ? new KnownIds(bornAt, ids)
            : throw new CorruptRecordException("The metadata store's identity does not decode.");
    }

    /// <summary>Like <see cref="Decode"/>, for the value of <see cref="Key"/> in the system shard.</summary>
    public static KnownIds? DecodeStored(ReadOnlyMemory<byte> stored) =>
        Decode(StoredValues.Setting(Setting, stored).Value.Span);

    /// <summary>Clears the identity's value and keeps its version. Returns other items unchanged.</summary>
    public static ShardItem Forget(ShardItem item) => item.Key.Span.SequenceEqual(Key)
        ? item with
        {
            Value = SettingCodec.Encode(StoredValues.Setting(Setting, item.Value) with { Value = default }),
        }
        : item;
}

/// <summary>The stored ids of a metadata store, oldest first.</summary>
internal sealed record KnownIds(DateTimeOffset BornAt, IReadOnlyList<Guid> Ids)
{
    /// <summary>Whether one of the two is an earlier state of the other, with no restore between them.</summary>
    public bool SharesHistoryWith(KnownIds other) => Ids.Contains(other.Ids[^1]) || other.Ids.Contains(Ids[^1]);

    public KnownIds With(Guid id) => this with { Ids = [.. Ids.TakeLast(MetadataIdentityRecord.MaxIds - 1), id] };
}
