using System.Buffers.Binary;
using Ambry.Metadata.Codec;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>A snapshot request; one of the kinds of <see cref="SnapshotPageCodec"/>.</summary>
internal abstract record SnapshotQuestion;

/// <param name="MustBeCurrent">The snapshot must include every change acknowledged before the request.</param>
internal sealed record OpenSnapshot(int Shard, bool MustBeCurrent) : SnapshotQuestion;

internal sealed record ReadSnapshot(Guid Session, ReadOnlyMemory<byte> After, int BytesMax) : SnapshotQuestion;

internal sealed record AwaitSnapshot(Guid Session) : SnapshotQuestion;

internal sealed record CloseSnapshot(Guid Session) : SnapshotQuestion;

/// <summary>Opens a session on a <see cref="ShardHold"/>.</summary>
internal sealed record HoldShard(int Shard) : SnapshotQuestion;

internal sealed record ResumeShard(Guid Session) : SnapshotQuestion;

/// <summary>
/// Encodes snapshot requests and responses, each with a checksum of its own. Layout: docs/formats.md, "Metadata:
/// backup". Decoding never throws on bad input.
/// </summary>
internal static class SnapshotPageCodec
{
    /// <summary>Keys and values of one page, so that a single large item beyond it still fits a message.</summary>
    public const int PageBytesMax = 4 << 20;

    private const byte Version = 1;
    private const byte Open = 1;
    private const byte Read = 2;
    private const byte Close = 3;
    private const byte Await = 4;
    private const byte Hold = 5;
    private const byte Resume = 6;
    private const int ShardsMax = 1 << 16;
    private const int KeyBytesMax = 4096;

    public static byte[] Encode(SnapshotQuestion request)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        switch (request)
        {
            case OpenSnapshot open:
                writer.Byte(Open);
                writer.Count(open.Shard, ShardsMax);
                writer.Bool(open.MustBeCurrent);
                break;
            case ReadSnapshot read:
                writer.Byte(Read);
                writer.Id(read.Session);
                writer.Bytes(read.After.Span, KeyBytesMax);
                writer.Count(read.BytesMax, PageBytesMax);
                break;
            case AwaitSnapshot awaited:
                writer.Byte(Await);
                writer.Id(awaited.Session);
                break;
            case CloseSnapshot close:
                writer.Byte(Close);
                writer.Id(close.Session);
                break;
            case HoldShard hold:
                writer.Byte(Hold);
                writer.Count(hold.Shard, ShardsMax);
                break;
            case ResumeShard resume:
                writer.Byte(Resume);
                writer.Id(resume.Session);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(request));
        }

        return Sealed(writer);
    }

    /// <summary>Returns null for a malformed request.</summary>
    public static SnapshotQuestion? DecodeRequest(ReadOnlySpan<byte> bytes)
    {
        if (!TryUnseal(bytes, out var body))
        {
            return null;
        }

        var reader = new RecordReader(body);
        reader.Version(Version);
        SnapshotQuestion? request = reader.Byte() switch
        {
            Open => new OpenSnapshot(reader.Count(ShardsMax), reader.Bool()),
            Read => new ReadSnapshot(
                reader.Id(), reader.Bytes(KeyBytesMax).ToArray(), reader.Count(PageBytesMax)),
            Close => new CloseSnapshot(reader.Id()),
            Await => new AwaitSnapshot(reader.Id()),
            Hold => new HoldShard(reader.Count(ShardsMax)),
            Resume => new ResumeShard(reader.Id()),
            _ => null,
        };
        return reader.AtEnd ? request : null;
    }

    public static byte[] Encode(SnapshotOpened opened)
    {
        var writer = Answer(Open, opened.Error);
        writer.Id(opened.Session);
        writer.Number(opened.At.Index);
        writer.Number(opened.At.Term);
        return Sealed(writer);
    }

    public static byte[] Encode(SnapshotPage page)
    {
        var writer = Answer(Read, page.Error);
        SnapshotItems.Write(writer, page.Items);
        return Sealed(writer);
    }

    public static byte[] EncodeClosed(SnapshotError error) => Sealed(Answer(Close, error));

    /// <summary>Returns Unavailable for a malformed response, since a retry may help.</summary>
    public static SnapshotOpened DecodeOpened(ReadOnlySpan<byte> bytes)
    {
        if (!TryUnseal(bytes, out var body))
        {
            return SnapshotOpened.Refused(SnapshotError.Unavailable);
        }

        var reader = new RecordReader(body);
        var error = ReadAnswer(ref reader, Open);
        var opened = new SnapshotOpened(
            error,
            reader.Id(),
            new InstalledSnapshot(reader.NumberUpTo(long.MaxValue), reader.NumberUpTo(long.MaxValue)));
        return reader.AtEnd ? opened : SnapshotOpened.Refused(Cut(error));
    }

    /// <inheritdoc cref="DecodeOpened"/>
    public static SnapshotPage DecodePage(ReadOnlySpan<byte> bytes)
    {
        if (!TryUnseal(bytes, out var body))
        {
            return SnapshotPage.Refused(SnapshotError.Unavailable);
        }

        var reader = new RecordReader(body);
        var error = ReadAnswer(ref reader, Read);
        var items = SnapshotItems.Read(ref reader);
        return reader.AtEnd ? new SnapshotPage(error, items) : SnapshotPage.Refused(Cut(error));
    }

    /// <inheritdoc cref="DecodeOpened"/>
    public static SnapshotError DecodeClosed(ReadOnlySpan<byte> bytes)
    {
        if (!TryUnseal(bytes, out var body))
        {
            return SnapshotError.Unavailable;
        }

        var reader = new RecordReader(body);
        var error = ReadAnswer(ref reader, Close);
        return reader.AtEnd ? error : Cut(error);
    }

    /// <summary>Preserves the error code of a refusal encoded as another kind of response.</summary>
    private static SnapshotError Cut(SnapshotError error) =>
        error == SnapshotError.None ? SnapshotError.Unavailable : error;

    private static RecordWriter Answer(byte kind, SnapshotError error)
    {
        var writer = new RecordWriter();
        writer.Byte(Version);
        writer.Byte(kind);
        writer.Byte((byte)error);
        return writer;
    }

    private static SnapshotError ReadAnswer(ref RecordReader reader, byte kind)
    {
        reader.Version(Version);
        var (stated, error) = (reader.Byte(), reader.Byte());
        if (stated != kind)
        {
            reader.Fail();
        }

        return error <= (byte)SnapshotError.Flushing ? (SnapshotError)error : SnapshotError.Unavailable;
    }

    private static byte[] Sealed(RecordWriter writer)
    {
        byte[] bytes = new byte[writer.Length + sizeof(uint)];
        writer.Written.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(writer.Length), Crc32C.Compute(writer.Written));
        return bytes;
    }

    private static bool TryUnseal(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> body)
    {
        body = default;
        if (bytes.Length < sizeof(uint)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[^sizeof(uint)..])
                != Crc32C.Compute(bytes[..^sizeof(uint)]))
        {
            return false;
        }

        body = bytes[..^sizeof(uint)];
        return true;
    }
}
