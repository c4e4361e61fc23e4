using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.Metadata.Importing;

namespace Ambry.Import.Copying;

/// <summary>
/// Records that a version has arrived, with fingerprints of what the import gave it. Any other state is a change here.
/// Layout: docs/formats.md, "Imports". Immutable.
/// </summary>
internal sealed record Receipt(long Origin, long Version, long Tags, long Retention, bool IsHeld, ContentCheck Check)
{
    /// <summary>Whether it was current at the source, and arrived below a delete or an overwrite here.</summary>
    public bool IsCovered { get; init; }

    /// <summary>
    /// Whether content that contradicts its ETag came as it is from a server or a file. Release 0.4.0 did not record
    /// that, and also took such content from its own decoder.
    /// </summary>
    public bool IsFromServer { get; init; } = Check == ContentCheck.WrongETag;

    public static Receipt Of(string origin, SourceVersion version, SourceLabels? labels, ContentCheck check) => new(
        OfOrigin(origin),
        OfVersion(version),
        OfTags(labels?.Tags ?? []),
        OfRetention(labels?.Lock.Retention),
        labels?.Lock.LegalHold == true,
        check);

    public static long OfOrigin(string origin) => Fingerprint(origin, 3);

    public static long OfVersion(SourceVersion version) =>
        OfVersion(version.LastModified, version.SizeBytes, version.ETag);

    public static long OfTags(IEnumerable<KeyValuePair<string, string>> tags) =>
        Fingerprint(string.Concat(tags.Select(tag => $"{tag.Key}\0{tag.Value}\0").Order(StringComparer.Ordinal)), 4);

    /// <summary>To the second, because a source's headers and documents differ in their precision.</summary>
    public static long OfRetention(Retention? retention) =>
        Fingerprint($"{retention?.IsCompliance} {retention?.Until.ToUnixTimeSeconds()}", 4);

    public static Receipt? Decode(Guid stored)
    {
        byte[] bytes = stored.ToByteArray(bigEndian: true);
        (bool isHeld, var check) = ((bytes[0] & 0x40) != 0, (ContentCheck)(bytes[0] & 0x0F));
        return stored == Guid.Empty ? null : new(At(1..4), At(4..8), At(8..12), At(12..), isHeld, check)
        {
            IsCovered = (bytes[0] & 0x20) != 0,
            IsFromServer = (bytes[0] & 0x10) != 0,
        };

        long At(Range range) => ToNumber(bytes[range]);
    }

    public Guid Encode()
    {
        long flags = 0x80 | (IsHeld ? 0x40 : 0) | (IsCovered ? 0x20 : 0) | (IsFromServer ? 0x10 : 0) | (byte)Check;
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteInt64BigEndian(bytes, (flags << 56) | (Origin << 32) | Version);
        BinaryPrimitives.WriteInt64BigEndian(bytes[8..], (Tags << 32) | Retention);
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>False for a restored version in the place of the imported one. A file has no ETag.</summary>
    public bool Describes(ObjectVersion local) =>
        Version == OfVersion(local.LastModified, local.SizeBytes, local.ETag)
        || Version == OfVersion(local.LastModified, local.SizeBytes, "");

    private static long OfVersion(DateTimeOffset time, long sizeBytes, string etag) =>
        Fingerprint($"{time.ToUnixTimeMilliseconds()} {sizeBytes} {etag}", 4);

    private static long Fingerprint(string text, int length) =>
        ToNumber(SHA256.HashData(Encoding.UTF8.GetBytes(text))[..length]);

    private static long ToNumber(byte[] bytes) => bytes.Aggregate(0L, (sum, next) => (sum << 8) | next);
}

/// <summary>The receipts of one bucket, as one source sees them. A fault is an IOException. Thread safe.</summary>
internal sealed class BucketReceipts(ImportReceipts store, BucketPair pair)
{
    public async Task<Receipt?> FindAsync(ObjectKey key, string? id, CancellationToken token) =>
        Receipt.Decode(await store.FindAsync(pair.Here, key, id, token));

    /// <param name="receipt">Null withdraws it.</param>
    public async Task PutAsync(ObjectKey key, string? id, Receipt? receipt, CancellationToken token) =>
        (await store.PutAsync(pair.Here, key, id, receipt?.Encode() ?? Guid.Empty, token)).Require();

    /// <summary>If such a version is not here, a client has deleted it.</summary>
    public async Task<bool> HadArrivedAsync(SourceVersion version, CancellationToken token) =>
        (await FindAsync(version.Key, version.Id, token))?.Version == Receipt.OfVersion(version);

    /// <summary>Whether another source or a backup has supplied an imported version.</summary>
    public async Task<bool> IsForeignAsync(ObjectKey key, ObjectVersion version, CancellationToken token)
    {
        Receipt? receipt = await FindAsync(key, version.SourceId, token);
        return (receipt is not null && receipt.Origin != Receipt.OfOrigin(pair.Origin))
            || (pair.FollowsRestore && receipt?.Describes(version) != true);
    }
}
