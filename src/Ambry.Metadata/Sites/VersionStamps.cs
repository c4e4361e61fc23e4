using Ambry.Metadata.Codec;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Sites;

/// <summary>
/// When each attribute of a version last changed, stored in <see cref="VersionFields.Stamps"/>. An attribute that never
/// changed has 0. Only the shard writes the field. Layout: docs/formats.md, "Metadata: sites".
/// </summary>
/// <param name="Life">How often the version has outlived a deletion, by a lock at some site or by undo.</param>
/// <param name="Bypass">The last change of the retention that bypassed governance.</param>
public readonly record struct VersionStamps(
    ulong Life, ulong Tags, ulong Acl, ulong Encryption, ulong Hold, ulong Retention, ulong Bypass)
{
    private const byte Version = 1;

    public ulong Newest => Math.Max(Math.Max(Math.Max(Tags, Acl), Encryption), Math.Max(Hold, Retention));

    public static VersionStamps Of(ObjectVersion version)
    {
        if (version.Fields.Find(VersionFields.Stamps) is not { } stored)
        {
            return default;
        }

        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        var stamps = Read(ref reader);
        return reader.AtEnd ? stamps : throw StoredValues.Corrupt("field of stamps");
    }

    internal static VersionStamps Read(ref RecordReader reader) => new(
        reader.Number(),
        reader.Number(),
        reader.Number(),
        reader.Number(),
        reader.Number(),
        reader.Number(),
        reader.Number());

    internal ObjectVersion AddTo(ObjectVersion version)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        Write(writer);
        byte[] field = writer.Finish();
        return version with { Fields = version.Fields.With(VersionFields.Stamps, this == default ? [] : field) };
    }

    internal void Write(RecordWriter writer)
    {
        foreach (ulong stamp in (ReadOnlySpan<ulong>)[Life, Tags, Acl, Encryption, Hold, Retention, Bypass])
        {
            writer.Number(stamp);
        }
    }
}
