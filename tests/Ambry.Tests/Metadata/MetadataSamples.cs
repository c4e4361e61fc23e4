using System.Text;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Tests.Metadata;

/// <summary>Makes records for the tests of the mapping, with ids from a seed. Not thread safe.</summary>
internal sealed class MetadataSamples(int seed)
{
    public static readonly DateTimeOffset Time = DateTimeOffset.FromUnixTimeMilliseconds(1_750_000_000_123);

    private readonly Random _random = new(seed);

    public static ObjectKey Key(string name) => new(Encoding.UTF8.GetBytes(name));

    public Guid Id()
    {
        byte[] bytes = new byte[16];
        _random.NextBytes(bytes);
        return new Guid(bytes);
    }

    public BlobId Blob() => new(new DataCenterId(1), 2, 3, new PartitionId(4), BlobKind.Simple, Id());

    public ObjectVersion Version(string etag = "e", BlobReference? blob = null) => new()
    {
        ReferenceId = Id(),
        Blob = blob ?? new BlobReference(Blob()),
        SizeBytes = 5,
        ETag = etag,
        LastModified = Time,
        Owner = "owner",
    };

    public ObjectVersion FullVersion(BucketRecord owningKey) => Version("etag-2") with
    {
        Blob = new BlobReference(Blob(), new OwningKey(owningKey, Key("first"), Id())),
        Number = 77,
        SizeBytes = 1L << 40,
        Headers = [KeyValuePair.Create("Content-Type", "text/plain"), KeyValuePair.Create("Cache-Control", "")],
        UserMetadata = [KeyValuePair.Create("a", "é")],
        Checksum = new ObjectChecksum("CRC32C", "AAAAAA==-2", IsComposite: true),
        Parts = [new PartSummary(1, 5 << 20, "AAAAAA=="), new PartSummary(10_000, 3, null)],
        UploadId = Id(),
    };

    public UploadRecord Upload(string key, Guid? id = null) => new()
    {
        Id = id ?? Id(),
        Key = Key(key),
        InitiatedAt = Time,
        Owner = "owner",
        Headers = [KeyValuePair.Create("Content-Type", "image/png")],
        UserMetadata = [KeyValuePair.Create("k", "v")],
        ChecksumAlgorithm = "SHA256",
        ChecksumIsComposite = true,
    };

    public PartRecord Part(int number, BlobId? blob = null) => new(
        number, blob ?? Blob(), 5 << 20, "part-etag", Time, [new ObjectChecksum("CRC32", "AAAA", IsComposite: false)]);
}

/// <summary>Compares pages item by item.</summary>
internal static class PageAssertions
{
    public static void ShouldBePage<T>(this (T[] Items, bool IsTruncated) page, T[] items, bool isTruncated)
    {
        Shouldly.ShouldBeTestExtensions.ShouldBe(page.Items, items);
        Shouldly.ShouldBeTestExtensions.ShouldBe(page.IsTruncated, isTruncated);
    }
}
