using System.Buffers;
using System.Buffers.Binary;
using Ambry.Metadata;
using static Ambry.Objects.BlobMetadataFields;

namespace Ambry.Objects;

/// <summary>
/// A bucket's versioning mode when a blob write began. It may differ at commit. A replay takes it to tell a null
/// version from the others.
/// </summary>
internal enum VersionMode : byte
{
    Unknown = 0,
    Off = 1,
    On = 2,
    Suspended = 3,
}

/// <summary>
/// The metadata stored with a blob: the key it was written for and the object's attributes. It allows rebuilding the
/// metadata store from blobs and identifying unreferenced blobs. Chunks omit the attributes. Layout: docs/formats.md,
/// "Object blob metadata". Pure.
/// </summary>
internal sealed record ObjectBlobMetadata
{
    private const byte FirstVersion = 1;
    private const byte FormatVersion = 2;
    private const int FirstFixedLength = 25;
    private const int FixedLength = 82;

    // Fits the metadata of a plain upload, apart from its key.
    private const int UsualLength = 320;
    private const byte ChunkFlag = 1;
    private const int ModeShift = 1;
    private const byte SharedPartFlag = 0b1000;
    private const byte AppendedFlag = 0b10000;
    private const byte PartGroupFlag = 0b100000;
    private const byte KnownFlags = 0b111111;

    public required uint BucketId { get; init; }

    public required string BucketName { get; init; }

    /// <summary>Default where it is not known: in the first version, and with chunks.</summary>
    public DateTimeOffset BucketCreatedAt { get; init; }

    public string BucketRegion { get; init; } = "";

    public required ReadOnlyMemory<byte> Key { get; init; }

    public required string Owner { get; init; }

    /// <summary>The reference id of the object version, or the upload id of a part.</summary>
    public required Guid ReferenceId { get; init; }

    /// <summary>0 for a whole object.</summary>
    public int PartNumber { get; init; }

    /// <summary>Whether this blob is a chunk of the described object or part.</summary>
    public bool IsChunk { get; init; }

    /// <summary>The metadata store that assigned the bucket id; empty if unknown.</summary>
    public Guid StoreId { get; init; }

    /// <summary>The upload that an object was completed from; empty for others.</summary>
    public Guid UploadId { get; init; }

    /// <summary>The writer's deadline for committing the blob; default if there is none.</summary>
    public DateTimeOffset CommitDeadline { get; init; }

    /// <summary>Default where it is not known.</summary>
    public DateTimeOffset LastModified { get; init; }

    public VersionMode Mode { get; init; }

    /// <summary>Empty where it was not known when the blob was begun.</summary>
    public string ETag { get; init; } = "";

    public IReadOnlyList<KeyValuePair<string, string>> Headers { get; init; } = [];

    public IReadOnlyList<KeyValuePair<string, string>> UserMetadata { get; init; } = [];

    /// <summary>The fields of the version. Only those of <see cref="RecoverableFields"/> are stored.</summary>
    public IReadOnlyList<VersionField> Fields { get; init; } = [];

    /// <summary>The number of an imported version; 0 for others, and from earlier releases.</summary>
    public ulong ImportedNumber { get; init; }

    /// <summary>An object's visible checksum, or all checksums computed for a part.</summary>
    public IReadOnlyList<ObjectChecksum> Checksums { get; init; } = [];

    /// <summary>
    /// Whether this composite results from appends, and so lists blobs of several writers of one key.
    /// </summary>
    public bool IsAppended { get; init; }

    /// <summary>Whether this is one of the <see cref="PartGroups"/>, which list parts of several writers.</summary>
    public bool IsPartGroup { get; init; }

    /// <summary>
    /// For a shared part, the reference that keeps its listed blobs alive. Released when the part is deleted.
    /// </summary>
    public ReferenceRelease? SharedPart { get; init; }

    /// <summary>The subset that a chunk carries: enough to look up its references.</summary>
    public ObjectBlobMetadata ForChunk() => new()
    {
        BucketId = BucketId,
        BucketName = BucketName,
        Key = Key,
        Owner = "",
        ReferenceId = ReferenceId,
        PartNumber = PartNumber,
        IsChunk = true,
        StoreId = StoreId,
        CommitDeadline = CommitDeadline,
    };

    /// <summary>Adds the attributes of a version that was written elsewhere.</summary>
    public ObjectBlobMetadata Describe(ObjectVersion version) => this with
    {
        ETag = version.ETag,
        LastModified = version.LastModified,
        Headers = version.Headers,
        UserMetadata = version.UserMetadata,
        Fields = version.Fields,
        ImportedNumber = version.IsImported ? version.Number : 0,
        Checksums = version.Checksum is { } checksum ? [checksum] : [],
    };

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(UsualLength + Key.Length);
        Span<byte> head = output.GetSpan(FixedLength);
        head[0] = FormatVersion;
        BinaryPrimitives.WriteUInt32LittleEndian(head[1..], BucketId);
        BinaryPrimitives.WriteInt32LittleEndian(head[5..], PartNumber);
        ReferenceId.TryWriteBytes(head.Slice(9, 16), bigEndian: true, out _);
        StoreId.TryWriteBytes(head.Slice(25, 16), bigEndian: true, out _);
        UploadId.TryWriteBytes(head.Slice(41, 16), bigEndian: true, out _);
        BinaryPrimitives.WriteInt64LittleEndian(head[57..], CommitDeadline.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteInt64LittleEndian(head[65..], LastModified.ToUnixTimeMilliseconds());
        BinaryPrimitives.WriteInt64LittleEndian(head[73..], BucketCreatedAt.ToUnixTimeMilliseconds());
        head[81] = (byte)(
            (IsChunk ? ChunkFlag : 0) | ((byte)Mode << ModeShift) | (SharedPart is null ? 0 : SharedPartFlag)
            | (IsAppended ? AppendedFlag : 0) | (IsPartGroup ? PartGroupFlag : 0));
        output.Advance(FixedLength);
        WriteBytes(output, Key.Span);
        WriteText(output, BucketName);
        WriteText(output, BucketRegion);
        WriteText(output, Owner);
        WriteText(output, ETag);
        WriteItems(output, RecoverableFields.AddTo(Headers, Fields, ImportedNumber));
        WriteItems(output, UserMetadata);
        WriteChecksums(output, Checksums);
        if (SharedPart is not null)
        {
            SharedPartFields.Write(output, SharedPart);
        }

        return output.WrittenMemory;
    }

    /// <summary>False when the bytes are not blob metadata of a known version.</summary>
    public static bool TryDecode(ReadOnlyMemory<byte> source, out ObjectBlobMetadata? blobMetadata)
    {
        blobMetadata = source.Length == 0 ? null : source.Span[0] switch
        {
            FirstVersion => DecodeFirst(source),
            FormatVersion => Decode(source),
            _ => null,
        };
        return blobMetadata is not null;
    }

    private static ObjectBlobMetadata? Decode(ReadOnlyMemory<byte> source)
    {
        if (source.Length < FixedLength || (source.Span[81] & ~KnownFlags) != 0)
        {
            return null;
        }

        var span = source.Span;
        int at = FixedLength;
        ReferenceRelease? sharedPart = null;
        if (!TryToTime(BinaryPrimitives.ReadInt64LittleEndian(span[57..]), out var deadline)
            || !TryToTime(BinaryPrimitives.ReadInt64LittleEndian(span[65..]), out var modified)
            || !TryToTime(BinaryPrimitives.ReadInt64LittleEndian(span[73..]), out var created)
            || !TryReadBytes(source, ref at, out var key) || !TryReadText(source, ref at, out string bucket)
            || !TryReadText(source, ref at, out string region) || !TryReadCommon(source, ref at, out var common)
            || !TryReadChecksums(source, ref at, out var checksums)
            || ((span[81] & SharedPartFlag) != 0 && !SharedPartFields.TryRead(source, ref at, out sharedPart))
            || at != source.Length)
        {
            return null;
        }

        return common with
        {
            BucketId = BinaryPrimitives.ReadUInt32LittleEndian(span[1..]),
            PartNumber = BinaryPrimitives.ReadInt32LittleEndian(span[5..]),
            ReferenceId = new Guid(span.Slice(9, 16), bigEndian: true),
            StoreId = new Guid(span.Slice(25, 16), bigEndian: true),
            UploadId = new Guid(span.Slice(41, 16), bigEndian: true),
            CommitDeadline = deadline,
            LastModified = modified,
            BucketCreatedAt = created,
            IsChunk = (span[81] & ChunkFlag) != 0,
            IsAppended = (span[81] & AppendedFlag) != 0,
            IsPartGroup = (span[81] & PartGroupFlag) != 0,
            Mode = (VersionMode)((span[81] >> ModeShift) & 0b11),
            SharedPart = sharedPart,
            Key = key,
            BucketName = bucket,
            BucketRegion = region,
            Checksums = checksums,
        };
    }

    private static ObjectBlobMetadata? DecodeFirst(ReadOnlyMemory<byte> source)
    {
        int at = FirstFixedLength;
        if (source.Length < FirstFixedLength || !TryReadBytes(source, ref at, out var key)
            || !TryReadText(source, ref at, out string bucket) || !TryReadCommon(source, ref at, out var common)
            || at != source.Length)
        {
            return null;
        }

        var span = source.Span;
        return common with
        {
            BucketId = BinaryPrimitives.ReadUInt32LittleEndian(span[1..]),
            PartNumber = BinaryPrimitives.ReadInt32LittleEndian(span[5..]),
            ReferenceId = new Guid(span.Slice(9, 16), bigEndian: true),
            Key = key,
            BucketName = bucket,
        };
    }

    /// <summary>Reads the fields common to both versions: owner, ETag, headers, user metadata.</summary>
    private static bool TryReadCommon(ReadOnlyMemory<byte> source, ref int at, out ObjectBlobMetadata common)
    {
        common =
            new ObjectBlobMetadata { BucketId = 0, BucketName = "", Key = default, Owner = "", ReferenceId = default };
        if (!TryReadText(source, ref at, out string owner) || !TryReadText(source, ref at, out string etag)
            || !TryReadItems(source, ref at, out var headers) || !TryReadItems(source, ref at, out var userMetadata)
            || !RecoverableFields.TryTake(headers, out var fields, out ulong imported))
        {
            return false;
        }

        common = common with
        {
            Owner = owner,
            ETag = etag,
            Headers = headers,
            UserMetadata = userMetadata,
            Fields = fields,
            ImportedNumber = imported,
        };
        return true;
    }
}
