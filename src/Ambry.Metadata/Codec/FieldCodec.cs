namespace Ambry.Metadata.Codec;

/// <summary>Fields that several records share: pairs, checksums, blob references, conditions.</summary>
internal static class FieldCodec
{
    public static void WritePairs(RecordWriter writer, IReadOnlyList<KeyValuePair<string, string>> pairs)
    {
        writer.Count(pairs.Count, RecordLimits.Pairs);
        for (int i = 0; i < pairs.Count; i++)
        {
            writer.Text(pairs[i].Key);
            writer.Text(pairs[i].Value);
        }
    }

    public static IReadOnlyList<KeyValuePair<string, string>> ReadPairs(ref RecordReader reader)
    {
        int count = reader.Count(RecordLimits.Pairs);
        if (count == 0)
        {
            return [];
        }

        // A pair takes two bytes at least, so a damaged count cannot ask for much memory.
        if (count > reader.Remaining / 2)
        {
            reader.Fail();
            return [];
        }

        var pairs = new KeyValuePair<string, string>[count];
        for (int i = 0; i < count; i++)
        {
            pairs[i] = KeyValuePair.Create(reader.Text(), reader.Text());
        }

        return pairs;
    }

    public static void SkipPairs(ref RecordReader reader)
    {
        int count = reader.Count(RecordLimits.Pairs);
        for (int i = 0; i < 2 * count && !reader.Failed; i++)
        {
            reader.SkipText();
        }
    }

    /// <summary>Skips pairs without validating their UTF-8.</summary>
    public static void SkipPairsUnchecked(ref RecordReader reader)
    {
        int count = reader.Count(RecordLimits.Pairs);
        for (int i = 0; i < 2 * count && !reader.Failed; i++)
        {
            reader.Bytes(RecordLimits.TextBytes);
        }
    }

    /// <exception cref="ArgumentException">The field numbers are not ascending.</exception>
    public static void WriteFields(RecordWriter writer, IReadOnlyList<VersionField> fields)
    {
        writer.Count(fields.Count, RecordLimits.Fields);
        int last = 0;
        foreach (var field in fields)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(field.Number, last, nameof(fields));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(field.Number, byte.MaxValue, nameof(fields));
            last = field.Number;
            if (field.Number == VersionFields.Encryption)
            {
                // Releases without encryption refuse field number 0, so they cannot mistake ciphertext for content.
                writer.Byte(0);
            }

            writer.Byte((byte)field.Number);
            writer.Bytes(field.Value.Span, RecordLimits.FieldBytes);
        }
    }

    public static IReadOnlyList<VersionField> ReadFields(ref RecordReader reader)
    {
        int count = reader.Count(RecordLimits.Fields);
        if (count == 0)
        {
            return [];
        }

        var fields = new List<VersionField>(count);
        int last = 0;
        while (fields.Count < count && !reader.Failed)
        {
            int first = reader.Byte();
            int number = first == 0 ? reader.Byte() : first;
            if (number <= last || (first == 0) != (number == VersionFields.Encryption))
            {
                reader.Fail();
            }

            last = number;
            fields.Add(new VersionField(number, reader.Bytes(RecordLimits.FieldBytes).ToArray()));
        }

        return fields;
    }

    public static void WriteChecksum(RecordWriter writer, ObjectChecksum checksum)
    {
        writer.Text(checksum.Algorithm);
        writer.Text(checksum.Value);
        writer.Bool(checksum.IsComposite);
    }

    public static ObjectChecksum ReadChecksum(ref RecordReader reader) =>
        new(reader.Text(), reader.Text(), reader.Bool());

    public static void WriteBlobReference(RecordWriter writer, BlobReference blob)
    {
        writer.Blob(blob.Id);
        writer.Bool(blob.OwningKey is not null);
        if (blob.OwningKey is not null)
        {
            WriteOwningKey(writer, blob.OwningKey);
        }
    }

    public static BlobReference ReadBlobReference(ref RecordReader reader)
    {
        var id = reader.Blob();
        return new BlobReference(id, reader.Bool() ? ReadOwningKey(ref reader) : null);
    }

    public static void SkipBlobReference(ref RecordReader reader)
    {
        reader.Blob();
        if (reader.Bool())
        {
            BucketCodec.Read(ref reader);
            reader.Bytes(ObjectKey.MaxBytes);
            reader.Id();
        }
    }

    public static void WriteOwningKey(RecordWriter writer, OwningKey owningKey)
    {
        BucketCodec.Write(writer, owningKey.Bucket);
        writer.Key(owningKey.Key);
        writer.Id(owningKey.FirstReference);
    }

    public static OwningKey ReadOwningKey(ref RecordReader reader) =>
        new(BucketCodec.Read(ref reader), reader.Key(), reader.Id());

    public static void WriteCondition(RecordWriter writer, WriteCondition condition)
    {
        writer.OptionalText(condition.IfMatch);
        writer.OptionalText(condition.IfNoneMatch);
        writer.Bool(condition.IfLastModified is not null);
        if (condition.IfLastModified is { } modified)
        {
            writer.Time(modified);
        }

        ArgumentOutOfRangeException.ThrowIfNegative(condition.IfSizeBytes ?? 0, nameof(condition));
        writer.OptionalNumber((ulong?)condition.IfSizeBytes);
    }

    public static WriteCondition ReadCondition(ref RecordReader reader) => new(
        reader.OptionalText(),
        reader.OptionalText(),
        reader.Bool() ? reader.Time() : null,
        reader.Bool() ? reader.NumberUpTo(long.MaxValue) : null);

    public static void WriteMode(RecordWriter writer, VersioningMode mode)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((byte)mode, (byte)VersioningMode.Suspended, nameof(mode));
        writer.Byte((byte)mode);
    }

    public static VersioningMode ReadMode(ref RecordReader reader)
    {
        var mode = (VersioningMode)reader.Byte();
        if (mode > VersioningMode.Suspended)
        {
            reader.Fail();
        }

        return mode;
    }
}
