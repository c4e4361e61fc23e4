using Ambry.Import.Copying;
using Ambry.Import.Sources;
using Ambry.Tests.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Import;

/// <summary>The digests are those of "abcdef", whole and in the parts "abcd" and "ef".</summary>
public sealed class ContentDigestsTests
{
    private const string Md5 = "e80b5017098950fc58aad83c8c14978e";
    private const string OfParts = "fa40dffba3d56c6098e0477379f300bd-2";
    private const string Other = "11111111111111111111111111111111";
    private const string Crc = "S4457w==";
    private const string Composite = "dYsjvg==-2";

    [Theory]
    [InlineData(Md5, null, false, "AES256", "Verified")]
    [InlineData(Other, null, false, "AES256", "WrongETag")]
    [InlineData(Other, null, false, "aws:kms", "NoDigest")]
    [InlineData(Other, Crc, false, "aws:kms", "Verified")]
    [InlineData(Other, Crc, false, "AES256", "ChecksumOnly")]
    [InlineData(Md5, "AAAAAA==", false, "AES256", "WrongChecksum")]
    [InlineData(OfParts, Composite, true, "AES256", "Verified")]
    [InlineData(OfParts, Crc + "-2", true, "AES256", "Verified")]
    [InlineData(OfParts, "AAAAAA==-2", true, "AES256", "WrongChecksum")]
    [InlineData(Other + "-2", null, true, "AES256", "WrongETag")]
    [InlineData(Other + "-1", null, false, "AES256", "WrongETag")]
    [InlineData(OfParts, Composite, false, "AES256", "UnknownParts")]
    [InlineData(OfParts, "AAAAAA==", false, "AES256", "WrongChecksum")]
    [InlineData(Md5, Composite, false, "AES256", "Verified")]
    [InlineData(Other, Composite, false, "AES256", "WrongETag")]
    [InlineData(Md5, "AAAAAA==-1", false, "AES256", "WrongChecksum")]
    public void Every_digest_of_the_source_counts(
        string etag, string? crc, bool showsParts, string encryption, string expected)
    {
        var headers = new Dictionary<string, string> { [S3Objects.EncryptionHeader] = encryption };
        var opened = new SourceObject(headers, new(null, default), Stream.Null)
        {
            Parts = showsParts ? [new(1, 4, null), new(2, 2, null)] : [],
            Checksums = crc is null ? [] : [new("CRC32", crc, crc.Contains('-'))],
        };
        using var digests = new ContentDigests(new(MetadataSamples.Key("key"), null, 6, etag, default), opened);

        digests.Append("abcde"u8);
        digests.Append("f"u8);

        digests.Judge().ToString().ShouldBe(expected);
    }
}
