using Ambry.Protocol;

namespace Ambry.Metadata.Codec;

/// <summary>Object versions; docs/formats.md, "Metadata: keys and values of a shard".</summary>
internal static class VersionCodec
{
    // Version 1 is reserved: data older than format 1 has it.
    private const byte Version = 2;

    public static byte[] Encode(ObjectVersion version)
    {
        var writer = new RecordWriter();
        WriteStored(writer, version);
        return writer.Finish();
    }

    /// <summary>Appends the bytes of <see cref="Encode"/>.</summary>
    public static void WriteStored(RecordWriter writer, ObjectVersion version)
    {
        writer.Byte(Version);
        Write(writer, version);
    }

    public static bool TryDecode(ReadOnlySpan<byte> source, out ObjectVersion version)
    {
        var reader = new RecordReader(source);
        reader.Version(Version);
        version = Read(ref reader);
        return reader.AtEnd;
    }

    /// <summary>
    /// Decodes without copying or decoding the parts. The result refers to the bytes, which must not change.
    /// </summary>
    public static bool TryDecodeInPlace(ReadOnlyMemory<byte> stored, out ObjectVersion version)
    {
        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        version = Read(ref reader, ReadKind(ref reader), stored);
        return reader.AtEnd;
    }

    /// <summary>Decodes only whether a stored version is a delete marker.</summary>
    public static bool IsDeleteMarker(ReadOnlySpan<byte> stored) =>
        stored.Length > 1 && stored[1] == (byte)VersionKind.DeleteMarker;

    /// <summary>Decodes only the version number.</summary>
    public static bool TryReadVersion(ReadOnlySpan<byte> stored, out ulong version)
    {
        var reader = new RecordReader(stored);
        reader.Version(Version);
        ReadKind(ref reader);
        version = reader.Number();
        return !reader.Failed;
    }

    /// <summary>Decodes only the blob id, which is null for a delete marker.</summary>
    public static bool TryReadBlob(ReadOnlySpan<byte> stored, out BlobId? blob)
    {
        var reader = new RecordReader(stored);
        reader.Version(Version);
        bool isMarker = ReadKind(ref reader) == VersionKind.DeleteMarker;
        reader.Number();
        reader.Id();
        blob = isMarker || reader.Failed ? null : reader.Blob();
        return !reader.Failed;
    }

    /// <summary>Decodes only the reference id and the blob reference. A delete marker has no blob reference.</summary>
    public static bool TryReadBlobReference(ReadOnlySpan<byte> stored, out Guid referenceId, out BlobReference? blob)
    {
        var reader = new RecordReader(stored);
        reader.Version(Version);
        bool isMarker = ReadKind(ref reader) == VersionKind.DeleteMarker;
        reader.Number();
        referenceId = reader.Id();
        blob = isMarker || reader.Failed ? null : FieldCodec.ReadBlobReference(ref reader);
        return !reader.Failed;
    }

    /// <summary>
    /// Decodes only the fields that a listing shows, and does not check the rest. They refer to the stored bytes.
    /// </summary>
    public static bool TryReadListed(ReadOnlySpan<byte> stored, out ListedFields fields)
    {
        var reader = new RecordReader(stored);
        reader.Version(Version);
        SkipIdentity(ref reader);
        long size = reader.NumberUpTo(long.MaxValue);
        var eTag = reader.Bytes(RecordLimits.TextBytes);
        var modified = reader.Time();
        reader.Bytes(RecordLimits.TextBytes);
        var headers = reader.Rest;
        FieldCodec.SkipPairsUnchecked(ref reader);
        FieldCodec.SkipPairsUnchecked(ref reader);
        ReadOnlySpan<byte> algorithm = default;
        bool isComposite = false;
        if (reader.Bool())
        {
            algorithm = reader.Bytes(RecordLimits.TextBytes);
            reader.Bytes(RecordLimits.TextBytes);
            isComposite = reader.Bool();
        }

        fields = new ListedFields
        {
            SizeBytes = size,
            ETag = eTag,
            LastModified = modified,
            Headers = headers,
            ChecksumAlgorithm = algorithm,
            IsChecksumComposite = isComposite,
        };
        return !reader.Failed;
    }

    /// <summary>
    /// Trims a stored version to the fields that a listing shows: no parts, upload or tags. A version that does
    /// not decode is returned unchanged, so that a reader of all its fields reports the damage.
    /// </summary>
    /// <param name="withVersion">Keeps the flag of the null version, and the tags for lifecycle rules.</param>
    public static ReadOnlyMemory<byte> ForListing(ReadOnlyMemory<byte> stored, bool withVersion = false)
    {
        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        SkipIdentity(ref reader);
        reader.Number();
        reader.SkipText();
        reader.Number();
        reader.SkipText();
        FieldCodec.SkipPairs(ref reader);
        FieldCodec.SkipPairs(ref reader);
        if (reader.Bool())
        {
            reader.SkipText();
            reader.SkipText();
            reader.Bool();
        }

        var head = stored.Span[..^reader.Remaining];
        PackedParts.Skip(ref reader, out _);
        reader.OptionalId();
        bool isNull = reader.Bool() || !withVersion;
        var tags = reader.Rest;
        FieldCodec.SkipPairs(ref reader);
        tags = withVersion ? tags[..^reader.Remaining] : "\0"u8;

        // No parts, no upload, the null flag.
        ReadOnlySpan<byte> middle = [0, 0, isNull ? (byte)1 : (byte)0];
        var fields = reader.Rest;
        FieldCodec.ReadFields(ref reader);
        return reader.AtEnd ? (byte[])[.. head, .. middle, .. tags, .. fields] : stored;
    }

    /// <exception cref="ArgumentException">A field is out of its bounds.</exception>
    public static void Write(RecordWriter writer, ObjectVersion version)
    {
        writer.Byte((byte)version.Kind);
        writer.Number(version.Number);
        writer.Id(version.ReferenceId);
        if (version.Kind == VersionKind.Object)
        {
            FieldCodec.WriteBlobReference(writer, version.Blob);
        }

        writer.Number(version.SizeBytes);
        writer.Text(version.ETag);
        writer.Time(version.LastModified);
        writer.Text(version.Owner);
        FieldCodec.WritePairs(writer, version.Headers);
        FieldCodec.WritePairs(writer, version.UserMetadata);
        writer.Bool(version.Checksum is not null);
        if (version.Checksum is not null)
        {
            FieldCodec.WriteChecksum(writer, version.Checksum);
        }

        WriteParts(writer, version.Parts);
        writer.OptionalId(version.UploadId);
        writer.Bool(version.IsNull);
        FieldCodec.WritePairs(writer, version.Tags);
        FieldCodec.WriteFields(writer, version.Fields);
    }

    public static ObjectVersion Read(ref RecordReader reader) =>
        Read(ref reader, ReadKind(ref reader), stored: default);

    // Reads the fields in order and builds the result once: every look-up runs this.
    private static ObjectVersion Read(
        ref RecordReader reader, VersionKind kind, ReadOnlyMemory<byte> stored) => new()
        {
            Kind = kind,
            Number = reader.Number(),
            ReferenceId = reader.Id(),
            Blob = kind == VersionKind.Object ? FieldCodec.ReadBlobReference(ref reader) : ObjectVersion.NoBlob,
            SizeBytes = reader.NumberUpTo(long.MaxValue),
            ETag = reader.Text(),
            LastModified = reader.Time(),
            Owner = reader.Text(),
            Headers = FieldCodec.ReadPairs(ref reader),
            UserMetadata = FieldCodec.ReadPairs(ref reader),
            Checksum = reader.Bool() ? FieldCodec.ReadChecksum(ref reader) : null,
            Parts = stored.IsEmpty ? PackedParts.Read(ref reader) : PackedParts.ReadInPlace(ref reader, stored),
            UploadId = reader.OptionalId(),
            IsNull = reader.Bool(),
            Tags = FieldCodec.ReadPairs(ref reader),
            Fields = FieldCodec.ReadFields(ref reader),
        };

    /// <summary>Skips the kind, the number, the reference id and the blob reference.</summary>
    private static void SkipIdentity(ref RecordReader reader)
    {
        var kind = ReadKind(ref reader);
        reader.Number();
        reader.Id();
        if (kind == VersionKind.Object)
        {
            FieldCodec.SkipBlobReference(ref reader);
        }
    }

    private static VersionKind ReadKind(ref RecordReader reader)
    {
        byte kind = reader.Byte();
        if (kind is not ((byte)VersionKind.Object or (byte)VersionKind.DeleteMarker))
        {
            reader.Fail();
        }

        return (VersionKind)kind;
    }

    private static void WriteParts(RecordWriter writer, IReadOnlyList<PartSummary> parts)
    {
        writer.Count(parts.Count, RecordLimits.Parts);
        if (parts is PackedParts packed)
        {
            writer.Stored(packed.Stored);
            return;
        }

        foreach (var part in parts)
        {
            writer.Count(part.Number, RecordLimits.Parts);
            writer.Number(part.SizeBytes);
            writer.OptionalText(PackedParts.TextOf(part));
        }
    }
}
