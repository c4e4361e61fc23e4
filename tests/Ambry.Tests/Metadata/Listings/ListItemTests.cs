using System.Text;
using Ambry.Log;
using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Listings;

public sealed class ListItemTests
{
    private static readonly ObjectVersion Stored = new()
    {
        Number = 300,
        ReferenceId = Guid.AllBitsSet,
        Blob = new(new BlobId(new DataCenterId(1), 1, 1, new PartitionId(2), BlobKind.Simple, Guid.AllBitsSet)),
        SizeBytes = 5_000_000_000,
        ETag = "abc-2",
        LastModified = DateTimeOffset.FromUnixTimeMilliseconds(1_800_000_000_123),
        Owner = "owner",
        Headers = [new("a", "class"), new("long", new string('é', 200)), new("class", "COLD")],
        UserMetadata = [new("other", "x")],
        Checksum = new("CRC32", "AAAA-2", IsComposite: true),
    };

    [Fact]
    public void The_listed_fields_are_those_of_the_version()
    {
        ListedFields fields = new ListItem("k"u8.ToArray(), Stored).ReadFields();

        (fields.SizeBytes, Text(fields.ETag), fields.LastModified)
            .ShouldBe((Stored.SizeBytes, "abc-2", Stored.LastModified));
        (Text(fields.ChecksumAlgorithm), fields.IsChecksumComposite).ShouldBe(("CRC32", true));
        (Text(fields.FindHeader("class"u8)), Text(fields.FindHeader("other"u8))).ShouldBe(("COLD", ""));
    }

    [Fact]
    public void A_version_that_ends_within_its_listed_fields_is_corrupt()
    {
        byte[] bytes = VersionCodec.Encode(Stored);
        int listedBytes = bytes.AsSpan().IndexOf("AAAA-2"u8) + "AAAA-2".Length + 1;
        for (int length = 0; length < listedBytes; length++)
        {
            var item = new ListItem("k"u8.ToArray(), stored: bytes.AsMemory(0, length));
            Should.Throw<CorruptRecordException>(() => { item.ReadFields(); });
        }
    }

    private static string Text(ReadOnlySpan<byte> bytes) => Encoding.UTF8.GetString(bytes);
}
