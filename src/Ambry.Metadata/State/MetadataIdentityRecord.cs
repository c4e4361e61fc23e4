using Ambry.Log;
using Ambry.Metadata.Codec;

namespace Ambry.Metadata.State;

/// <summary>
/// The mapping's identity among the settings of the system shard. A mapping that was put back to an earlier state lacks
/// names that blobs were written for since, with its id on them: so whoever restores one calls <see cref="Forget"/> on
/// every item of the system shard, and the mapping gets another id before it judges or writes a blob. A folder that was
/// copied back lacks the ids of the processes that wrote since. No clock has to be right for that. Pure.
/// </summary>
internal static class MetadataIdentityRecord
{
    public const string Setting = "mapping/id";

    /// <summary>The setting that is there when names were made out of blobs, or restored from a
    /// backup without holders. A restore keeps it.</summary>
    public const string Rebuilt = "mapping/rebuilt";

    /// <summary>Ids that are remembered: one more each time that a process starts. What has a forgotten one is kept for
    /// good.</summary>
    public const int MaxIds = 4096;

    private static readonly byte[] Key = StateKeys.Setting(Setting);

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

        return writer.ToArray();
    }

    /// <summary>Null for one that was forgotten.</summary>
    /// <exception cref="CorruptRecordException">It does not decode.</exception>
    public static KnownIds? Decode(ReadOnlySpan<byte> value)
    {
        if (value.IsEmpty)
        {
            return null;
        }

        var reader = new RecordReader(value);
        List<Guid> ids = [reader.Id()];
        var bornAt = reader.Time();

        // The first form had one id and no more.
        for (int more = reader.AtEnd ? 0 : reader.Count(MaxIds); more > 0 && !reader.Failed; more--)
        {
            ids.Add(reader.Id());
        }

        return reader.AtEnd
            ? new KnownIds(bornAt, ids)
            : throw new CorruptRecordException("The metadata store's identity does not decode.");
    }

    /// <summary>The same item, but for the identity: that becomes empty, of the version it had.</summary>
    public static ShardItem Forget(ShardItem item) => item.Key.Span.SequenceEqual(Key)
        ? item with
        {
            Value = SettingCodec.Encode(StoredValues.Setting(Setting, item.Value) with { Value = default }),
        }
        : item;
}

/// <summary>The ids of a mapping as stored, the oldest first.</summary>
internal sealed record KnownIds(DateTimeOffset BornAt, IReadOnlyList<Guid> Ids)
{
    public KnownIds With(Guid id) => this with { Ids = [.. Ids.TakeLast(MetadataIdentityRecord.MaxIds - 1), id] };
}
