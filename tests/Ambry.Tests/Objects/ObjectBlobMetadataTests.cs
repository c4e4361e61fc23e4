using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class ObjectBlobMetadataTests
{
    private static readonly ObjectBlobMetadata Full = new()
    {
        BucketId = 0xDEADBEEF,
        BucketName = "bucket-é",
        Key = new byte[] { 0, 255, (byte)'/', 7 },
        Owner = "owner",
        ReferenceId = new Guid("00112233-4455-6677-8899-aabbccddeeff"),
        PartNumber = 10_000,
        ETag = "0123-7",
        Headers = [KeyValuePair.Create("Content-Type", "text/plain"), KeyValuePair.Create("Cache-Control", "")],
        UserMetadata = [KeyValuePair.Create("colour", "blau")],
        BucketCreatedAt = DateTimeOffset.UnixEpoch.AddDays(1),
        BucketRegion = "here",
        StoreId = new Guid("ffeeddcc-bbaa-9988-7766-554433221100"),
        UploadId = new Guid("01010101-0202-0303-0404-050505050505"),
        CommitDeadline = DateTimeOffset.UnixEpoch.AddDays(2),
        LastModified = DateTimeOffset.UnixEpoch.AddDays(3),
        Mode = VersionMode.Suspended,
        Checksums = [new ObjectChecksum("CRC32C", "AAAA", false), new ObjectChecksum("SHA1", "BBBB-2", true)],
    };

    private static readonly ReferenceRelease SharedPart = new(
        new BlobId(new DataCenterId(1), 1, 1, new PartitionId(7), BlobKind.Composite, Guid.AllBitsSet),
        new OwningKey(
            new BucketRecord(new BucketId(9), "home", DateTimeOffset.UnixEpoch.AddDays(4), "o", "r", 3),
            new ObjectKey("source"u8.ToArray()),
            new Guid("0b000000000000000000000000000001")),
        new Guid("0c000000000000000000000000000001"));

    // Milliseconds of the first moment there is.
    private const string Never = "0028d3ed7cc7ffff";

    private static readonly ObjectBlobMetadata Bare = new()
    {
        BucketId = 1,
        BucketName = "b",
        Key = new byte[1024],
        Owner = "",
        ReferenceId = Guid.Empty,
    };

    [Fact]
    public void What_was_encoded_is_decoded()
    {
        var shared = Bare with { SharedPart = SharedPart, IsAppended = true };
        foreach (var metadata in new[] { Full, Bare, Full.ForChunk(), shared })
        {
            ObjectBlobMetadata.TryDecode(metadata.Encode(), out var decoded).ShouldBeTrue();

            decoded!.Key.ToArray().ShouldBe(metadata.Key.ToArray());
            decoded.Headers.ShouldBe(metadata.Headers);
            decoded.UserMetadata.ShouldBe(metadata.UserMetadata);
            decoded.Checksums.ShouldBe(metadata.Checksums);
            var rest = metadata with
            {
                Key = decoded.Key,
                Headers = decoded.Headers,
                UserMetadata = decoded.UserMetadata,
                Checksums = decoded.Checksums,
            };
            decoded.ShouldBe(rest);
        }
    }

    [Fact]
    public void The_bytes_are_those_of_the_format()
    {
        var small = Bare with
        {
            Key = "k"u8.ToArray(),
            ReferenceId = Full.ReferenceId,
            PartNumber = 2,
            Headers = [KeyValuePair.Create("h", "v")],
            UploadId = Full.UploadId,
            CommitDeadline = Full.CommitDeadline,
            IsChunk = true,
            Checksums = [new ObjectChecksum("a", "b", true)],
        };

        Convert.ToHexStringLower(small.Encode().Span).ShouldBe(
            "02" + "01000000" + "02000000" + "00112233445566778899aabbccddeeff"
            + "00000000000000000000000000000000" + "01010101020203030404050505050505"
            + "00b84c0a00000000" + Never + Never + "01"
            + "01006b" + "010062" + "0000" + "0000" + "0000" + "0100" + "010068" + "010076" + "0000"
            + "0100" + "010061" + "010062" + "01");
    }

    [Fact]
    public void The_first_version_is_still_read()
    {
        byte[] bytes = Convert.FromHexString(
            "01" + "01000000" + "02000000" + "00112233445566778899aabbccddeeff"
            + "01006b" + "010062" + "01006f" + "010065" + "0100" + "010068" + "010076" + "0000");

        ObjectBlobMetadata.TryDecode(bytes, out var read).ShouldBeTrue();
        (read!.BucketId, read.PartNumber, read.ReferenceId, read.BucketName).ShouldBe((1u, 2, Full.ReferenceId, "b"));
        (read.Owner, read.ETag, read.StoreId, read.IsChunk).ShouldBe(("o", "e", Guid.Empty, false));
        read.Headers.ShouldBe([KeyValuePair.Create("h", "v")]);
        read.CommitDeadline.ShouldBe(default);
        for (int length = 0; length < bytes.Length; length++)
        {
            ObjectBlobMetadata.TryDecode(bytes.AsMemory(0, length), out _).ShouldBeFalse($"{length} bytes");
        }
    }

    [Fact]
    public void A_chunk_says_where_to_look_for_its_holder_and_no_more()
    {
        var chunk = Full.ForChunk();
        chunk.IsChunk.ShouldBeTrue();
        (chunk.BucketId, chunk.StoreId, chunk.ReferenceId, chunk.PartNumber, chunk.CommitDeadline).ShouldBe(
            (Full.BucketId, Full.StoreId, Full.ReferenceId, Full.PartNumber, Full.CommitDeadline));
        chunk.Encode().Length.ShouldBeLessThan(120 + chunk.Key.Length);
    }

    [Fact]
    public void No_prefix_and_no_longer_text_is_an_annotation()
    {
        var bytes = Full.Encode();
        for (int length = 0; length < bytes.Length; length++)
        {
            ObjectBlobMetadata.TryDecode(bytes[..length], out _).ShouldBeFalse($"{length} bytes");
        }

        ObjectBlobMetadata.TryDecode((byte[])[.. bytes.Span, 0], out _).ShouldBeFalse();
    }

    [Fact]
    public void A_changed_byte_is_another_annotation_or_none_and_never_throws()
    {
        byte[] good = Full.Encode().ToArray();
        int refused = 0;
        for (int at = 0; at < good.Length; at++)
        {
            for (int value = 0; value < 256; value++)
            {
                byte[] bytes = [.. good];
                bytes[at] = (byte)value;
                refused += ObjectBlobMetadata.TryDecode(bytes, out _) ? 0 : 1;
            }
        }

        refused.ShouldBeGreaterThan(255);
    }

    [Fact]
    public void More_items_than_any_name_can_carry_are_refused()
    {
        ObjectBlobMetadata.TryDecode(WithHeaders(512).Encode(), out _).ShouldBeTrue();
        ObjectBlobMetadata.TryDecode(WithHeaders(513).Encode(), out _).ShouldBeFalse();

        static ObjectBlobMetadata WithHeaders(int count) =>
            Bare with { Headers = [.. Enumerable.Repeat(KeyValuePair.Create("a", "b"), count)] };
    }
}
