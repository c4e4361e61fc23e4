using System.Buffers.Binary;
using System.Security.Cryptography;
using Ambry.Protocol;

namespace Ambry.Metadata.State;

/// <summary>
/// The keys of a shard's state: a table, its sort fields, and object keys in an order-preserving, prefix-free encoding;
/// see docs/formats.md, "Metadata: keys and values of a shard". An object key is split into groups of eight bytes, each
/// followed by the count of used bytes (9: all, and more follow). Escaping zero bytes instead would double an all-zero
/// key and exceed the state key limit.
/// </summary>
internal static class StateKeys
{
    public const byte CounterTable = 0x01;
    public const byte BucketTable = 0x02;
    public const byte ClosedTable = 0x04;
    public const byte SettingTable = 0x05;
    public const byte DeletionTable = 0x06;
    public const byte BucketUsageTable = 0x07;
    public const byte OwnerUsageTable = 0x08;
    public const byte ObjectTable = 0x10;
    public const byte OlderNullTable = 0x11;
    public const byte SourceIdTable = 0x12;
    public const byte KeyMarkTable = 0x13;
    public const byte EndedFallbackTable = 0x14;
    public const byte TombstoneTable = 0x15;
    public const byte TombstoneOrderTable = 0x16;
    public const byte TrashTable = 0x17;
    public const byte TrashOrderTable = 0x18;
    public const byte TrashTallyTable = 0x19;
    public const byte TrashedBucketTable = 0x1A;
    public const byte TrashedSettingsTable = 0x1B;
    public const byte UploadTable = 0x20;
    public const byte PartTable = 0x21;
    public const byte ReferenceTable = 0x30;
    public const byte OwningKeyTable = 0x31;
    public const byte OwningKeyOfTable = 0x32;
    public const byte GarbageTable = 0x40;
    public const byte FeedTable = 0x50;
    public const byte FeedReaderTable = 0x51;

    /// <summary>The suffix of the current version in the object table. Older versions follow, newest first.</summary>
    public const byte CurrentVersion = 0x00;

    public const byte OlderVersion = 0x01;

    private const int Group = 8;
    private const byte MoreFollows = Group + 1;
    private const int NameOffset = 1 + sizeof(uint);

    public static byte[] NextBucket { get; } = [CounterTable, 1];

    public static byte[] NextGarbage { get; } = [CounterTable, 2];

    public static byte[] SettingCount { get; } = [CounterTable, 3];

    public static byte[] CountProgress { get; } = [CounterTable, 4];

    public static byte[] FeedState { get; } = [CounterTable, 5];

    public static byte[] SiteState { get; } = [CounterTable, 6];

    /// <summary>Also the start of the readers.</summary>
    public static byte[] FeedRowsEnd { get; } = [FeedReaderTable];

    public static byte[] FeedReadersEnd { get; } = [FeedReaderTable + 1];

    public static byte[] Table(byte table) => [table];

    public static byte[] Bucket(string name) => Text(BucketTable, name);

    public static byte[] Closed(BucketId bucket) => BucketPrefix(ClosedTable, bucket);

    /// <summary>The newest attempt to delete a bucket that the shard has seen.</summary>
    public static byte[] Deletion(BucketId bucket) => BucketPrefix(DeletionTable, bucket);

    /// <summary>The prefix of all of a bucket's keys in a table.</summary>
    public static byte[] BucketPrefix(byte table, BucketId bucket)
    {
        byte[] key = new byte[NameOffset];
        WriteBucket(key, table, bucket);
        return key;
    }

    /// <summary>The bucket of a key that begins with <see cref="BucketPrefix"/>.</summary>
    public static BucketId BucketOf(ReadOnlySpan<byte> stateKey) =>
        new(BinaryPrimitives.ReadUInt32BigEndian(stateKey[1..]));

    /// <summary>The current version.</summary>
    public static byte[] Object(BucketId bucket, ObjectKey key) => WithSuffix(bucket, key, CurrentVersion);

    /// <summary>An older version; the newest is first.</summary>
    public static byte[] Older(BucketId bucket, ObjectKey key, ulong version)
    {
        byte[] state = Name(ObjectTable, bucket, key.Span, suffix: OlderSuffixBytes(version));
        WriteOlderSuffix(state, version);
        return state;
    }

    /// <summary>The state key that the current version would have as an older version.</summary>
    public static byte[] OlderOf(ReadOnlySpan<byte> current, ulong version)
    {
        byte[] state = new byte[current.Length - 1 + OlderSuffixBytes(version)];
        current.CopyTo(state);
        WriteOlderSuffix(state, version);
        return state;
    }

    /// <summary>Maps a position among a key's older versions to its current version's state key; else null.</summary>
    public static byte[]? CurrentOf(ReadOnlySpan<byte> stateKey) =>
        TryFindSuffix(stateKey, out int suffix) && suffix < stateKey.Length && stateKey[suffix] == OlderVersion
            ? [.. stateKey[..suffix], CurrentVersion]
            : null;

    /// <summary>Bounds the older versions of a key.</summary>
    public static byte[] OlderBegin(BucketId bucket, ObjectKey key) => WithSuffix(bucket, key, OlderVersion);

    public static byte[] OlderEnd(BucketId bucket, ObjectKey key) => WithSuffix(bucket, key, OlderVersion + 1);

    /// <summary>The pointer to the null version among the older versions.</summary>
    public static byte[] OlderNull(BucketId bucket, ObjectKey key) => Name(OlderNullTable, bucket, key.Span);

    /// <summary>The pointer from a source's version id to the imported version. Ids have up to 1,024 bytes.</summary>
    public static byte[] SourceId(BucketId bucket, ObjectKey key, string id)
    {
        byte[] state = Name(SourceIdTable, bucket, key.Span, suffix: 16);
        SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(id)).AsSpan(0, 16).CopyTo(state.AsSpan(state.Length - 16));
        return state;
    }

    public static byte[] KeyMark(BucketId bucket, ObjectKey key) => Name(KeyMarkTable, bucket, key.Span);

    public static byte[] EndedFallback(BucketId bucket) => BucketPrefix(EndedFallbackTable, bucket);

    /// <summary>The tombstone of a key's null versions has the number 0.</summary>
    public static byte[] Tombstone(BucketId bucket, ObjectKey key, VersionRef version)
    {
        byte[] state = Name(TombstoneTable, bucket, key.Span, suffix: sizeof(ulong));
        BinaryPrimitives.WriteUInt64BigEndian(state.AsSpan(^sizeof(ulong)), version.Number ?? 0);
        return state;
    }

    /// <summary>The pointer from a record of the feed to the tombstone that it reports.</summary>
    public static byte[] TombstoneOrder(ulong sequence) => Numbered(TombstoneOrderTable, sequence);

    public static byte[] Upload(BucketId bucket, ObjectKey key, Guid upload)
    {
        byte[] state = Name(UploadTable, bucket, key.Span, suffix: 16);
        upload.TryWriteBytes(state.AsSpan(state.Length - 16), bigEndian: true, out _);
        return state;
    }

    public static byte[] Part(BucketId bucket, ObjectKey key, Guid upload, int number)
    {
        byte[] state = Name(PartTable, bucket, key.Span, suffix: 18);
        upload.TryWriteBytes(state.AsSpan(state.Length - 18), bigEndian: true, out _);
        BinaryPrimitives.WriteUInt16BigEndian(state.AsSpan(state.Length - 2), (ushort)number);
        return state;
    }

    public static byte[] ReferenceId(BlobId blob, Guid referenceId)
    {
        byte[] state = new byte[1 + BlobId.EncodedLength + 16];
        state[0] = ReferenceTable;
        blob.Write(state.AsSpan(1));
        referenceId.TryWriteBytes(state.AsSpan(1 + BlobId.EncodedLength), bigEndian: true, out _);
        return state;
    }

    /// <summary>Decodes the state key of a reference.</summary>
    /// <exception cref="Ambry.Log.CorruptRecordException">The key is not a reference's.</exception>
    public static ReferenceKey ReadReference(ReadOnlySpan<byte> stateKey) =>
        stateKey.Length == 1 + BlobId.EncodedLength + 16 && BlobId.TryRead(stateKey[1..^16], out var blob)
            ? new ReferenceKey(blob, new Guid(stateKey[^16..], bigEndian: true))
            : throw new Ambry.Log.CorruptRecordException("A key of a reference does not decode.");

    public static byte[] ReferencePrefix(BlobId blob) => OfBlob(ReferenceTable, blob);

    /// <summary>Indexes a reference set by its owning key.</summary>
    public static byte[] OwningKey(BucketId bucket, ObjectKey key, BlobId blob)
    {
        byte[] state = Name(OwningKeyTable, bucket, key.Span, suffix: BlobId.EncodedLength);
        blob.Write(state.AsSpan(state.Length - BlobId.EncodedLength));
        return state;
    }

    /// <summary>The pointer from a reference set to its owning key.</summary>
    public static byte[] OwningKeyOf(BlobId blob) => OfBlob(OwningKeyOfTable, blob);

    public static byte[] Setting(string name) => Text(SettingTable, name);

    /// <summary>The name in a setting's key.</summary>
    public static string SettingName(ReadOnlySpan<byte> stateKey) =>
        System.Text.Encoding.UTF8.GetString(stateKey[1..]);

    public static byte[] FeedReader(string name) => Text(FeedReaderTable, name);

    /// <param name="sequence">Of the row's last record.</param>
    public static byte[] FeedRow(ulong sequence) => Numbered(FeedTable, sequence);

    public static ulong FeedSequence(ReadOnlySpan<byte> stateKey) => GarbageSequence(stateKey);

    public static byte[] Garbage(ulong sequence) => Numbered(GarbageTable, sequence);

    public static ulong GarbageSequence(ReadOnlySpan<byte> stateKey) =>
        BinaryPrimitives.ReadUInt64BigEndian(stateKey[1..]);

    /// <summary>
    /// The state key of an object key, without suffix. It sorts before all rows of this object key and after those of
    /// smaller ones, so it bounds scans. <paramref name="name"/> may be empty.
    /// </summary>
    public static byte[] Name(byte table, BucketId bucket, ReadOnlySpan<byte> name, int suffix = 0)
    {
        int groups = Math.Max(1, (name.Length + Group - 1) / Group);
        byte[] state = new byte[NameOffset + (groups * (Group + 1)) + suffix];
        WriteBucket(state, table, bucket);
        int at = NameOffset;
        for (int i = 0; i < groups; i++)
        {
            var part = name.Slice(i * Group, Math.Min(Group, name.Length - (i * Group)));
            part.CopyTo(state.AsSpan(at));
            at += Group;
            state[at++] = i == groups - 1 ? (byte)part.Length : MoreFollows;
        }

        return state;
    }

    /// <summary>Extracts the object key from a state key; false if the state key has another form.</summary>
    public static bool TryReadName(ReadOnlySpan<byte> stateKey, out byte[] name, out int suffixOffset)
    {
        name = [];
        if (!TryFindSuffix(stateKey, out suffixOffset))
        {
            return false;
        }

        name = new byte[NameLength(stateKey, suffixOffset)];
        CopyName(stateKey, name);
        return true;
    }

    /// <param name="suffixOffset">From <see cref="TryFindSuffix"/>.</param>
    public static int NameLength(ReadOnlySpan<byte> stateKey, int suffixOffset) =>
        ((((suffixOffset - NameOffset) / (Group + 1)) - 1) * Group) + stateKey[suffixOffset - 1];

    /// <param name="name">Of the length that <see cref="NameLength"/> returns.</param>
    public static void CopyName(ReadOnlySpan<byte> stateKey, Span<byte> name)
    {
        stateKey = stateKey[NameOffset..];
        while (name.Length > Group)
        {
            stateKey[..Group].CopyTo(name);
            stateKey = stateKey[(Group + 1)..];
            name = name[Group..];
        }

        stateKey[..name.Length].CopyTo(name);
    }

    /// <summary>Finds the end of the object key in a state key; false if the state key has another form.</summary>
    public static bool TryFindSuffix(ReadOnlySpan<byte> stateKey, out int suffixOffset)
    {
        suffixOffset = NameOffset;
        do
        {
            suffixOffset += Group + 1;
            if (suffixOffset > stateKey.Length || stateKey[suffixOffset - 1] > MoreFollows)
            {
                suffixOffset = NameOffset;
                return false;
            }
        }
        while (stateKey[suffixOffset - 1] == MoreFollows);

        return true;
    }

    /// <summary>The smallest byte string above all that begin with a prefix; null if there is none.</summary>
    public static byte[]? Successor(ReadOnlySpan<byte> prefix)
    {
        int last = prefix.LastIndexOfAnyExcept((byte)0xFF);
        if (last < 0)
        {
            return null;
        }

        byte[] successor = prefix[..(last + 1)].ToArray();
        successor[last]++;
        return successor;
    }

    private static int OlderSuffixBytes(ulong version) =>
        1 + (sizeof(ulong) * (VersionOrder.IsImported(version) ? 2 : 1));

    /// <summary>An imported version follows the place of number 0, which no version has.</summary>
    private static void WriteOlderSuffix(Span<byte> state, ulong version)
    {
        Span<byte> suffix = state[^OlderSuffixBytes(version)..];
        suffix.Fill(byte.MaxValue);
        suffix[0] = OlderVersion;
        BinaryPrimitives.WriteUInt64BigEndian(suffix[^sizeof(ulong)..], ~version);
    }

    private static byte[] Numbered(byte table, ulong sequence)
    {
        byte[] state = new byte[1 + sizeof(ulong)];
        state[0] = table;
        BinaryPrimitives.WriteUInt64BigEndian(state.AsSpan(1), sequence);
        return state;
    }

    private static byte[] OfBlob(byte table, BlobId blob)
    {
        byte[] state = new byte[1 + BlobId.EncodedLength];
        state[0] = table;
        blob.Write(state.AsSpan(1));
        return state;
    }

    private static byte[] WithSuffix(BucketId bucket, ObjectKey key, byte suffix)
    {
        byte[] state = Name(ObjectTable, bucket, key.Span, suffix: 1);
        state[^1] = suffix;
        return state;
    }

    private static byte[] Text(byte table, string name)
    {
        byte[] key = new byte[1 + System.Text.Encoding.UTF8.GetByteCount(name)];
        key[0] = table;
        System.Text.Encoding.UTF8.GetBytes(name, key.AsSpan(1));
        return key;
    }

    private static void WriteBucket(Span<byte> state, byte table, BucketId bucket)
    {
        state[0] = table;
        BinaryPrimitives.WriteUInt32BigEndian(state[1..], bucket.Value);
    }
}
