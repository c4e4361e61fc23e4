using Ambry.Metadata.Codec;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Feed;
using Ambry.Metadata.State;

namespace Ambry.Metadata.Undo;

/// <summary>The values and commands of undo; docs/formats.md, "Metadata: undo". Pure.</summary>
internal static class TrashCodec
{
    /// <summary>Keeps one sweep as short as a page of a listing.</summary>
    public const int SweptRowsMax = 512;

    private const byte Version = 1;

    /// <summary>Begins an entry that holds no reference.</summary>
    private const byte WithoutBlob = 2;

    private const int KnowsMarkers = 1;
    private const int Returned = 2;

    public static bool IsRetain(CommandKind kind) => kind is CommandKind.Retain or CommandKind.RetainHistory;

    /// <summary>The commands that install or remove versions, delete a bucket or release a reference.</summary>
    public static bool MayRetain(Command command) =>
        (command is InContextCommand wrapped ? wrapped.Inner : command).Kind is CommandKind.CommitVersion
            or CommandKind.DeleteCurrent or CommandKind.DeleteVersion or CommandKind.DeleteCheckedVersion
            or CommandKind.SupersedeVersion or CommandKind.CompleteVersion or CommandKind.ExchangeVersion
            or CommandKind.ExtendVersion or CommandKind.Expire or CommandKind.MergeVersion
            or CommandKind.MergeTombstone or CommandKind.ImportVersion or CommandKind.ReviseImported
            or CommandKind.RemoveDeleted or CommandKind.ReleaseReference or CommandKind.ReturnVersion
            or CommandKind.InsertOldest;

    public static byte[] Encode(TrashRow row)
    {
        var writer = Begin();
        Write(writer, row.Removal);
        writer.Bool(row.IsReplaced);

        // The gateways of earlier releases ignore an unknown field, but no other addition.
        byte flags = (byte)((row.KnowsMarkers ? KnowsMarkers : 0) | (row.IsReturned ? Returned : 0));
        VersionCodec.WriteStored(writer, flags == 0
            ? row.Version
            : row.Version with { Fields = row.Version.Fields.With(VersionFields.Kept, new[] { flags }) });
        return writer.Finish();
    }

    public static TrashRow Row(ReadOnlySpan<byte> stateKey, ReadOnlyMemory<byte> stored)
    {
        var reader = Open(stored);
        var (removal, isReplaced) = (ReadAttribution(ref reader), reader.Bool());
        var version = StoredValues.Version(stored[^reader.Remaining..]);
        int flags = version.Fields.Find(VersionFields.Kept) is { Span: [var first, ..] } ? first : 0;
        version = flags == 0 ? version : version with { Fields = version.Fields.With(VersionFields.Kept, null) };
        return StateKeys.TryReadName(stateKey, out byte[] key, out _)
            ? new TrashRow(new ObjectKey(key), TrashKeys.IdOfRow(stateKey), removal, isReplaced, version)
            {
                KnowsMarkers = (flags & KnowsMarkers) != 0,
                IsReturned = (flags & Returned) != 0,
            }
            : throw StoredValues.Corrupt("key of a deleted version");
    }

    /// <summary>The stored version in an item of the object table or of the trash table.</summary>
    public static ReadOnlyMemory<byte> VersionIn(ReadOnlySpan<byte> stateKey, ReadOnlyMemory<byte> stored)
    {
        if (stateKey[0] != StateKeys.TrashTable)
        {
            return stored;
        }

        var reader = Open(stored);
        reader.Time();
        reader.SkipText();
        reader.Bool();
        return stored[^reader.Remaining..];
    }

    public static byte[] Encode(TrashEntry entry)
    {
        var writer = new RecordWriter();
        writer.Byte(entry.Blob is null ? WithoutBlob : Version);
        writer.Key(entry.Key);
        writer.Id(entry.ReferenceId);
        if (entry.Blob is { } blob)
        {
            FieldCodec.WriteBlobReference(writer, blob);
        }

        writer.Number(entry.ContentBytes);
        writer.Number(entry.StoredBytes);
        return writer.Finish();
    }

    public static TrashEntry Entry(ReadOnlyMemory<byte> stored)
    {
        bool hasBlob = stored.Span is not [WithoutBlob, ..];
        var reader = new RecordReader(stored.Span);
        reader.Version(hasBlob ? Version : WithoutBlob);
        var (key, referenceId) = (reader.Key(), reader.Id());
        var blob = hasBlob ? FieldCodec.ReadBlobReference(ref reader) : null;
        var entry = new TrashEntry(key, referenceId, blob, Long(ref reader), Long(ref reader));
        return reader.AtEnd ? entry : throw StoredValues.Corrupt("entry of a deleted version");
    }

    public static byte[] Encode(TrashTally tally)
    {
        var writer = Begin();
        writer.Number(tally.Rows);

        // Copies take no space, so their sizes can add up beyond any bound.
        writer.Number(unchecked((ulong)tally.ContentBytes));
        writer.Number(tally.StoredBytes);
        writer.Time(tally.Oldest);
        writer.Time(tally.Horizon);
        writer.Number(tally.Added);
        if (tally.Erased is { } erased)
        {
            writer.Time(erased);
        }

        return writer.Finish();
    }

    public static TrashTally Tally(ReadOnlyMemory<byte>? stored)
    {
        if (stored is null)
        {
            return new TrashTally { Oldest = DateTimeOffset.UnixEpoch, Horizon = DateTimeOffset.UnixEpoch };
        }

        var reader = Open(stored.Value);
        var (rows, content) = (Long(ref reader), unchecked((long)reader.Number()));
        var tally = new TrashTally(rows, content, Long(ref reader), reader.Time(), reader.Time(), Long(ref reader));
        tally = tally with { Erased = reader.AtEnd ? null : reader.Time() };
        return reader.AtEnd ? tally : throw StoredValues.Corrupt("tally of deleted versions");
    }

    public static byte[] Encode(TrashedBucket bucket)
    {
        var writer = Begin();
        Write(writer, bucket.Removal);
        BucketCodec.WriteFull(writer, bucket.Record);
        return writer.Finish();
    }

    public static TrashedBucket Bucket(ReadOnlyMemory<byte> stored)
    {
        var reader = Open(stored);
        var (removal, record) = (ReadAttribution(ref reader), BucketCodec.ReadFull(ref reader));
        return reader.AtEnd ? new TrashedBucket(record, removal) : throw StoredValues.Corrupt("deleted bucket");
    }

    public static byte[] Encode(UndoPolicy policy)
    {
        var writer = Begin();
        writer.Bool(policy.Since is not null);
        writer.Time(policy.Since ?? DateTimeOffset.UnixEpoch);
        writer.Number(policy.Retention.Ticks);
        writer.OptionalNumber((ulong?)policy.Affordable?.Ticks);
        return writer.Finish();
    }

    public static UndoPolicy Policy(ReadOnlyMemory<byte> stored)
    {
        var reader = Open(stored);
        var (isOn, since) = (reader.Bool(), reader.Time());
        var policy = new UndoPolicy(
            isOn ? since : null, new TimeSpan(Long(ref reader)), reader.Bool() ? new TimeSpan(Long(ref reader)) : null);
        return reader.AtEnd ? policy : throw StoredValues.Corrupt("setting of undo");
    }

    /// <summary>The inner command comes first, where <see cref="CommandCodec.EndsUpload"/> finds its kind.</summary>
    public static void Write(RecordWriter writer, RetainCommand command)
    {
        writer.Byte((byte)command.Inner.Kind);
        CommandTable.Write(writer, command.Inner);
        Write(writer, command.Attribution);
    }

    public static void Write(RecordWriter writer, SweepTrashCommand command)
    {
        writer.Number((long)command.Bucket.Value);
        writer.Time(command.Before);
        writer.Time(command.Now);
        writer.Count(command.RowsMax, SweptRowsMax);
        writer.Bool(command.IsEarly);
    }

    public static void Write(RecordWriter writer, EraseTrashCommand command)
    {
        ObjectCommandCodec.WriteName(writer, command.Bucket, command.Key);
        writer.Number(command.Id);
        writer.Time(command.Horizon);
    }

    public static void Write(RecordWriter writer, ShareTrashCommand command)
    {
        ObjectCommandCodec.WriteName(writer, command.Bucket, command.Key);
        writer.Number(command.Id);
    }

    public static void Write(RecordWriter writer, ForgetTrashCommand command) =>
        writer.Number((long)command.Bucket.Value);

    public static Command? Read(ref RecordReader reader, CommandKind kind) => kind switch
    {
        CommandKind.Retain or CommandKind.RetainHistory => ReadRetain(ref reader, kind),
        CommandKind.SweepTrash => new SweepTrashCommand(
            BucketCodec.ReadId(ref reader), reader.Time(), reader.Time(), reader.Count(SweptRowsMax), reader.Bool()),
        CommandKind.EraseTrash =>
            new EraseTrashCommand(BucketCodec.ReadId(ref reader), reader.Key(), reader.Number(), reader.Time()),
        CommandKind.ShareTrash => new ShareTrashCommand(BucketCodec.ReadId(ref reader), reader.Key(), reader.Number()),
        _ => new ForgetTrashCommand(BucketCodec.ReadId(ref reader)),
    };

    private static RetainCommand? ReadRetain(ref RecordReader reader, CommandKind outer) =>
        (CommandKind)reader.Byte() is var kind && !IsRetain(kind)
        && CommandTable.Read(ref reader, kind) is { } inner && MayRetain(inner)
            ? new RetainCommand(ReadAttribution(ref reader), inner, outer)
            : null;

    private static RecordWriter Begin()
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        return writer;
    }

    private static RecordReader Open(ReadOnlyMemory<byte> stored)
    {
        var reader = new RecordReader(stored.Span);
        reader.Version(Version);
        return reader;
    }

    private static long Long(ref RecordReader reader) => reader.NumberUpTo(long.MaxValue);

    private static void Write(RecordWriter writer, Attribution attribution)
    {
        writer.Time(attribution.At);
        writer.Text(attribution.By);
    }

    private static Attribution ReadAttribution(ref RecordReader reader) => new(reader.Time(), reader.Text());
}

/// <summary>A row's entry in the index by time. It has all that a sweep needs, so a sweep reads no row.</summary>
/// <param name="Blob">Null for a delete marker, and for a version that has returned.</param>
internal readonly record struct TrashEntry(
    ObjectKey Key, Guid ReferenceId, BlobReference? Blob, long ContentBytes, long StoredBytes);
