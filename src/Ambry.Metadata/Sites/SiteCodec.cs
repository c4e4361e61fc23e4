using Ambry.Metadata.Codec;
using Ambry.Metadata.Feed;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Sites;

/// <summary>
/// Versions and tombstones as sites store and exchange them; docs/formats.md, "Metadata: sites". Pure.
/// </summary>
public static class SiteCodec
{
    private const byte Version = 1;

    /// <summary>Omits all that belongs to one site: the blob, and the copies of bucket replication.</summary>
    public static byte[] Encode(ObjectVersion version)
    {
        var exemption = ReplicationState.FirstField(ReplicationState.Of(version).Exemption);
        var writer = new RecordWriter();
        writer.Byte(Version);
        var fields = version.Fields.With(VersionFields.Replication, exemption).With(VersionFields.Installed, null);
        Write(writer, version with { Fields = fields });
        return writer.Finish();
    }

    /// <summary>The result has no blob.</summary>
    /// <exception cref="InvalidDataException">The bytes are no version.</exception>
    public static ObjectVersion DecodeVersion(ReadOnlySpan<byte> bytes)
    {
        var reader = new RecordReader(bytes);
        reader.Version(Version);
        var version = ReadVersion(ref reader);
        return reader.AtEnd ? version : throw new InvalidDataException("A version of another site does not decode.");
    }

    public static byte[] Encode(Tombstone tombstone) => Encode(tombstone, sequence: 0);

    /// <exception cref="InvalidDataException">The bytes are no tombstone.</exception>
    public static Tombstone DecodeTombstone(ReadOnlySpan<byte> bytes) => TryDecode(bytes)?.Tombstone
        ?? throw new InvalidDataException("A tombstone of another site does not decode.");

    /// <param name="sequence">Of the feed's record that reports the tombstone.</param>
    internal static byte[] Encode(Tombstone tombstone, ulong sequence)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        Write(writer, tombstone);
        writer.Number(sequence);
        return writer.Finish();
    }

    internal static (Tombstone Tombstone, ulong Sequence) Tombstone(ReadOnlyMemory<byte> stored) =>
        TryDecode(stored.Span) ?? throw StoredValues.Corrupt("tombstone");

    internal static byte[] Encode(SiteState state)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Byte(state.Site);
        writer.Number(state.Clock);
        writer.Count(state.Restores, int.MaxValue);
        writer.Bool(state.RestoredFrom is not null);
        if (state.RestoredFrom is { } time)
        {
            writer.Time(time);
        }

        if (state.Ahead is { } ahead)
        {
            writer.Number(ahead.Highest);
            writer.Number(ahead.Purged);
        }

        return writer.Finish();
    }

    internal static SiteState State(ReadOnlyMemory<byte> stored)
    {
        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        var state = new SiteState(
            reader.Byte(), reader.Number(), reader.Count(int.MaxValue), reader.Bool() ? reader.Time() : null);
        state = reader.AtEnd ? state : state with { Ahead = new(reader.Number(), reader.Number()) };
        return reader.AtEnd ? state : throw StoredValues.Corrupt("state of a site");
    }

    /// <summary>Writes the version as a delete marker, which has no blob, after its real kind.</summary>
    internal static void Write(RecordWriter writer, ObjectVersion version)
    {
        writer.Bool(version.IsDeleteMarker);
        VersionCodec.Write(writer, version with { Kind = VersionKind.DeleteMarker });
    }

    internal static ObjectVersion ReadVersion(ref RecordReader reader)
    {
        var kind = reader.Bool() ? VersionKind.DeleteMarker : VersionKind.Object;
        var version = VersionCodec.Read(ref reader);
        if (!version.IsDeleteMarker || version.Number == 0 || !HasValidStamps(version))
        {
            reader.Fail();
        }

        return version with { Kind = kind };
    }

    internal static void Write(RecordWriter writer, Tombstone tombstone)
    {
        writer.Bool(tombstone.IsNull);
        writer.Number(tombstone.Number);
        writer.Id(tombstone.ReferenceId);
        tombstone.Stamps.Write(writer);
        tombstone.Lock.Write(writer);
        writer.Bool(tombstone.BypassesGovernance);
    }

    internal static Tombstone ReadTombstone(ref RecordReader reader) => new(
        reader.Bool(),
        reader.Number(),
        reader.Id(),
        VersionStamps.Read(ref reader),
        ObjectLock.Read(ref reader),
        reader.Bool());

    /// <summary>A field that does not decode would stop the shard that applies it.</summary>
    private static bool HasValidStamps(ObjectVersion version)
    {
        if (version.Fields.Find(VersionFields.Stamps) is not { } field)
        {
            return true;
        }

        var reader = new RecordReader(field.Span);
        reader.Version(Version);
        VersionStamps.Read(ref reader);
        return reader.AtEnd;
    }

    private static (Tombstone Tombstone, ulong Sequence)? TryDecode(ReadOnlySpan<byte> bytes)
    {
        var reader = new RecordReader(bytes);
        reader.Version(Version);
        var read = (ReadTombstone(ref reader), reader.Number());
        return reader.AtEnd ? read : null;
    }
}
