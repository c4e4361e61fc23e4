using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Feed;

/// <summary>
/// A version's part in bucket replication, stored in <see cref="VersionFields.Replication"/>. Only the shard changes
/// the field. Immutable.
/// </summary>
/// <param name="Exemption">
/// Replication for a replica, and Lifecycle for a rule's delete marker. Neither is sent. Null for all other versions.
/// </param>
public sealed record ReplicationState(ChangeCause? Exemption, IReadOnlyList<RemoteCopy> Copies)
{
    private const byte Version = 1;

    /// <summary>Removed targets leave their entries behind, so the oldest entries give way.</summary>
    private const int CopiesMax = 32;

    private static readonly ReplicationState None = new(null, []);

    public bool IsReplica => Exemption == ChangeCause.Replication;

    public static ReplicationState Of(ObjectVersion version)
    {
        if (version.Fields.Find(VersionFields.Replication) is not { } stored)
        {
            return None;
        }

        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        var exemption = (ChangeCause?)reader.OptionalNumber();
        var copies = new RemoteCopy[reader.Count(CopiesMax)];
        for (int i = 0; i < copies.Length; i++)
        {
            copies[i] = RemoteCopy.Read(ref reader);
        }

        return reader.AtEnd ? new(exemption, copies) : throw StoredValues.Corrupt("replication state");
    }

    public RemoteCopy? Find(ulong destination) => Copies.FirstOrDefault(copy => copy.Destination == destination);

    /// <summary>The field of a version that is installed now; null for none.</summary>
    public static ReadOnlyMemory<byte>? FirstField(ChangeCause? cause) =>
        cause is ChangeCause.Replication or ChangeCause.Lifecycle
            ? new ReplicationState(cause, []).Encode()
            : (ReadOnlyMemory<byte>?)null;

    /// <summary>Returns the field with this copy; null if the copy alone is too long.</summary>
    internal byte[]? EncodeWith(RemoteCopy copy)
    {
        RemoteCopy[] copies = [.. Copies.Where(one => one.Destination != copy.Destination), copy];
        return Enumerable.Range(0, copies.Length)
            .Where(dropped => copies.Length - dropped <= CopiesMax)
            .Select(dropped => (this with { Copies = copies[dropped..] }).Encode())
            .FirstOrDefault(encoded => encoded.Length <= RecordLimits.FieldBytes);
    }

    public byte[] Encode()
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.OptionalNumber((ulong?)Exemption);
        writer.Count(Copies.Count, CopiesMax);
        foreach (var copy in Copies)
        {
            copy.Write(writer);
        }

        return writer.Finish();
    }
}
