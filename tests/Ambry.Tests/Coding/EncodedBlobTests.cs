using Ambry.Coding;
using Ambry.Protocol;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Coding;

public sealed class EncodedBlobTests
{
    private const int Block = FragmentHeader.BlockBytes;

    private static readonly ErasureCode Code = new(4, 2);

    private readonly Random _random = new(TestSeed.Value);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(4 * Block)]
    [InlineData((4 * Block) + 1)]
    [InlineData(BlobLimits.MaxContentBytes - 1)]
    public void A_blob_is_restored_with_a_padding_of_zeros(int size)
    {
        byte[] content = CodingKit.Bytes(_random, size);
        EncodedBlob blob = CodingKit.Encode(Code, content);
        byte[] restored = new byte[FragmentDecoder.PaddedBytes(blob.Header)];

        FragmentDecoder.TryDecodeBlob(blob.Header, CodingKit.Without(blob, 0b1001), restored).ShouldBeTrue();

        restored.AsSpan(0, size).SequenceEqual(content).ShouldBeTrue();
        restored[size..].ShouldAllBe(value => value == 0);
    }

    [Fact]
    public void Swapped_or_damaged_sources_never_decode()
    {
        EncodedBlob blob = CodingKit.Encode(Code, CodingKit.Bytes(_random, (8 * Block) + 40));
        FragmentBytes[] left = CodingKit.Without(blob, 0b11);
        byte[] target = new byte[blob.Header.FragmentBytes];
        byte[] damaged = left[3].Bytes.ToArray();
        damaged[^1] ^= 1;

        FragmentDecoder.TryDecode(blob.Header, left, 0, 0, target).ShouldBeTrue();
        FragmentDecoder.TryDecode(blob.Header, [.. left[..3], new(5, damaged)], 0, 0, target).ShouldBeFalse();
        FragmentDecoder.TryDecode(
            blob.Header, [.. left[..2], new(4, left[3].Bytes), new(5, left[2].Bytes)], 0, 0, target).ShouldBeFalse();
    }

    [Fact]
    public void The_header_has_the_documented_bytes()
    {
        EncodedBlob blob = CodingKit.Encode(new ErasureCode(2, 1), "123456789123456789"u8.ToArray());

        byte[] stored = blob.Header.ToStoredMetadata(1, [0xAB]);

        // E3069283 is the check value of CRC-32C.
        Convert.ToHexString(stored[..16]).ShouldBe("01020101" + "12000000" + "839206E3" + "839206E3");
        stored.Length.ShouldBe(21);
        stored[^1].ShouldBe((byte)0xAB);
    }

    [Fact]
    public void A_header_refuses_every_prefix_and_no_changed_byte_goes_unnoticed()
    {
        FragmentHeader header = CodingKit.Encode(Code, CodingKit.Bytes(_random, 9 * Block)).Header;
        byte[] stored = header.ToStoredMetadata(0, []);

        FragmentHeader.TryRead(stored, out FragmentHeader? read).ShouldBeTrue();
        read.DescribesSameBlob(header).ShouldBeTrue();
        for (int at = 0; at < stored.Length; at++)
        {
            FragmentHeader.TryRead(stored.AsSpan(0, at), out _).ShouldBeFalse();
            byte[] changed = [.. stored];
            changed[at] ^= 0x01;
            (FragmentHeader.TryRead(changed, out read) && read.Fragment == header.Fragment
                && read.DescribesSameBlob(header)).ShouldBeFalse($"byte {at}");
        }
    }

    [Fact]
    public void The_header_of_every_code_fits_its_room_in_the_metadata()
    {
        int room = BlobLimits.MaxStoredMetadataBytes(isFragment: true) - BlobLimits.MaxUserMetadataBytes;
        for (int data = ErasureCode.DataMin; data <= ErasureCode.DataMax; data++)
        {
            CodingKit.Encode(new ErasureCode(data, ErasureCode.ParityMax), new byte[BlobLimits.MaxContentBytes])
                .Header.Length.ShouldBeLessThanOrEqualTo(room);
        }
    }
}
